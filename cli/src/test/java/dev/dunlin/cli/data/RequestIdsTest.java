// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands that read logs and snapshots, on a cluster whose clients send request ids.
@SuppressWarnings("NullAway.Init")
@SystemTest
class RequestIdsTest {
    private static final String SECRET = "s3cret";

    /// Almost the longest reply that a receipt stores.
    private static final int LONG_BYTES = 1_000_000;

    private final long madeMs = System.currentTimeMillis();

    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    /// @param request the session and the number
    private String inSession(String request, String command) {
        return "ONCE SEQ " + request + ":" + madeMs + " " + command;
    }

    private static void assertRefused(TestServers cluster, String request) {
        assertThatThrownBy(() -> cluster.run(request)).hasMessageStartingWith("RECEIPTGONE");
    }

    /// Leaves a receipt with a long, binary reply.
    private static void popLongValue(TestServers cluster, String id) throws IOException {
        cluster.call("SETRANGE", "{a}long", LONG_BYTES, SECRET + "\r\n");
        cluster.run("ONCE ID " + id + " GETDEL {a}long");
    }

    private static void awaitEqual(Background follower, TestServers to, TestServers from)
            throws IOException {
        from.run("INCR {a}end", "INCR {b}end", "INCR {c}end");
        follower.await("both have the same keys", () -> to.contents().equals(from.contents()));
    }

    private void assertRepeats(TestServers cluster) throws IOException {
        assertThat(cluster.run("ONCE ID copied INCR a")).isEqualTo("1");
        assertThat(cluster.run("ONCE ID logged INCR c")).isEqualTo("2");
        assertThat(cluster.run(inSession("copied:2", "INCR b"))).isEqualTo("1");
        assertThat(cluster.run(inSession("logged:1", "INCR b"))).isEqualTo("2");
        assertThat(cluster.run(inSession("idle:1", "SET c 0 NX")))
                .isEqualTo(cluster.run("GET none"));
        assertRefused(cluster, inSession("copied:1", "INCR c"));
        for (String id : new String[] {"long-copied", "long-logged"}) {
            assertThat(cluster.run("ONCE ID " + id + " GETDEL {a}long"))
                    .hasSizeGreaterThan(LONG_BYTES)
                    .contains(SECRET);
        }
    }

    @Test
    void givenOtherShardsAndMigrations_whenSwitchedThereAndBack_thenRepeatsGetTheirReplies()
            throws Exception {
        // The keys b and c share a shard only in the east.
        TestServers east = open.add(TestServers.ofDunlins(temp, 2)).expectingDemotions();
        TestServers west = open.add(TestServers.ofDunlins(temp, 3)).expectingDemotions();
        east.run("ONCE ID copied INCR a");
        east.run(inSession("copied:1", "INCR c"), inSession("copied:2", "INCR b"));
        popLongValue(east, "long-copied");
        west.run("ONCE ID stale DEL a");
        Background follower = open.add(west.start("standby", "follow", "--from", east.address()));
        awaitEqual(follower, west, east);
        east.run("ONCE ID logged INCR c", inSession("idle:1", "SET c 0 NX"));
        east.migrate(0, 1);
        east.run(inSession("logged:1", "INCR b"));
        popLongValue(east, "long-logged");
        west.migrate(0, 2);
        awaitEqual(follower, west, east);

        assertThat(west.switchover("--from", east.address()).status()).isZero();

        assertRepeats(west);
        assertThat(west.run("ONCE ID stale INCR a")).isEqualTo("2");
        assertThat(west.run(inSession("new:1", "INCR a"))).isEqualTo("3");
        west.at(1, "RECEIPTS", "FLUSH");
        awaitEqual(follower, east, west);

        assertThat(east.switchover("--from", west.address()).status()).isZero();

        assertThat(east.run("ONCE ID copied INCR a")).isEqualTo("1");
        assertThat(east.run(inSession("new:1", "INCR a"))).isEqualTo("3");
        assertThat(east.run(inSession("new:2", "INCR a"))).isEqualTo("4");
        assertThat(east.run("ONCE ID logged INCR c")).as("it was flushed").isEqualTo("3");
    }

    @Test
    void givenWritesWithIds_whenArchivedImportedAndRestored_thenOnlyTheirKeysAreCopied()
            throws Exception {
        TestServers shop = open.add(TestServers.ofOneShard(temp));
        TestServers copy = open.add(TestServers.ofOneShard(temp));
        Path place = temp.resolve("archive");
        shop.run("ONCE ID first INCR a");
        popLongValue(shop, "in-base");
        Background archive = open.add(shop.start("archive", place));
        Background importer = open.add(copy.start("import", "--from", shop.address(), "--follow"));
        archive.awaitOutput("made the base backup");
        importer.awaitOutput("in sync");
        popLongValue(shop, "in-log");
        shop.run(inSession("s:1", "INCR a"), "ONCE ID nothing DEL none", "SET b kept");
        Instant before = TestServers.between();
        shop.run("ONCE ID mistake DEL b");
        Instant after = TestServers.between();
        awaitEqual(importer, copy, shop);

        String printed = archive.stop() + importer.stop();
        printed += copy.clusterctl(0, "compare", "--from", shop.address());
        printed += shop.clusterctl(0, "backup", place, "--verify");
        String history = shop.cli().run("history", place.toString(), "--values").out();
        printed +=
                shop.clusterctl(
                        0,
                        "restore",
                        place,
                        "--to-time",
                        before,
                        "--undo-until",
                        after,
                        "--merge",
                        "--yes");
        assertThat(copy.run("INFO memory")).contains("mem_receipts:0");
        TestServers restored = open.add(TestServers.ofOneShard(temp));
        printed += restored.clusterctl(0, "restore", place, "--to-time", before, "--yes");

        assertThat(history).contains("INCR").doesNotContain("REPLCONF", "receipt");
        assertThat(printed).doesNotContain(SECRET, "REPLCONF", "receipt");
        assertThat(shop.run("GET b")).isEqualTo("kept");
        assertThat(restored.contents()).containsOnlyKeys("a", "b");
        assertRefused(restored, inSession("s:1", "INCR a"));
        assertThat(restored.run("GET a")).isEqualTo("2");
    }
}
