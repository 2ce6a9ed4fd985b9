// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.id;
import static dev.dunlin.node.server.TestNodes.migrateSlots;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.server.SlotLoad;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// CLUSTER MIGRATESLOTS between real nodes.
class SlotMigrationTest {
    private static final String[] OPTIONS = {
        "cluster-databases", "2", "enable-debug-command", "yes", "cluster-node-timeout", "2000"
    };

    private static final int KEYS = 20_000;

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    private static String state(Node node) {
        String jobs = ask(node, "CLUSTER", "GETSLOTMIGRATIONS");
        int at = jobs.indexOf("$state $") + 8;
        return jobs.substring(at, jobs.indexOf(' ', at));
    }

    @Test
    void givenWritesOfAllTypes_whenSlotsMoveToAndFro_thenClientsSeeOnlyMovedAndNothingIsLost()
            throws Exception {
        nodes.addAll(TestNodes.primaries(dir, OPTIONS, "0 8191", "8192 16383"));
        Node single =
                nodes.keep(TestNodes.start(dir.resolve("single"), "enable-debug-command", "yes"));
        Node first = nodes.get(0);
        Node second = nodes.get(1);
        try (var load = new SlotLoad(first.port(), single, 2, Seeds.LONG_RUN)) {
            load.awaitWrites(1500);
            for (int i = 0; i < 2; i++) {
                migrateSlots(first, second, "0", "8000");
                Await.until("moved", () -> state(first).equals("success"));
                load.awaitWrites(300);
                migrateSlots(second, first, "0", "8000");
                Await.until("moved back", () -> state(second).equals("success"));
                load.awaitWrites(300);
            }
            assertThat(load.end()).isEmpty();
        }

        Map<String, String> found = facts(first);
        found.putAll(facts(second));
        assertThat(found).isEqualTo(facts(single)).hasSizeGreaterThan(500);
    }

    /// {@return what a node says about the keys that it serves}
    private static Map<String, String> facts(Node node) {
        Map<String, String> facts = new TreeMap<>();
        try (var c = new RawConnection(node.port())) {
            for (String database : List.of("0", "1")) {
                c.call("SELECT", database);
                SlotLoad.facts(c).forEach((key, fact) -> facts.put(database + " " + key, fact));
            }
        }
        return facts;
    }

    /// Three primaries, so that two of them go on without the third. The first one has all slots up to 8191, with some keys.
    private void startPrimaries(String... options) throws Exception {
        nodes.addAll(
                TestNodes.primaries(dir, options(options), "0 8191", "8192 16382", "16383 16383"));
        try (var c = new RawConnection(nodes.getFirst().port())) {
            var request = new StringBuilder();
            for (int i = 0; i < KEYS; i++) {
                request.append("SET {").append(i % 300).append("}:").append(i).append(" 1\r\n");
            }
            c.send(request.toString());
            c.skipReplies(KEYS);
        }
    }

    private static String[] options(String... more) {
        return Programs.words("cluster-node-timeout", 2000, "enable-debug-command", "yes", more);
    }

    private static int size(Node node) {
        String reply = ask(node, "DBSIZE");
        return reply.startsWith(":") ? Integer.parseInt(reply.substring(1)) : -1;
    }

    private static void haltAt(Node source, String state) {
        assertThat(ask(source, "DEBUG", "HALT-SLOT-MIGRATIONS", state)).isEqualTo("+OK");
    }

    /// Begins a move, and halts it when some keys have arrived.
    private void moveHalfway(Node from, Node to) {
        haltAt(from, "snapshotting");
        migrateSlots(from, to, "0", "8191");
        Await.until("keys arrive", () -> size(to) > 0);

        assertThat(size(to)).isLessThan(size(from));
        assertThat(state(from)).isEqualTo("snapshotting");
        assertThat(state(to)).isEqualTo("receiving-snapshot");
    }

