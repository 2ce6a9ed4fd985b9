// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import dev.dunlin.chaos.client.RawRespClient;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A running cluster. `n1`..`nP` start as the primaries of shards 0..P-1, the other nodes as their replicas, round-robin. A
/// node stays in its shard. The harness counts the same member as a shard's leader, whatever failovers happen, until [#renew].
///
/// The harness forms the cluster with plain commands (CLUSTER MEET, ADDSLOTSRANGE, REPLICATE), so
/// that it depends on no other tool. Thread: any, except for the objects that [#probe] returns.
public final class Cluster implements AutoCloseable {
    /// Time limit for forming a cluster; starting six JVMs on two cores is slow.
    private static final Duration FORMING = Duration.ofMinutes(2);

    private final Target target;
    private final ServerUnderTest server;
    private final ClusterSettings settings;
    private final @Nullable ClusterAccess security;
    private final List<ChaosNode> nodes = new CopyOnWriteArrayList<>();

    /// The shard of every node, also of removed ones.
    private final Map<ChaosNode, Integer> shards = new ConcurrentHashMap<>();

    /// The node that led each shard when the current run began.
    private final Map<Integer, ChaosNode> leaders = new ConcurrentHashMap<>();

    private final AtomicInteger created = new AtomicInteger();

    private Cluster(
            Target target,
            ServerUnderTest server,
            ClusterSettings settings,
            @Nullable ClusterAccess security) {
        this.target = target;
        this.server = server;
        this.security = security;
        this.settings = security == null ? settings : settings.withDefaults(security.directives());
    }

    /// Starts and forms a cluster in `target`, which still belongs to the caller.
    public static Cluster form(Target target, ServerUnderTest server, ClusterSettings settings) {
        return form(
                target,
                server,
                settings,
                settings.options().tls()
                        ? new ClusterSecurity(target.scratchDir().resolve("security"))
                        : null);
    }

    /// The same with the caller's certificates and users.
    ///
    /// @param access null if the settings have no TLS
    public static Cluster form(
            Target target,
            ServerUnderTest server,
            ClusterSettings settings,
            @Nullable ClusterAccess access) {
        var cluster = new Cluster(target, server, settings, access);
        for (int index = 0; index < settings.nodes(); index++) {
            cluster.addNode(index % settings.primaries());
        }
        Parallel.forEach(cluster.nodes, ChaosNode::start);
        ClusterFormation.run(cluster, FORMING);
        return cluster;
    }

    /// {@return where it runs}
    public Target target() {
        return target;
    }

    /// {@return the server that its nodes run}
    public ServerUnderTest server() {
        return server;
    }

    /// Creates the next node and lists it in a shard, which may be new. The caller starts it and joins it to the cluster.
    public ChaosNode addNode(int shard) {
        ChaosNode node = target.createNode("n" + created.incrementAndGet(), server, settings);
        shards.put(node, shard);
        nodes.add(node);
        return node;
    }

    /// Kills a node and takes it off the list. The caller makes the others forget it.
    public void removeNode(ChaosNode node) {
        nodes.remove(node);
        node.kill();
    }

    /// {@return the shard that the node was created for}
    public int shardOf(ChaosNode node) {
        return Objects.requireNonNull(shards.get(node), node.name());
    }

    /// {@return the current members of a shard, the oldest first}
    public List<ChaosNode> members(int shard) {
        return nodes.stream().filter(node -> shardOf(node) == shard).toList();
    }

    /// {@return the answering node that claims the slot with the highest epoch}
    public Optional<ChaosNode> ownerOf(int slot) {
        return newest(ownLines(nodes()), line -> line.isPrimary() && line.owns(slot));
    }

    /// {@return the answering member that claims slots with the highest epoch; a primary without slots only if all members answer}
    public Optional<ChaosNode> primaryOf(int shard) {
        List<ChaosNode> members = members(shard);
        Map<ChaosNode, NodeLine> lines = ownLines(members);
        return newest(lines, NodeLine::leads)
                .or(() ->
                        newest(lines, line -> line.isPrimary() && lines.size() == members.size()));
    }

    private Map<ChaosNode, NodeLine> ownLines(List<ChaosNode> asked) {
        Map<ChaosNode, NodeLine> lines = new ConcurrentHashMap<>();
        Parallel.forEach(
                asked.stream().filter(ChaosNode::isRunning).toList(),
                node -> {
                    try (NodeProbe probe = probe(node)) {
                        probe.myself().ifPresent(line -> lines.put(node, line));
                    }
                });
        return lines;
    }

    private static Optional<ChaosNode> newest(
            Map<ChaosNode, NodeLine> lines, Predicate<NodeLine> wanted) {
        return lines.entrySet().stream()
                .filter(entry -> wanted.test(entry.getValue()))
                .max(Comparator.comparingLong(entry -> entry.getValue().configEpoch()))
                .map(Map.Entry::getKey);
    }

    /// {@return what it was started with}
    public ClusterSettings settings() {
        return settings;
    }

    /// {@return the current members, the oldest first}
    public List<ChaosNode> nodes() {
        return List.copyOf(nodes);
    }

