// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.backup;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a node keeps about backups: held slots, and the result of the last one.
class BackupStateTest {
    /// The slot of the key `b`. The key `a` is in another.
    private static final String HELD = "3300";

    @TempDir private Path dir;

    private Node start() throws Exception {
        return TestNodes.withAllSlots(dir);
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
    void givenWaitingAndListeningClients_whenHeldSlotsAreLoaded_thenTheySeeNothingOfIt()
            throws Exception {
        try (Node node = start();
                var worker = new RawConnection(node.port());
                var listener = new RawConnection(node.port());
                var loader = new RawConnection(node.port())) {
            ask(node, "CONFIG", "SET", "notify-keyspace-events", "EA");
            listener.call("SUBSCRIBE", "__keyevent@0__:set");
            worker.send("BRPOP {b}jobs 0\r\n");
            TestNodes.awaitInfo(node, "blocked_clients", "1");

            hold(node, "1", HELD);
            assertThat(worker.reply()).startsWith("-LOADING");
            loader.call("CLUSTER", "DURABILITY", "LOAD-SLOTS", "1");
            loader.call("SET", "b", "1");
            ask(node, "SET", "a", "1");

            assertThat(listener.reply()).endsWith("$a]");
            assertThat(ask(node, "SCAN", "0")).startsWith("-LOADING");
            assertThat(ask(node, "EVAL", "return redis.call('KEYS', '*')", "0"))
                    .contains("LOADING");
            assertThat(loader.call("KEYS", "b")).contains("$b");
        }
    }

    @Test
    void givenAWaitingClient_whenAHoldEndsBeforeTheNextTick_thenItsWaitHasEndedToo()
            throws Exception {
        try (Node node = start();
                var worker = new RawConnection(node.port());
                var loader = new RawConnection(node.port())) {
            worker.send("BRPOP {b}jobs 0\r\n");
            TestNodes.awaitInfo(node, "blocked_clients", "1");

            String hold = "CLUSTER DURABILITY HOLD-SLOTS 1 ";
            loader.send(hold + HELD + "\r\n" + hold + "''\r\nLPUSH {b}jobs later\r\n");

            assertThat(worker.reply()).startsWith("-LOADING");
        }
    }

    @Test
    void givenHeldSlots_whenALogExtendsATtlThatHasPassed_thenTheKeyIsStillThere() throws Exception {
        try (Node node = start();
                var loader = new RawConnection(node.port())) {
            hold(node, "1", HELD);
            loader.call("CLUSTER", "DURABILITY", "LOAD-SLOTS", "1");
            String apply = "CHANGEFEED APPLY 0 3 SET b 1 0 3 PEXPIREAT b 1";
            assertThat(ask(node, apply.split(" ", -1))).startsWith("-LOADING");
            assertThat(loader.call(apply.split(" ", -1))).startsWith("+OK");
            assertThat(loader.call("KEYS", "*")).contains("$b");

            loader.call("CHANGEFEED APPLY 0 2 INCR b 0 2 PERSIST b".split(" ", -1));
            hold(node, "1", "");

            assertThat(ask(node, "GET", "b")).isEqualTo("$2");
        }
    }

    @Test
    void givenAHold_whenTheNodeRestarts_thenItKnowsWhoseItIsAndWhichSlotsHadMigratedKeys()
            throws Exception {
        try (Node node = start()) {
            ask(node, "CLUSTER", "DURABILITY", "HOLD-SLOTS", "1", HELD, "RESTORE");
        }
        try (Node node = start()) {
            assertThat(info(node, "held_slots_by")).isEqualTo("restore");
        }
        Files.writeString(dir.resolve("nodes.conf.held"), "2 0-9\nkept 5 7\n");
        try (Node node = start()) {
            hold(node, "3", "0-6");
            assertThat(ask(node, "INFO", "cluster"))
                    .contains("held_slots_by:recover", "held_slots_kept:5\r");
            hold(node, "3", "");
        }
        assertThat(dir.resolve("nodes.conf.held")).hasContent("3 \n");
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
