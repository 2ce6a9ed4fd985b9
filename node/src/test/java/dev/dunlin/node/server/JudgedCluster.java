// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// A cluster of Dunlin nodes in the test's process and of real servers, each known by its port. A standalone node gets the same writes,
/// so that every key can be compared.
public final class JudgedCluster implements AutoCloseable {

    private final Path dir;
    private final Node single;
    private final Map<Integer, Runnable> stops = new LinkedHashMap<>();
    private final Map<Integer, Path> homes = new HashMap<>();

    public JudgedCluster(Path dir) throws Exception {
        this.dir = dir;
        single = TestNodes.start(dir.resolve("single"), "enable-debug-command", "yes");
    }

    private Path newHome() throws IOException {
        return Files.createDirectories(dir.resolve("node" + homes.size()));
    }

    /// Starts a Dunlin node, and returns its port.
    public int dunlin(String... directives) throws Exception {
        return dunlinIn(newHome(), directives);
    }

    public int dunlinIn(Path home, String... directives) throws Exception {
        Node node =
                TestNodes.clustered(
                        home,
                        "enable-debug-command yes",
                        "repl-diskless-sync-delay 0",
                        "cluster-node-timeout 4000",
                        directives);
        stops.put(node.port(), node::close);
        homes.put(node.port(), home);
        return node.port();
    }

    /// Starts a real server, and returns its port.
    public int server(Judge judge, String... options) throws IOException {
        String[] all =
                Programs.words(
                        "--cluster-enabled yes",
                        "--repl-diskless-sync-delay 0",
                        "--cluster-node-timeout 4000",
                        "--shutdown-timeout 0",
                        options);
        Path home = newHome();
        RedisServer server = judge.start(home, all);
        stops.put(server.port(), server::close);
        homes.put(server.port(), home);
        return server.port();
    }

    public Path home(int port) {
        return Objects.requireNonNull(homes.get(port));
    }

    public void stop(int port) {
        Objects.requireNonNull(stops.remove(port)).run();
    }

    /// Gives half of the slots to each of two nodes, and introduces all nodes to each other.
    public void form(int first, int second) {
        ok(first, "CLUSTER ADDSLOTSRANGE 0 8191");
        ok(second, "CLUSTER ADDSLOTSRANGE 8192 16383");
        TestNodes.FORMATION.form(List.copyOf(stops.keySet()));
        awaitAgreement();
        awaitUp();
    }

    /// A new primary waits for a node timeout before it serves, so the timeout is short until then.
    public void awaitUp() {
        Map<Integer, String> timeouts = new HashMap<>();
        for (int port : stops.keySet()) {
            timeouts.put(
                    port, ask(port, "CONFIG GET cluster-node-timeout").replaceAll("[^0-9]", ""));
            ok(port, "CONFIG SET cluster-node-timeout 1000");
        }
        Await.until(
                "all nodes are up", () -> stops.keySet().stream().allMatch(JudgedCluster::isOk));
        timeouts.forEach((port, ms) -> ok(port, "CONFIG SET cluster-node-timeout " + ms));
    }

    public void awaitAgreement() {
        Await.until(
                "all nodes agree",
                () -> {
                    List<String> layouts =
                            stops.keySet().stream()
                                    .map(port ->
                                            ask(port, "CLUSTER SLOTS")
                                                    .replaceAll("\\$127.0.0.1", ""))
                                    .toList();
                    return stops.keySet().stream()
                                    .map(port -> ask(port, "CLUSTER NODES"))
                                    .allMatch(nodes ->
                                            !nodes.contains("handshake")
                                                    && nodes.lines().count() >= stops.size())
                            && layouts.stream().distinct().count() == 1;
                });
    }

    public static boolean isOk(int port) {
        return ask(port, "CLUSTER INFO").contains("cluster_state:ok");
    }

    public static void replicate(int replica, int primary) {
        ok(replica, "CLUSTER REPLICATE " + id(primary));
        TestNodes.FORMATION.awaitReplica(replica, primary);
    }

    public static void awaitReplicated(int primary, int replica) {
        long offset = Long.parseLong(info(primary, "master_repl_offset"));
        Await.until(
                "the replica has all writes",
                () -> Long.parseLong(info(replica, "master_repl_offset")) >= offset);
    }

    /// Ends a primary, and makes its replica take over.
    public void replace(int primary, int replica) {
        stop(primary);
        ok(replica, "CLUSTER FAILOVER TAKEOVER");
        Await.until("the replica is a primary", () -> info(replica, "role").equals("master"));
    }

    public SlotLoad load(int port) {
        return new SlotLoad(port, single, 1, Seeds.LONG_RUN);
    }

    /// Writes some hundred keys of all types.
    public void fill(int port) {
        try (SlotLoad load = load(port)) {
            load.awaitWrites(1200);
            assertThat(load.end()).isEmpty();
        }
    }

    /// Checks that these nodes together serve exactly the keys that were written, and have no others.
    public void assertAllKeysAt(int... ports) {
        Map<String, String> expected = facts(single.port());
        Await.until(
                "all copies are deleted",
                () -> Arrays.stream(ports).map(JudgedCluster::size).sum() <= expected.size());
        Map<String, String> found = new TreeMap<>();
        for (int port : ports) {
            Await.until("the node serves", () -> isOk(port));
            found.putAll(facts(port));
        }
        assertThat(found).isEqualTo(expected).hasSizeGreaterThan(200);
    }

    private static Map<String, String> facts(int port) {
        try (var c = new RawConnection(port)) {
            c.call("READONLY");
            return SlotLoad.facts(c);
        }
    }

    public static int size(int port) {
        return Integer.parseInt(ask(port, "DBSIZE").substring(1));
    }

    public static String id(int port) {
        return ask(port, "CLUSTER MYID").substring(1);
    }

    public static String info(int port, String field) {
        return InfoField.value(ask(port, "INFO " + InfoField.section(field)), field);
    }

    /// Sends a command whose words are separated by spaces.
    public static String ask(int port, String command) {
        return RawConnection.once(port, command.split(" ", -1));
    }

    public static void ok(int port, String command) {
        assertThat(ask(port, command)).as(command).isEqualTo("+OK");
    }

    /// Begins CLUSTER MIGRATION IMPORT, and returns the id of the task.
    public static String beginImport(int target, String ranges) {
        String id = ask(target, "CLUSTER MIGRATION IMPORT " + ranges);
        assertThat(id).matches("\\$[0-9a-f]{40}");
        return id.substring(1);
    }

    /// {@return the status of a task when it has reached this state}
    public static String awaitTask(int port, String id, String state) {
        String command = "CLUSTER MIGRATION STATUS ID " + id;
        Await.until(
                "the task is " + state,
                Await.TIMEOUT_MS,
                () -> ask(port, command).contains("$state $" + state + " "),
                () -> ask(port, command));
        return ask(port, command);
    }

    @Override
    public void close() {
        stops.values().forEach(Runnable::run);
        single.close();
    }
}
