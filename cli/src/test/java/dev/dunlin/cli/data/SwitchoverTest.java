// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The switchover's driver on real nodes. `SwitchoverSimulationTest` has the faults.
@SuppressWarnings("NullAway.Init")
@SystemTest
class SwitchoverTest {
    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    private static Pairing role(TestServers cluster) throws IOException {
        return FeedReport.parse(cluster.at(0, "CHANGEFEED", "STATE")).state().pairing();
    }

    @Test
    void
            givenAWeakerStandbyWithItsOwnUser_whenSwitchedThereAndBack_thenItWarnsKeepsTheUserAndFinishes()
                    throws Exception {
        TestServers east =
                open.add(TestServers.ofDunlins(temp, 2, "--appendonly", "yes"))
                        .expectingDemotions();
        TestServers west = open.add(TestServers.ofDunlins(temp, 2)).expectingDemotions();
        Path password = Files.writeString(temp.resolve("password"), "secret\n");
        west.clusterctl(
                0,
                "user",
                "set",
                "follower",
                "~* &* +@all",
                "--new-password-file",
                password,
                "--yes");
        Background follower =
                open.add(
                        west.start(
                                "standby",
                                "follow",
                                "--from",
                                east.address(),
                                "--user",
                                "follower",
                                "--password-file",
                                password));
        east.run("SET a 1", "SET b 1");
        follower.await("both have the same keys", () -> west.contents().equals(east.contents()));

        Object[] toWest = {"standby", "switchover", "--from", east.address()};
        assertThat(west.clusterctl(0, toWest, "--dry-run", "-o", "json"))
                .contains("warning: the other cluster has append-only files")
                .containsPattern("\"warnings\" : \\[\\s*\"the other cluster has append-only files");
        // Another run has come first.
        west.at(0, "STANDBY", "PAIR", role(west).encode(), "CLAIM", "a".repeat(40));
        // On a busy machine, the standby may lag too much at first.
        follower.await(
                "it has switched over",
                () ->
                        west.cli()
                                        .run(
                                                Programs.words(
                                                        toWest, "--yes", "--seed", west.address()))
                                        .status()
                                == 0);
        assertThat(role(west).generation()).isGreaterThan(2);
        assertThat(west.each("ACL", "USERS")).allMatch(users -> users.contains("follower"));
        west.run("INCR a", "INCR b");
        follower.await("both have the same keys", () -> east.contents().equals(west.contents()));
        follower.close();

        // What a switchover leaves that is killed between two promotions.
        west.each("STANDBY", "DEMOTE", role(west).as(Pairing.Role.DEMOTED).encode());
        east.at(
                0,
                "STANDBY",
                "ROLE",
                role(east).encode(),
                role(east).next(Pairing.Role.ACTIVE, false).encode());
        assertThatThrownBy(() -> east.run("INCR a")).hasMessageContaining("READONLY");
        Object[] toEast = {"standby", "switchover", "--from", west.address()};
        assertThat(east.clusterctl(4, toEast, "--undo")).contains("can only be finished");
        assertThat(east.clusterctl(0, toEast, "--yes"))
                .doesNotContain("warning: the other cluster");
        assertThat(east.run("INCR a")).isEqualTo("3");
        assertThat(role(west)).isEqualTo(role(east).as(Pairing.Role.STANDBY));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenAReplicaOfTheStandbyThatIsDown_whenUndone_thenOnlyAPromotionResumesTheOldCluster()
            throws Exception {
        TestServers east = open.add(TestServers.ofOneShard(temp));
        try (TestServers west = TestServers.ofOneShard(temp)) {
            try (TestServers _ = TestServers.ofReplica(temp, west)) {
                Await.until(
                        "the replica is known",
                        () -> west.run("CHANGEFEED STATE").contains(";replicas=1"));
            }
            Await.until(
                    "it is down", () -> west.run("CHANGEFEED STATE").contains("replicas-online=0"));
            west.run("STANDBY ROLE ,none,0,false p,standby,1,false");
            east.run("STANDBY DEMOTE p,demoted,1,false");

            assertThat(
                            west.clusterctl(
                                    4, "standby", "switchover", "--from", east.address(), "--undo"))
                    .contains("may have been promoted", "standby promote --seed " + east.address());
        }
        east.clusterctl(0, "standby", "promote", "--accept-data-loss");

        assertThat(east.run("INCR a")).isEqualTo("1");
    }
}
