// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.ProcessStats;
import dev.dunlin.node.observe.ProcessStats.SchedulerTimes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three lossless shards in this process. Nodes 0 to 2 begin as primaries, and nodes 3 to 5 as their replicas.
public final class LosslessCluster implements AutoCloseable {
    /// A hash tag in slot 5061, which node 0 has at first.
    public static final String TAG = "{bar}";

    private final Path dir;
    private final String appendfsync;
    private final Supplier<SchedulerTimes> scheduler;
    private final List<Node> nodes = new ArrayList<>();
    private final List<FaultyDisk> disks = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();

    public LosslessCluster(Path dir, String appendfsync) {
        this(dir, appendfsync, ProcessStats::threadTimes);
    }

    public LosslessCluster(Path dir, String appendfsync, Supplier<SchedulerTimes> scheduler) {
        this.dir = dir;
        this.scheduler = scheduler;
        this.appendfsync = appendfsync;
    }

    public void form() throws Exception {
        for (int i = 0; i < 6; i++) {
            disks.add(new FaultyDisk());
            ports.add(Ports.free());
            nodes.add(open(i));
            ids.add(TestNodes.id(nodes.get(i)));
        }
        TestNodes.formCluster(nodes);
        for (int i = 0; i < 3; i++) {
            int primary = i;
            Await.until(
                    "the shard is lossless",
                    () ->
                            ask(primary, "CLUSTER", "DURABILITY", "LOSSLESS").equals("+OK")
                                    && status(primary, "mode").equals("lossless"));
        }
        awaitComplete();
    }

    private Node open(int index) throws Exception {
        Settings settings =
                TestNodes.settings(
                        home(index),
                        "port",
                        ports.get(index),
                        "cluster-enabled yes",
                        "cluster-node-timeout 2000",
                        "appendonly yes",
                        "appendfsync",
                        appendfsync,
                        "enable-debug-command yes",
                        "repl-diskless-sync-delay 0");
        return TestNodes.ready(
                Node.start(
                        settings, () -> {}, disks.get(index), InstantSource.system(), scheduler));
    }

    public void stop(int index) {
        nodes.get(index).close();
    }

    public void start(int index) throws Exception {
        nodes.set(index, open(index));
    }

    /// Deletes the data files of a stopped node, but not nodes.conf.
    public void deleteData(int index) throws IOException {
        Path home = home(index);
        Files.deleteIfExists(home.resolve("dump.rdb"));
        try (Stream<Path> files = Files.list(home.resolve("appendonlydir"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    public Path home(int index) {
        return dir.resolve("node" + index);
    }

    public Node node(int index) {
        return nodes.get(index);
    }

    public FaultyDisk disk(int index) {
        return disks.get(index);
    }

    /// {@return the file that a node writes during BGREWRITEAOF}
    public Path temporaryBase(int index) {
        return home(index).resolve("temp-rewriteaof-bg-" + ports.get(index) + ".aof");
    }

    public String id(int index) {
        return ids.get(index);
    }

    public int port(int index) {
        return ports.get(index);
    }

    public RawConnection connect(int index) {
        return new RawConnection(ports.get(index));
    }

    public String ask(int index, String... words) {
        return TestNodes.ask(nodes.get(index), words);
    }

    /// {@return the field `durability_<name>` of a node's INFO}
    public String status(int index, String name) {
        return TestNodes.info(nodes.get(index), "durability_" + name);
    }

    public void awaitStatus(int index, String name, String value) {
        TestNodes.awaitInfo(nodes.get(index), "durability_" + name, value);
    }

    /// Makes the first shard commit only what both of its nodes have.
    public void requireTwoCopies() {
        run(List.of(0), "CLUSTER", "DURABILITY", "LOSSLESS", "MIN-COPIES", "2");
        awaitStatus(0, "min_copies", "2");
    }

    /// Sets a node timeout so long that no replica is dropped while a test runs.
    public void keepSlowReplicas() {
        for (Node node : nodes) {
            TestNodes.line(node, "CONFIG SET cluster-node-timeout 300000");
        }
        awaitComplete();
    }

    /// Waits until every node is a member of its shard's in-sync set, and the cluster is up.
    public void awaitComplete() {
        Await.until(
                "all sets are complete",
                () ->
                        IntStream.range(0, nodes.size())
                                .allMatch(i ->
                                        TestNodes.isOk(nodes.get(i))
                                                && status(i, "mode").equals("lossless")
                                                && status(i, "in_sync").equals("1")
                                                && status(i, "members").contains(",")
                                                && status(i, "state").equals("ok")
                                                && status(i, "migrations").equals("0")));
    }

    /// Starts to migrate the slot of [#TAG] from node 0 to node 1, and waits until the migration has halted in `state`.
    public void migrateUntil(String state) {
        ask(0, "DEBUG", "HALT-SLOT-MIGRATIONS", state);
        run(List.of(0), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "5061", "5061", "NODE", id(1));
        Await.until(
                "the migration halts",
                () -> ask(0, "CLUSTER", "GETSLOTMIGRATIONS").contains(state));
    }

    /// Sends a command to each of `candidates` in turn, until one runs it. {@return the reply}
    public String run(List<Integer> candidates, String... words) {
        var reply = new AtomicReference<>("");
        Await.until(
                "a node runs " + words[0],
                () ->
                        candidates.stream()
                                .anyMatch(index -> {
                                    reply.set(ask(index, words));
                                    return !reply.toString().startsWith("-");
                                }));
        return reply.toString();
    }

    @Override
    public void close() {
        disks.forEach(disk -> disk.syncMayEnd.countDown());
        nodes.forEach(Node::close);
    }
}