    @Test
    void givenMoveUnderWay_whenItEndsEarly_thenTheSourceHasAllAndTheTargetNothing()
            throws Exception {
        startPrimaries("appendonly", "yes", "appendfsync", "always");
        Node source = nodes.get(0);
        int keys = size(source);

        cancel(source, nodes.get(1));
        failForMemory(source, nodes.get(1));
        restart(source, nodes.get(1));

        assertThat(size(source)).isEqualTo(keys);
        Node target = nodes.get(1);
        moveHalfway(source, target);
        source.close();

        Await.until("target knows", () -> state(target).equals("failed"));
        Await.until("copies are deleted", () -> size(target) == 0);
    }

    @Test
    void givenAMoveWhoseEndWasNotSeenYet_whenItsSourceBeginsAnother_thenThatOneCounts()
            throws Exception {
        startPrimaries();
        Node target = nodes.get(1);
        try (var earlier = new RawConnection(target.port());
                var later = new RawConnection(target.port())) {
            assertThat(earlier.call(offer(id(nodes.get(0)), id(target), "1"))).isEqualTo(":0");
            assertThat(later.call(offer(id(nodes.get(0)), id(target), "2"))).isEqualTo(":0");

            assertThat(earlier.call("CLUSTER", "SYNCSLOTS", "PREPARE")).startsWith("-ERR");
            assertThat(later.call("CLUSTER", "SYNCSLOTS", "PREPARE")).startsWith(":");
        }
    }

