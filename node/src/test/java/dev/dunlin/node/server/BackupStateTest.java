// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a node keeps about backups: held slots, and the result of the last one.
class BackupStateTest {
    /// The slot of the key `b`. The key `a` is in another.
    private static final String HELD = "3300";

    @TempDir private Path dir;

    private Node start() throws Exception {
        Node node = TestNodes.clustered(dir);
        ask(node, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        Await.until("the cluster is up", () -> TestNodes.isOk(node));
        return node;
    }

    private static String hold(Node node, String serial, String slots) {
        return ask(node, "CLUSTER", "DURABILITY", "HOLD-SLOTS", serial, slots);
    }

    @Test
    void givenHeldSlots_whenTheNodeRestarts_thenClientsAreRefusedThereUntilTheRelease()
            throws Exception {
        try (Node node = start()) {
            assertThat(hold(node, "1", "0-9 " + HELD)).isEqualTo("+OK");
        }
        try (Node node = start()) {
            assertThat(ask(node, "GET", "b")).startsWith("-LOADING");
            assertThat(ask(node, "EVAL", "return redis.call('INCR', 'b')", "0"))
                    .contains("LOADING");
            assertThat(ask(node, "SET", "a", "1")).isEqualTo("+OK");

            assertThat(hold(node, "1", "")).isEqualTo("+OK");

            assertThat(ask(node, "INCR", "b")).isEqualTo(":1");
            assertThat(hold(node, "1", HELD)).startsWith("-ERR Another recovery");
        }
    }

    @Test
    void givenALoad_whenAnotherOneHoldsTheSlots_thenTheFirstCanNeitherWriteNorRelease()
            throws Exception {
        try (Node node = start();
                var loader = new RawConnection(node.port())) {
            hold(node, "1", HELD);
            assertThat(loader.call("CLUSTER", "DURABILITY", "LOAD-SLOTS", "1")).startsWith("+OK");
            assertThat(loader.call("SET", "b", "1")).startsWith("+OK");

            hold(node, "2", HELD);

            assertThat(loader.call("SET", "b", "2")).startsWith("-LOADING");
            assertThat(hold(node, "1", "")).startsWith("-ERR Another recovery");
            assertThat(hold(node, "3", "16384")).startsWith("-ERR Invalid");
            assertThat(info(node, "held_slots")).isEqualTo(HELD);
        }
    }

    @Test
    void givenReportsOfBackups_whenTheNodeRestarts_thenItKnowsThemUntilItIsReset()
            throws Exception {
        try (Node node = start()) {
            ask(node, "REPLCONF", "dunlin-backup-made", "100", "place", "s3://safe/shop");
            ask(node, "REPLCONF", "dunlin-backup-failed", "200");
            hold(node, "1", HELD);
        }
        try (Node node = start()) {
            assertThat(ask(node, "INFO", "cluster"))
                    .contains(
                            "backup_last_success_time:100",
                            "backup_last_failure_time:200",
                            "backup_place:s3://safe/shop");

            ask(node, "REPLCONF", "dunlin-backup-made", "300", "place", "/two\r\nlines:1");
            assertThat(ask(node, "INFO", "cluster"))
                    .contains("backup_last_failure_time:0")
                    .doesNotContain("lines");

            assertThat(ask(node, "CLUSTER", "RESET")).isEqualTo("+OK");
            assertThat(ask(node, "INFO", "cluster"))
                    .contains("backup_last_success_time:0", "held_slots_serial:0");
        }
    }
}
