// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.Slot;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A node, or a cluster with replicas, that runs in this JVM and listens on free ports of the loopback address.
///
/// ```java
/// try (Dunlin dunlin = Dunlin.node().start(); var jedis = new Jedis(dunlin.uri())) {
///     jedis.setex("code", 60, "4711");
///     dunlin.advanceTime(Duration.ofSeconds(61));
///     assertNull(jedis.get("code"));
/// }
/// ```
///
/// Methods that wait give up after a minute with an [IllegalStateException] that says what is missing.
///
/// Thread: any.
public final class Dunlin implements AutoCloseable {
    private final boolean clustered;
    private final List<DunlinNode> nodes;
    private final TestClock clock;
    private final Workspace workspace;

    Dunlin(boolean clustered, List<DunlinNode> nodes, TestClock clock, Workspace workspace) {
        this.clustered = clustered;
        this.nodes = List.copyOf(nodes);
        this.clock = clock;
        this.workspace = workspace;
    }

    /// {@return a builder for one node without a cluster}
    public static DunlinBuilder node() {
        return new DunlinBuilder(new Layout(false, 1, 0));
    }

    /// {@return a builder for a cluster of up to 64 nodes} A stopped primary is replaced only if there are at least three shards.
    ///
    /// @param replicas of each shard
    public static DunlinBuilder cluster(int shards, int replicas) {
        return new DunlinBuilder(new Layout(true, shards, replicas));
    }

    /// {@return the address on which all nodes listen}
    public String host() {
        return ReservedPort.HOST;
    }

    /// {@return the port of the first node}
    public int port() {
        return nodes.getFirst().port();
    }

    /// {@return the [DunlinNode#uri] of the first node, from which a cluster client finds the others}
    public URI uri() {
        return nodes.getFirst().uri();
    }

    /// {@return all nodes, running or stopped; those that began as primaries come first}
    public List<DunlinNode> nodes() {
        return nodes;
    }

    /// Points Spring Boot at these nodes: call `springProperties(registry::add)` in a `@DynamicPropertySource` method.
    public void springProperties(BiConsumer<String, Supplier<Object>> registry) {
        if (clustered) {
            String all = nodes.stream().map(DunlinNode::address).collect(Collectors.joining(","));
            registry.accept("spring.data.redis.cluster.nodes", () -> all);
        } else {
            // If the application's own properties have a URL, Spring prefers it to host and port.
            registry.accept("spring.data.redis.url", () -> uri().toString());
        }
        registry.accept("spring.data.redis.host", this::host);
        registry.accept("spring.data.redis.port", this::port);
        registry.accept("spring.data.redis.password", nodes.getFirst()::password);
    }

    /// Turns the date and time of all nodes forward, so that keys and hash fields expire. Timeouts, such as that of BLPOP, keep real time.
    ///
    /// @throws IllegalArgumentException when `duration` is negative, or leads beyond the year 4000
    public void advanceTime(Duration duration) {
        clock.advance(duration);
    }

    /// {@return the nodes' clock in UTC, for code under test that must agree with them}
    public Clock clock() {
        return clock.withZone(ZoneOffset.UTC);
    }

    /// Deletes all keys of the running primaries, and waits until their replicas have done so too.
    public void flushAll() {
        awaitReady();
        running().filter(DunlinNode::isPrimary).forEach(node -> node.run("FLUSHALL"));
        awaitReady();
    }

    /// {@return the running primary that serves `key`} Waits if its shard has none at the moment.
    public DunlinNode primaryOf(String key) {
        awaitReady();
        int slot = Slot.ofKey(key.getBytes(UTF_8));
        return running()
                .filter(node -> node.status().owns(slot))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no running node has slot " + slot));
    }

    /// Has a replica take over the shard of `key` with CLUSTER FAILOVER, which loses no write, and waits until all nodes know.
    ///
    /// @return the new primary
    /// @throws IllegalStateException when the shard has no running replica
    public DunlinNode failOver(String key) {
        DunlinNode primary = primaryOf(key);
        DunlinNode replica =
                running()
                        .filter(node -> node.status().primaryPort() == primary.port())
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalStateException(
                                        primary
                                                + " has no running replica; try Dunlin.cluster(3, 1)"));
        replica.run("CLUSTER FAILOVER");
        Waits.whileMissing(() ->
                replica.isPrimary()
                        ? Optional.empty()
                        : Optional.of(replica + " has not taken over"));
        awaitReady();
        return replica;
    }

    /// Waits until every slot has a running primary, all running nodes agree on that, and replicas have all that was written before this call.
    public void awaitReady() {
        var agreement = new Agreement(statuses());
        if (clustered) {
            Waits.whileMissing(() -> {
                List<NodeStatus> now = statuses();
                if (Agreement.hasUnlistedReplica(now)) {
                    running().forEach(DunlinNode::advertiseReplicas);
                }
                return agreement.missing(now);
            });
        }
    }

    private List<NodeStatus> statuses() {
        List<NodeStatus> all = running().map(DunlinNode::status).toList();
        if (all.isEmpty()) {
            throw new IllegalStateException("no node is running; see DunlinNode.start");
        }
        return all;
    }

    private Stream<DunlinNode> running() {
        return nodes.stream().filter(DunlinNode::isRunning);
    }

    /// Stops all nodes for good, deletes their files and frees their ports.
    @Override
    public void close() {
        // Replicas first, so that they do not log the loss of their primaries.
        nodes.reversed().forEach(DunlinNode::close);
        workspace.close();
    }
}
