// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Slot migrations to a node that evicts keys when it is full.
class MigrationMemoryTest {
    private static final int KEYS = 200;

    /// Compresses well, so the size of its payload says little.
    private static final String VALUE = "x".repeat(20_000);

    private static final String SLOT =
            Integer.toString(Slot.ofKey("b".getBytes(StandardCharsets.UTF_8)));

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    /// The source has 4 MB in the slot of `b`, and the target 4 MB in that of `a`.
    @BeforeEach
    void start() throws Exception {
        String[] options = {"maxmemory-policy", "allkeys-lru", "enable-debug-command", "yes"};
        nodes.addAll(TestNodes.primaries(dir, options, "0 8191", "8192 16383"));
        fill(source(), "{b}");
        fill(target(), "{a}");
    }

    private Node source() {
        return nodes.get(0);
    }

    private Node target() {
        return nodes.get(1);
    }

    private static void fill(Node node, String prefix) {
        try (var c = new RawConnection(node.port())) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(c.call("SET", prefix + i, VALUE)).isEqualTo("+OK");
            }
        }
    }

    private static void assertHas(Node node, String prefix) {
        try (var c = new RawConnection(node.port())) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(c.call("GET", prefix + i)).as(prefix + i).endsWith(VALUE);
            }
        }
    }

    private void leaveRoom(long bytes) {
        long used = Long.parseLong(TestNodes.info(target(), "used_memory"));
        ask(target(), "CONFIG", "SET", "maxmemory", Long.toString(used + bytes));
    }

    private void migrateSlot() {
        TestNodes.migrateSlots(source(), target(), SLOT, SLOT);
    }

    private static String migrations(Node node) {
        return ask(node, "CLUSTER", "GETSLOTMIGRATIONS");
    }

    private void awaitEnd() {
        Await.until("it ends", () -> migrations(source()).matches("(?s).*(failed|success).*"));
    }

    @Test
    void givenTooLittleRoom_whenSlotsMigrate_thenTheTargetRefusesAndEvictsNothing() {
        leaveRoom(2_000_000);

        migrateSlot();

        awaitEnd();
        assertThat(migrations(source())).contains("failed", "-OOM");
        assertHas(source(), "{b}");
        assertHas(target(), "{a}");
    }

    @Test
    void givenCopiesOfARunningMigration_whenClientsNeedTheRoom_thenTheCopiesGoAndNoKeyIsEvicted() {
        leaveRoom(7_000_000);
        ask(source(), "DEBUG", "HALT-SLOT-MIGRATIONS", "replicating");
        migrateSlot();
        Await.until("copied", () -> ask(target(), "DBSIZE").equals(":" + 2 * KEYS));

        fill(target(), "{a}more");

        assertThat(migrations(target())).contains("failed", "OOM");
        ask(source(), "DEBUG", "HALT-SLOT-MIGRATIONS", "off");
        awaitEnd();
        assertHas(source(), "{b}");
        assertHas(target(), "{a}");
        assertHas(target(), "{a}more");
    }

    @Test
    void givenTooLittleRoom_whenKeysMigrateOneByOne_thenTheSourceKeepsThoseThatDoNotFit() {
        leaveRoom(2_000_000);
        ask(target(), "CLUSTER", "SETSLOT", SLOT, "IMPORTING", id(source()));
        ask(source(), "CLUSTER", "SETSLOT", SLOT, "MIGRATING", id(target()));
        int moved = 0;

        try (var c = new RawConnection(source().port())) {
            for (int i = 0; i < KEYS; i++) {
                String reply =
                        c.call(
                                "MIGRATE",
                                "127.0.0.1",
                                "" + target().port(),
                                "{b}" + i,
                                "0",
                                "20000");
                assertThat(reply).containsAnyOf("+OK", "OOM");
                moved += reply.equals("+OK") ? 1 : 0;
            }
        }

        assertThat(moved).isBetween(1, KEYS - 1);
        assertThat(ask(source(), "DBSIZE")).isEqualTo(":" + (KEYS - moved));
        assertThat(ask(target(), "DBSIZE")).isEqualTo(":" + (KEYS + moved));
        assertHas(target(), "{a}");
    }
}
