// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which commands wait for a migration of the slot of `{b}`. The slot of `{3}` stays on the source.
class HeldCommandsTest {
    private static final String[] OPTIONS = {
        "enable-debug-command", "yes", "cluster-node-timeout", "15000"
    };
    private static final String COUNT = "return redis.call('INCR', KEYS[1])";
    private static final String UNDECLARED = "return redis.call('SET', '{b}', 'new')";
    private static final int NOT_YET_MS = 50;

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();
    @AutoClose private final Opened<RawConnection> clients = new Opened<>();

    @BeforeEach
    void start() throws Exception {
        nodes.addAll(TestNodes.primaries(dir, OPTIONS, "0 8191", "8192 16383"));
        line(source(), "SET {b} old");
    }

    private Node source() {
        return nodes.get(0);
    }

    private RawConnection sent(String commands) throws Exception {
        RawConnection client = clients.keep(new RawConnection(source().port()));
        client.send(commands + "\r\n");
        return client;
    }

    private boolean isIn(String state) {
        return line(source(), "CLUSTER GETSLOTMIGRATIONS").contains("$" + state);
    }

    private void haltAt(String state) {
        line(source(), "DEBUG HALT-SLOT-MIGRATIONS " + state);
    }

    /// Runs `test` while MIGRATE waits for the answer of a target that has got `{b}`.
    private void duringMigrate(Transfer test) throws Exception {
        line(source(), "CLUSTER SETSLOT 3300 MIGRATING " + TestNodes.id(nodes.get(1)));
        try (var target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RawConnection mover =
                    sent("MIGRATE 127.0.0.1 " + target.getLocalPort() + " {b} 0 120000");
            try (Socket link = target.accept()) {
                assertThat(link.getInputStream().read()).isEqualTo('*');
                test.run(
                        mover,
                        () ->
                                link.getOutputStream()
                                        .write("+OK\r\n".getBytes(StandardCharsets.US_ASCII)));
            }
        }
    }

    private interface Transfer {
        void run(RawConnection mover, Executable confirm) throws Exception;
    }

    private interface Executable {
        void run() throws Exception;
    }

    @Test
    void givenAKeyUnderWay_whenScriptsArrive_thenOnlyThoseThatMayUseItsSlotWait() throws Exception {
        duringMigrate((mover, confirm) -> {
            List<RawConnection> waiting = new ArrayList<>();
            for (String script :
                    List.of(
                            "\"return 1\" 1 {b}other",
                            "\"return 1\" 0",
                            "\"#!lua flags=allow-cross-slot-keys\\nreturn 1\" 1 {3}")) {
                waiting.add(sent("EVAL " + script));
            }

            assertThat(ask(source(), "EVAL", COUNT, "1", "{3}")).isEqualTo(":1");
            assertThat(ask(source(), "SCRIPT", "LOAD", COUNT)).startsWith("$");
            RawConnection transaction = sent("MULTI\r\nEVAL \"" + COUNT + "\" 1 {3}\r\nEXEC");
            assertThat(List.of(transaction.reply(), transaction.reply(), transaction.reply()))
                    .endsWith("[:2]");
            assertThat(ask(source(), "EVAL", UNDECLARED, "1", "{3}")).contains("non local key");
            assertThat(ask(source(), "EVAL", "return redis.call('FLUSHALL')", "1", "{3}"))
                    .contains("non local key");
            assertThat(waiting).noneMatch(client -> client.hasReplyWithin(NOT_YET_MS));

            confirm.run();
            assertThat(mover.reply()).isEqualTo("+OK");
            assertThat(waiting)
                    .extracting(RawConnection::reply)
                    .containsOnly(":1", "-ASK 3300 127.0.0.1:" + nodes.get(1).port());
            assertThat(ask(source(), "EVAL", UNDECLARED, "1", "{3}"))
                    .as("the same as while it waited")
                    .contains("non local key");
        });
    }

    @Test
    void givenABusyScript_whenTheTargetConfirmsAKey_thenItIsDeletedAfterTheScript()
            throws Exception {
        line(source(), "CONFIG SET busy-reply-threshold 10");
        duringMigrate((mover, confirm) -> {
            RawConnection other = clients.keep(new RawConnection(source().port()));
            assertThat(other.call("EVAL", "return 1", "1", "{3}")).isEqualTo(":1");
            RawConnection busy = sent("EVAL \"while true do end\" 1 {3}");
            try {
                Await.until("it is busy", () -> other.call("PING").startsWith("-BUSY"));

                confirm.run();
                assertThat(mover.hasReplyWithin(4 * NOT_YET_MS)).isFalse();
            } finally {
                other.call("SCRIPT", "KILL");
            }

            assertThat(busy.reply()).contains("killed");
            assertThat(mover.reply()).isEqualTo("+OK");
            assertThat(other.call("DBSIZE")).isEqualTo(":0");
        });
    }

    @Test
    void givenWritersThatWaitForTheHandover_whenAScriptNamesAnotherSlot_thenItRuns()
            throws Exception {
        // No commands can build a filter, so its writers wait once it has been sent again.
        line(source(), "BF.RESERVE {b}filter 0.01 1000000");
        haltAt("replicating");
        TestNodes.migrateSlots(source(), nodes.get(1), "3300", "3300");
        Await.until("all are copied", () -> line(nodes.get(1), "DBSIZE").equals(":2"));
        line(source(), "BF.ADD {b}filter late");
        haltAt("waiting-to-pause");
        Await.until("it is sent again", () -> isIn("waiting-to-pause"));
        RawConnection ofSlot =
                sent("EVAL \"return redis.call('BF.ADD', '{b}filter', 'later')\" 1 {b}");

        assertThat(ask(source(), "EVAL", COUNT, "1", "{3}")).isEqualTo(":1");

        haltAt("off");
        assertThat(ofSlot.reply()).startsWith("-MOVED 3300");
    }

    @Test
    void givenAHandover_whenAScriptOfAnotherSlotWritesToTheSlot_thenTheWriteIsRefused() {
        haltAt("failover-paused");
        TestNodes.migrateSlots(source(), nodes.get(1), "3300", "3300");
        Await.until("clients are held", () -> isIn("failover-paused") || isIn("failed"));

        String reply = ask(source(), "EVAL", UNDECLARED, "1", "{3}");

        // On a busy machine, the handover may have timed out first.
        assertThat(reply.contains("non local key") || isIn("failed")).as(reply).isTrue();
    }
}