    /// {@return the node with this name, also a removed one}
    public ChaosNode node(String name) {
        return shards.keySet().stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new HarnessException("no node " + name));
    }

    /// {@return the shard's members: first the node that led it when the run began, then the others}
    public List<ChaosNode> shard(int shard) {
        ChaosNode leader = leaders.get(shard);
        return members(shard).stream()
                .sorted(Comparator.comparing(node -> !node.equals(leader)))
                .toList();
    }

    /// {@return first slot of a shard}
    public int firstSlot(int shard) {
        return (int) ((long) HashSlot.COUNT * shard / settings.primaries());
    }

    /// {@return last slot of a shard}
    public int lastSlot(int shard) {
        return firstSlot(shard + 1) - 1;
    }

    /// {@return a hash tag of the shard, with braces, to start keys with}
    public String tag(int shard) {
        return "{" + HashSlot.tagWithin(firstSlot(shard), lastSlot(shard)) + "}";
    }

    /// {@return a probe of a node, owned by the caller}
    public NodeProbe probe(ChaosNode node) {
        return probe(node, NodeProbe.TIMEOUT);
    }

    /// {@return a probe that waits this long for each reply}
    public NodeProbe probe(ChaosNode node, Duration timeout) {
        return new NodeProbe(
                node,
                new RawRespClient(
                        node.address(),
                        target.clientAddress(NodeProbe.GROUP),
                        timeout,
                        security == null ? null : security.admin()));
    }

    /// {@return a client of a workload, owned by the caller} It binds to the address of `group`, and logs in if the cluster demands that.
    public RawRespClient client(InetSocketAddress address, String group, Duration timeout) {
        return new RawRespClient(
                address,
                target.clientAddress(group),
                timeout,
                security == null ? null : security.client());
    }

    /// {@return the options with which clusterctl and the control plane log in at the nodes}
    public List<String> toolOptions() {
        return security == null ? List.of() : security.toolOptions();
    }

    /// {@return the results of a blocking job for each current member, which all run at once}
    public <R> Map<ChaosNode, R> onEachNode(Function<ChaosNode, R> job) {
        Map<ChaosNode, R> results = new LinkedHashMap<>();
        Parallel.map(nodes(), node -> Map.entry(node, job.apply(node)))
                .forEach(result -> results.put(result.getKey(), result.getValue()));
        return results;
    }

    /// Waits until a restarted node answers.
    public void awaitServing(ChaosNode node) {
        try (NodeProbe probe = probe(node)) {
            ClusterFormation.awaitServing(probe, FORMING);
        }
    }

    /// Waits until every running node agrees that all slots are served, each by one reachable primary, and every running
    /// replica is in sync. In lossless mode those replicas are members of the in-sync sets, and no migration is unfinished.
    ///
    /// @return what is still wrong when time is up; empty when all is well
    public Optional<String> awaitConverged(Duration limit) {
        return ClusterFormation.awaitConverged(this, limit, settings.isLossless());
    }

    /// Waits for a condition, looking every 10 ms.
    ///
    /// @return whether it came true in time
    public static boolean await(Duration limit, BooleanSupplier condition) {
        return await(limit, Duration.ofMillis(10), condition);
    }

    /// {@return whether the condition came true in time} Waits for `interval` between two looks.
    public static boolean await(Duration limit, Duration interval, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadlineNs) {
                return false;
            }
            pass(interval);
        }
        return true;
    }

    /// Lets time pass. An interrupt ends the wait with a `HarnessException`.
    public static void pass(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while waiting", e);
        }
    }

    /// Prepares the cluster for another run: heals all links, thaws or starts every node, waits until
    /// all replicas are in sync, deletes all keys, and takes note of the nodes that lead the shards now.
    ///
    /// Throws `HarnessException` when the cluster does not settle within `limit`.
    public void renew(Duration limit) {
        target.network().clear();
        Parallel.forEach(
                nodes(),
                node -> {
                    if (node.isRunning()) {
                        node.resume();
                    } else {
                        node.start();
                        awaitServing(node);
                    }
                });
        requireConverged(limit);
        for (ChaosNode node : nodes) {
            flushIfPrimary(node, limit);
        }
        requireConverged(limit);
    }

    private void requireConverged(Duration limit) {
        awaitConverged(limit)
                .ifPresent(problem -> {
                    throw new HarnessException("the cluster cannot be used again: " + problem);
                });
    }

    private void flushIfPrimary(ChaosNode node, Duration limit) {
        try (NodeProbe probe = probe(node, limit)) {
            Optional<NodeLine> myself = probe.myself();
            if (myself.map(NodeLine::leads).orElse(false)) {
                leaders.put(shardOf(node), node);
            }
            if (myself.map(NodeLine::isPrimary).orElse(true)
                    && !Cluster.await(limit, () -> probe.invoke("FLUSHALL").isOk())) {
                throw new HarnessException(node.name() + " does not flush its keys");
            }
        }
    }

    /// Stops all nodes.
    @Override
    public void close() {
        Parallel.forEach(nodes(), ChaosNode::kill);
    }
}
