// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.config.Settings;
import dev.dunlin.node.persistence.aof.SystemDisk;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Formation;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Real nodes inside the test's process.
public final class TestNodes {
    /// Forms clusters of any nodes with a plain port, also of other processes.
    public static final Formation FORMATION =
            new Formation(
                    (port, words) -> RawConnection.once(port, words).replaceFirst("^[+$]", ""),
                    Await.TIMEOUT_MS);

    private TestNodes() {}

    /// Starts a node on loopback, on a free port.
    ///
    /// @param directives each as `"name value"`, or as a name followed by its value; see [Programs#words]
    public static Node start(Path dir, Object... directives) throws Exception {
        return start(dir, () -> {}, directives);
    }

    /// Starts a node that calls `onStop` when it must end by itself.
    public static Node start(Path dir, Runnable onStop, Object... directives) throws Exception {
        return Node.start(settings(dir, directives), onStop);
    }

    /// Starts a node on a machine whose clock the test can set.
    public static Node start(Path dir, LongSupplier wallClock, Object... directives)
            throws Exception {
        return Node.start(
                settings(dir, directives),
                () -> {},
                new SystemDisk(),
                () -> Instant.ofEpochMilli(wallClock.getAsLong()));
    }

    public static Settings settings(Path dir, Object... directives) throws Exception {
        var settings = new Settings();
        settings.parse("port", List.of(Integer.toString(Ports.free())));
        settings.parse("bind", List.of("127.0.0.1"));
        settings.parse("dir", List.of(dir.toString()));
        Iterator<String> words = List.of(Programs.words(directives)).iterator();
        while (words.hasNext()) {
            String[] line = words.next().split(" ", 2);
            settings.parse(line[0], List.of(line.length == 2 ? line[1] : words.next()));
        }
        return settings;
    }

    /// Waits until no rewrite of the append-only file is running or due.
    public static void awaitRewritten(Node node) {
        Await.until(
                "the log is rewritten",
                () ->
                        info(node, "aof_rewrite_in_progress").equals("0")
                                && info(node, "aof_rewrite_scheduled").equals("0"));
    }

    /// Three primaries with all slots, and a replica for each.
    public static List<Node> cluster(Path dir, int nodeTimeoutMs) throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            nodes.add(
                    start(
                            dir.resolve("node" + i),
                            "cluster-enabled yes",
                            "cluster-node-timeout " + nodeTimeoutMs));
        }
        return formCluster(nodes);
    }

    /// Makes the first three of six nodes primaries with all slots, and the others their replicas.
    public static List<Node> formCluster(List<Node> nodes) {
        FORMATION.form(ports(nodes), "0 5460", "5461 10922", "10923 16383");
        for (int i = 0; i < 3; i++) {
            beginToReplicate(nodes.get(i + 3), nodes.get(i));
        }
        awaitUp(nodes, 3);
        return nodes;
    }

    /// Starts a node of a cluster, and waits until it has loaded its data.
    public static Node clustered(Path dir, Object... directives) throws Exception {
        return ready(dir, "cluster-enabled", "yes", directives);
    }

    /// Starts or restarts a cluster of one node that has all slots. It serves without the delay of a start.
    public static Node withAllSlots(Path dir, Object... directives) throws Exception {
        Path file = Files.createDirectories(dir).resolve("nodes.conf");
        if (!Files.exists(file)) {
            Files.writeString(
                    file,
                    "a".repeat(40)
                            + " :0@0 myself,master - 0 0 1 connected 0-16383\n"
                            + "vars currentEpoch 1 lastVoteEpoch 0\n");
        }
        Settings settings = settings(dir, "cluster-enabled yes", directives);
        settings.awaitsNews(false);
        Node node = ready(Node.start(settings, () -> {}));
        awaitUp(List.of(node), 1);
        return node;
    }

    /// Starts a node, and waits until it has loaded its data.
    public static Node ready(Path dir, Object... directives) throws Exception {
        return ready(start(dir, directives));
    }

    /// Waits until a node has loaded its data. It closes a node that refuses them.
    public static Node ready(Node node) throws Exception {
        try {
            node.ready().get(60, TimeUnit.SECONDS);
            return node;
        } catch (Exception refused) {
            node.close();
            throw refused;
        }
    }

    /// Makes a standalone node a replica, and waits until its link is up.
    public static void follow(Node replica, int port) {
        assertThat(line(replica, "REPLICAOF 127.0.0.1 " + port)).startsWith("+OK");
        Await.until("the replica is synced", () -> isSynced(replica));
    }

    /// Makes a node of a cluster a replica, and waits until its link is up.
    public static void replicate(Node replica, Node primary) {
        beginToReplicate(replica, primary);
        Await.until("the replica is synced", () -> isSynced(replica));
    }

    public static void beginToReplicate(Node replica, Node primary) {
        FORMATION.beginToReplicate(replica.port(), primary.port());
    }

    /// Begins to migrate a range of slots, and does not wait.
    public static void migrateSlots(Node from, Node to, String first, String last) {
        assertThat(ask(from, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", first, last, "NODE", id(to)))
                .isEqualTo("+OK");
    }

    public static String id(Node node) {
        return ask(node, "CLUSTER", "MYID").substring(1);
    }

    /// Sends a command whose words are separated by spaces.
    public static String line(Node node, String command) {
        return ask(node, command.split(" ", -1));
    }

    /// Primaries without replicas, in a cluster.
    ///
    /// @param ranges for each the first and the last slot
    public static List<Node> primaries(Path dir, String[] directives, String... ranges)
            throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < ranges.length; i++) {
            nodes.add(clustered(dir.resolve("node" + i), (Object[]) directives));
        }
        FORMATION.form(ports(nodes), ranges);
        awaitUp(nodes, nodes.size());
        return nodes;
    }

    public static List<Integer> ports(List<Node> nodes) {
        return nodes.stream().map(Node::port).toList();
    }

    /// @param primaries how many of the first nodes are primaries; the others are replicas
    static void awaitUp(List<Node> nodes, int primaries) {
        Await.until(
                "the cluster is up and its replicas are synced",
                () ->
                        nodes.stream().allMatch(TestNodes::isOk)
                                && nodes.stream().skip(primaries).allMatch(TestNodes::isSynced));
    }

    /// See [Formation#meet].
    public static void meet(List<Node> nodes) {
        FORMATION.meet(ports(nodes));
    }

    public static boolean isOk(Node node) {
        return ask(node, "CLUSTER", "INFO").contains("cluster_state:ok");
    }

    public static boolean isSynced(Node node) {
        return ask(node, "ROLE").contains("$connected");
    }

    /// {@return the value of a field of INFO, empty when there is no such field}
    public static String info(Node node, String field) {
        return InfoField.value(ask(node, "INFO", InfoField.section(field)), field);
    }

    public static void awaitInfo(Node node, String field, String value) {
        Await.until(field + " is " + value, () -> info(node, field).equals(value));
    }

    /// Waits until the link of a replica to its primary is up.
    public static void awaitLink(Node replica) {
        awaitInfo(replica, "master_link_status", "up");
    }

    public static String ask(Node node, String... words) {
        return RawConnection.once(node.port(), words);
    }
}