    @Test
    void givenLongValuesAndWaitingClients_whenTheirSlotMoves_thenAllArriveAndAllAreTold()
            throws Exception {
        nodes.addAll(
                TestNodes.primaries(
                        dir, options("cluster-node-timeout", "15000"), "0 8191", "8192 16383"));
        Node source = nodes.get(0);
        Node target = nodes.get(1);
        try (var watcher = new RawConnection(source.port());
                var blocked = new RawConnection(source.port());
                var subscriber = new RawConnection(source.port());
                var cache = new RawConnection(source.port());
                var writer = new RawConnection(source.port())) {
            writer.call("EVAL", LongValuesTest.FILL, "1", "{b}");
            // No commands can build a filter, so it is sent whole.
            writer.call("BF.RESERVE", "{b}filter", "0.01", "1000000");
            watcher.call("WATCH", "{b}missing");
            blocked.send("BLPOP {b}missing 0\r\n");
            subscriber.call("SSUBSCRIBE", "{b}");
            cache.call("HELLO", "3");
            cache.call("CLIENT", "TRACKING", "ON");
            cache.call("SCARD", "{b}set");
            haltAt(source, "replicating");
            migrateSlots(source, target, "3300", "3300");
            Await.until("all are copied", () -> size(target) == size(source));
            assertThat(writer.call("HSET", "{b}hash", "late", "1")).isEqualTo(":1");
            assertThat(writer.call("BF.ADD", "{b}filter", "late")).isEqualTo(":1");

            haltAt(source, "waiting-to-pause");
            Await.until("it is sent again", () -> state(source).equals("waiting-to-pause"));
            assertThat(writer.call("HSET", "{b}hash", "later", "1")).isEqualTo(":1");
            String digests = LongValuesTest.digests(source);
            writer.send("BF.ADD {b}filter later\r\n");
            assertThat(watcher.call("BF.EXISTS", "{b}filter", "late"))
                    .as("readers go on")
                    .isEqualTo(":1");
            haltAt(source, "off");

            assertThat(writer.reply()).startsWith("-MOVED 3300");
            assertThat(blocked.reply()).startsWith("-MOVED 3300");
            assertThat(subscriber.reply()).contains("sunsubscribe");
            assertThat(cache.reply()).contains("invalidate", "{b}set");
            TestNodes.awaitInfo(source, "watching_clients", "0");
            watcher.call("MULTI");
            assertThat(watcher.call("EXEC")).isEqualTo("*-1");
            assertThat(LongValuesTest.digests(target)).isEqualTo(digests);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SETRANGE {b}s 0 new", "APPEND {b}s more", "SET {b}s short", "DEL {b}s"})
    void givenALongStringUnderWay_whenItChanges_thenTheTargetServesTheNewValue(String change)
            throws Exception {
        nodes.addAll(
                TestNodes.primaries(
                        dir, options("cluster-node-timeout", "15000"), "0 8191", "8192 16383"));
        Node source = nodes.get(0);
        Node target = nodes.get(1);
        ask(source, "SETRANGE", "{b}s", "48000000", "end");
        ask(source, "PEXPIREAT", "{b}s", "9999999999999");
        haltAt(source, "replicating");
        migrateSlots(source, target, "3300", "3300");
        try (var writer = new RawConnection(source.port());
                var observer = new RawConnection(target.port())) {
            while (!observer.call("CLIENT", "LIST").matches("(?s).* qbuf=\\d{6}.*")
                    && size(target) == 0) {
                assertThat(state(source)).isNotEqualTo("failed");
            }
            assertThat(writer.send(change + "\r\n").reply()).doesNotStartWith("-");
            String value = writer.call("DEBUG", "DIGEST-VALUE", "{b}s");
            String expiry = writer.call("PEXPIRETIME", "{b}s");

            haltAt(source, "off");
            Await.until("moved", () -> state(source).equals("success"));

            assertThat(observer.call("DEBUG", "DIGEST-VALUE", "{b}s")).isEqualTo(value);
            assertThat(observer.call("PEXPIRETIME", "{b}s")).isEqualTo(expiry);
        }
    }

    /// What a source says first, with a name that ends with this digit.
    private static String[] offer(String source, String target, String digit) {
        return "CLUSTER SYNCSLOTS IMPORT SOURCE %s TARGET %s NAME %s SLOTSRANGE 0 9"
                .formatted(source, target, "0".repeat(39) + digit)
                .split(" ", -1);
    }

    private void cancel(Node source, Node target) {
        assertThat(ask(source, "CLUSTER", "CANCELSLOTMIGRATIONS"))
                .isEqualTo("-ERR No migrations ongoing");
        moveHalfway(source, target);
        assertThat(ask(source, "CLUSTER", "SETSLOT", "9", "MIGRATING", id(target)))
                .isEqualTo("-ERR Slot export in progress.");
        assertThat(ask(target, "CLUSTER", "SETSLOT", "9", "IMPORTING", id(source)))
                .isEqualTo("-ERR Slot import in progress.");

        assertThat(ask(source, "CLUSTER", "CANCELSLOTMIGRATIONS")).isEqualTo("+OK");

        assertThat(state(source)).isEqualTo("cancelled");
        haltAt(source, "off");
        Await.until("target knows", () -> state(target).equals("failed"));
        Await.until("copies are deleted", () -> size(target) == 0);
    }

    private static void failForMemory(Node source, Node target) {
        ask(target, "CONFIG", "SET", "maxmemory", "1");
        migrateSlots(source, target, "0", "8191");
        Await.until("it fails", () -> state(source).equals("failed"));
        assertThat(ask(source, "CLUSTER", "GETSLOTMIGRATIONS"))
                .contains("Target node replied with error: -OOM command not allowed");
        ask(target, "CONFIG", "SET", "maxmemory", "0");
    }

    private void restart(Node source, Node target) throws Exception {
        moveHalfway(source, target);

        target.close();

        Await.until("source knows", () -> state(source).equals("failed"));
        assertThat(ask(source, "CLUSTER", "GETSLOTMIGRATIONS"))
                .contains("Connection lost to target.");
        Node back =
                TestNodes.clustered(
                        dir.resolve("node1"),
                        (Object[]) options("appendonly", "yes", "appendfsync", "always"));
        nodes.set(1, back);
        Await.until("copies are deleted", () -> size(back) == 0);
        assertThat(ask(back, "CLUSTER", "NODES")).doesNotContain("-<-");
        Await.until("cluster is up", () -> nodes.stream().allMatch(TestNodes::isOk));
    }

    @Test
    void givenReplicas_whenSlotsMoveOrDoNot_thenTheyHaveTheKeysOfTheirPrimary() throws Exception {
        startPrimaries();
        Node source = nodes.get(0);
        Node target = nodes.get(1);
        int keys = size(source);
        Node candidate =
                nodes.keep(TestNodes.clustered(dir.resolve("replica"), (Object[]) options()));
        try (var replica = new ServerProcess(Kind.REDIS, dir, 2000).answering()) {
            String port = Integer.toString(source.port());
            replica.ask("CLUSTER", "MEET", "127.0.0.1", port);
            ask(candidate, "CLUSTER", "MEET", "127.0.0.1", port);
            String sourceId = id(source);
            // Each REPLICATE that a redis-server accepts begins its sync anew.
            Await.until(
                    "redis-server knows the source",
                    () -> replica.ask("CLUSTER", "REPLICATE", sourceId).equals("+OK"));
            Await.until(
                    "redis-server follows the source",
                    () -> replica.ask("DBSIZE").equals(":" + keys));
            TestNodes.replicate(candidate, target);

            takeOverHalfway(source, target, candidate);
            migrateSlots(source, candidate, "0", "8000");

            Await.until("moved", () -> state(source).equals("success"));
            Await.until("deleted", () -> size(source) + size(candidate) == keys);
            Await.until("there too", () -> replica.ask("DBSIZE").equals(":" + size(source)));
            assertThat(replica.log()).doesNotContain("CRITICAL");
        }
    }

    /// A replica of the target is promoted in the middle of a move, and has to delete what has come.
    private void takeOverHalfway(Node source, Node target, Node candidate) {
        moveHalfway(source, target);
        Await.until("it has copies", () -> size(candidate) > 0);
        assertThat(ask(candidate, "CLUSTER", "FAILOVER", "TAKEOVER")).isEqualTo("+OK");
        // Before that, the move could still succeed.
        Await.until("the target knows", () -> ask(target, "ROLE").startsWith("[$slave"));
        haltAt(source, "off");
        Await.until("the move fails", () -> state(source).equals("failed"));
        Await.until("copies are deleted", () -> size(candidate) == 0);
        Await.until("everywhere", () -> size(target) == 0);
    }

    @Test
    void givenASourceThatIsBeingReplaced_whenAMoveIsUnderWay_thenItsSuccessorKeepsTheSlots()
            throws Exception {
        startPrimaries("repl-diskless-sync-delay", "0");
        Node source = nodes.get(0);
        Node target = nodes.get(1);
        int keys = size(source);
        Node candidate =
                nodes.keep(TestNodes.clustered(dir.resolve("replica"), (Object[]) options()));
        ask(candidate, "CLUSTER", "MEET", "127.0.0.1", Integer.toString(source.port()));
        TestNodes.replicate(candidate, source);
        Await.until(
                "all know that",
                () ->
                        nodes.stream()
                                .allMatch(node -> ask(node, "CLUSTER", "NODES").contains("slave")));

        // A manual failover begins with such a pause.
        moveHalfway(source, target);
        ask(source, "CLIENT", "PAUSE", "60000", "WRITE");
        haltAt(source, "off");
        Await.until("the move fails", () -> state(source).equals("failed"));
        ask(source, "CLIENT", "UNPAUSE");
        Await.until("copies are deleted", () -> size(target) == 0);

        moveHalfway(source, target);
        assertThat(ask(candidate, "CLUSTER", "FAILOVER")).isEqualTo("+OK");
        Await.until("it takes over", () -> ask(candidate, "ROLE").startsWith("[$master"));
        assertThat(ask(candidate, "CLUSTER", "INFO")).containsPattern("cluster_my_epoch:[0-9]{4}");
        assertThat(size(candidate)).isEqualTo(keys);
    }
}
