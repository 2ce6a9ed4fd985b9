// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static dev.dunlin.cli.data.TestServers.between;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The nodes keep their log on disk for an archiver or a standby agent that is away.
@SuppressWarnings("NullAway.Init")
@SystemTest
class AbsentFollowerTest {
    private static final Object[] SMALL_BACKLOG =
            Words.of("--repl-backlog-size 1mb --change-feed-backlog-size 1mb");

    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    private static FeedReport feed(TestServers node) throws IOException {
        return FeedReport.parse(node.at(0, "CHANGEFEED", "STATE"));
    }

    /// Writes more than a node keeps in memory.
    private static void writeMuch(TestServers primary, String value) throws IOException {
        for (int i = 0; i < 100; i++) {
            primary.call("SET", "large", value.repeat(256 << 10));
        }
        primary.call("SET", "large", value);
    }

    private Background archiveUntilConfirmed(TestServers seed, Path place) throws IOException {
        long beganMs = System.currentTimeMillis();
        Background archiver = open.add(seed.start("archive", place));
        Await.until(
                "the archiver has reported",
                TestServers.DEADLINE_MS,
                () -> feed(seed).state().archivedMs() > beganMs);
        return archiver;
    }

    @Test
    void givenAnArchiverThatIsAway_whenAReplicaTakesOver_thenTheArchiveHasNoGap() throws Exception {
        Path place = temp.resolve("archive");
        TestServers first = open.add(TestServers.ofOneShard(temp, SMALL_BACKLOG));
        TestServers second = open.add(TestServers.ofReplica(temp, first, SMALL_BACKLOG));
        archiveUntilConfirmed(first, place).close();

        writeMuch(first, "a");
        Map<String, String> before = first.contents();
        Instant time = between();
        first.run("SET later 1", "WAIT 1 0");
        second.run("CLUSTER FAILOVER");
        Await.until("the replica serves", TestServers.DEADLINE_MS, () -> feed(second).serves());
        writeMuch(second, "b");

        assertThat(archiveUntilConfirmed(second, place).stop()).doesNotContain("copying");
        second.clusterctl(0, "restore", place, "--to-time", time, "--flush", "--yes");
        assertThat(second.contents()).isEqualTo(before);
    }

    @Test
    void givenAnArchiverThatIsAway_whenAShardIsAdded_thenTheArchiveHasNoGap() throws Exception {
        Path place = temp.resolve("archive");
        TestServers first = open.add(TestServers.ofOneShard(temp, SMALL_BACKLOG));
        TestServers added = open.add(TestServers.ofEmptyNode(temp, SMALL_BACKLOG));
        first.run("SET {large}migrated 1");
        archiveUntilConfirmed(first, place).stop();

        first.clusterctl(0, "add-node", added.address(), "--yes");
        String slot = first.run("CLUSTER KEYSLOT large");
        first.clusterctl(0, "reshard", "--slots", slot, "--to", added.address(), "--yes");
        writeMuch(added, "a");
        Map<String, String> before = added.contents();
        Instant time = between();
        writeMuch(added, "b");

        assertThat(archiveUntilConfirmed(first, place).stop()).doesNotContain("copying");
        first.clusterctl(0, "restore", place, "--to-time", time, "--flush", "--yes");
        assertThat(added.contents()).hasSize(2).isEqualTo(before);
    }

    @Test
    void givenAStandbyAgentThatIsAway_whenItReturns_thenNoSlotIsCopiedAgain() throws Exception {
        TestServers east = open.add(TestServers.ofOneShard(temp, SMALL_BACKLOG));
        TestServers west = open.add(TestServers.ofOneShard(temp));
        east.run("SET a 1");
        try (Background _ = west.start("standby", "follow", "--from", east.address())) {
            Await.until(
                    "the agent has reported",
                    TestServers.DEADLINE_MS,
                    () -> feed(east).state().notes().standby().untilMs() > 0);
        }

        writeMuch(east, "a");
        long writtenMs = between().toEpochMilli();
        Background agent = open.add(west.start("standby", "follow", "--from", east.address()));
        Await.until(
                "the standby has caught up",
                TestServers.DEADLINE_MS,
                () -> feed(east).state().notes().standby().untilMs() > writtenMs);

        assertThat(agent.stop()).doesNotContain("copying");
        assertThat(west.contents()).isEqualTo(east.contents());
    }
}
