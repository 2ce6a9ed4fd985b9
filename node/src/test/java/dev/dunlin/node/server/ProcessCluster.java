// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Three shards of two processes each, formed by an unmodified redis-cli.
public final class ProcessCluster implements AutoCloseable {
    private static final long FORM_MS = 90_000;

    /// A shard with its current primary and its replica.
    public record Shard(ServerProcess primary, ServerProcess replica) {}

    private final List<ServerProcess> nodes = new ArrayList<>();

    /// Starts six Dunlins, and forms them with one `--cluster create`.
    public void formOfDunlins(Path directory, int nodeTimeoutMs, Object... options)
            throws Exception {
        start(Collections.nCopies(6, Kind.DUNLIN), directory, nodeTimeoutMs, options);
        redisCli("--cluster", "create", addresses(6), "--cluster-replicas", 1, "--cluster-yes");
        finish();
    }

    /// Two shards get a Dunlin as primary and a redis-server as replica, the third the other way round.
    public void formMixed(Path directory, int nodeTimeoutMs) throws Exception {
        start(
                List.of(Kind.DUNLIN, Kind.DUNLIN, Kind.REDIS, Kind.REDIS, Kind.REDIS, Kind.DUNLIN),
                directory,
                nodeTimeoutMs);
        redisCli("--cluster", "create", addresses(3), "--cluster-yes");
        for (int i = 0; i < 3; i++) {
            // redis-cli must get the same answer from each node.
            List<ServerProcess> joined = nodes.subList(0, i + 3);
            Await.until(
                    "known everywhere",
                    FORM_MS,
                    () ->
                            joined.stream()
                                    .map(node -> node.ask("CLUSTER", "NODES"))
                                    .allMatch(text ->
                                            !text.contains("handshake")
                                                    && text.lines().count() == joined.size()));
            ServerProcess primary = nodes.get(i);
            redisCli(
                    "--cluster",
                    "add-node",
                    nodes.get(i + 3).address(),
                    primary.address(),
                    "--cluster-slave",
                    "--cluster-master-id",
                    primary.id());
        }
        finish();
    }

    private void start(List<Kind> kinds, Path directory, int nodeTimeoutMs, Object... options)
            throws IOException {
        for (Kind kind : kinds) {
            nodes.add(new ServerProcess(kind, directory, nodeTimeoutMs, options));
        }
        nodes.forEach(node -> node.answering().speedUpGossip());
    }

    private List<String> addresses(int count) {
        return nodes.stream().limit(count).map(ServerProcess::address).toList();
    }

    private void finish() {
        awaitWhole();
        nodes.forEach(ServerProcess::restoreNodeTimeout);
    }

    public List<ServerProcess> nodes() {
        return nodes;
    }

    public List<ServerProcess> primaries() {
        return nodes.stream().filter(ServerProcess::isPrimary).toList();
    }

    public ServerProcess replicaOf(ServerProcess primary) {
        String port = Integer.toString(primary.port());
        return nodes.stream()
                .filter(node -> node.info("master_port").equals(port))
                .findFirst()
                .orElseThrow();
    }

    /// {@return the three shards with their current roles}
    public List<Shard> shards() {
        return primaries().stream().map(primary -> new Shard(primary, replicaOf(primary))).toList();
    }

    /// {@return a shard whose primary runs the given server; if there is none, a shard changes its roles first}
    public Shard shardUnder(Kind kind) {
        ServerProcess primary =
                primaries().stream()
                        .filter(node -> node.kind() == kind)
                        .findFirst()
                        .orElseGet(() -> handOver(primaries().getFirst()));
        return new Shard(primary, replicaOf(primary));
    }

    /// A planned change of roles: the old primary stays up and redirects clients with MOVED. {@return the new primary}
    public ServerProcess handOver(ServerProcess primary) {
        ServerProcess replica = replicaOf(primary);
        Await.until("failover is accepted", () -> replica.ask("CLUSTER", "FAILOVER").equals("+OK"));
        Await.until("roles changed", () -> replica.isPrimary() && !primary.isPrimary());
        awaitWhole();
        return replica;
    }

    /// kill -9, and waits until all others agree that the replica has the slots.
    public void killAndAwaitTakeover(ServerProcess primary) {
        ServerProcess replica = replicaOf(primary);
        primary.kill();
        Await.until("takeover", replica::isPrimary);
        List<ServerProcess> alive = nodes.stream().filter(node -> node != primary).toList();
        Await.until("the others agree", () -> agreedLayout(alive).isPresent());
    }

    /// Waits until every shard has a primary and a replica that follows it, and all nodes agree.
    public void awaitWhole() {
        Await.until("the cluster is whole", FORM_MS, this::isWhole);
    }

    private boolean isWhole() {
        List<String> followed =
                nodes.stream()
                        .filter(node -> node.info("master_link_status").equals("up"))
                        .map(node -> node.info("master_port"))
                        .toList();
        List<String> primaries =
                primaries().stream().map(node -> Integer.toString(node.port())).toList();
        return primaries.size() == 3
                && followed.containsAll(primaries)
                && nodes.stream()
                        .allMatch(node ->
                                node.ask("CLUSTER", "INFO").contains("cluster_known_nodes:6"))
                && agreedLayout(nodes)
                        .filter(text -> !text.contains("fail") && !text.contains("handshake"))
                        .isPresent();
    }

    /// {@return the layout, if these nodes agree on it and all slots are served}
    private static Optional<String> agreedLayout(List<ServerProcess> nodes) {
        List<String> layouts =
                nodes.stream()
                        .map(node -> ClusterText.layout(node.ask("CLUSTER", "NODES")))
                        .distinct()
                        .toList();
        boolean served =
                nodes.stream()
                        .allMatch(node -> node.ask("CLUSTER", "INFO").contains("cluster_state:ok"));
        return served && layouts.size() == 1 ? Optional.of(layouts.getFirst()) : Optional.empty();
    }

    /// Runs `redis-cli --cluster check` through a node of each kind. It must not find any problem.
    public void check() throws IOException {
        for (ServerProcess node : List.of(nodes.get(0), nodes.get(3))) {
            assertThat(redisCli("--cluster", "check", node.address()))
                    .contains(
                            "[OK] All nodes agree about slots configuration.",
                            "[OK] All 16384 slots covered.")
                    .doesNotContain("[WARNING]", "[ERR]");
        }
    }

    public static String redisCli(Object... words) throws IOException {
        return Programs.run("redis-cli", words);
    }

    @Override
    public void close() {
        nodes.forEach(ServerProcess::close);
    }
}
