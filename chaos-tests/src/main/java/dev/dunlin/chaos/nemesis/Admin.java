// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.DurabilityStatus;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Queries and changes a cluster as its operator would, while any node may be down, paused or cut off. Thread: any.
final class Admin {
    /// The time that a replica gets to reach the offset that its primary has just reported.
    private static final long LAG_MS = 30;

    final Cluster cluster;
    final Operator operator;

    /// When heals give up.
    final Deadline deadline;

    private final Set<String> forgotten = ConcurrentHashMap.newKeySet();

    Admin(Cluster cluster, Operator operator, Deadline deadline) {
        this.cluster = cluster;
        this.operator = operator;
        this.deadline = deadline;
    }

    Outcome invoke(ChaosNode node, String... command) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.invoke(command);
        }
    }

    /// {@return the error if a command was certainly not executed}
    static Optional<String> refusal(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Fail(String reason) -> Optional.of(reason);
            case Outcome.Info(String reason) ->
                    Optional.of(reason).filter(text -> text.startsWith("ERR"));
            case Outcome.Ok _ -> Optional.empty();
        };
    }

    /// {@return the items of an array reply; none if the command failed}
    List<Reply> list(ChaosNode node, String... command) {
        return invoke(node, command) instanceof Outcome.Ok(Reply.Array(List<Reply> items))
                ? items
                : List.of();
    }

    /// {@return the cluster as a node sees it; empty if it does not answer}
    List<NodeLine> view(ChaosNode node) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.nodes();
        }
    }

    Optional<NodeLine> myself(ChaosNode node) {
        return view(node).stream().filter(NodeLine::isMyself).findFirst();
    }

    /// {@return a node's own line; the fault is not injected if the node does not answer}
    NodeLine require(ChaosNode node) {
        return myself(node)
                .orElseThrow(() -> new NotInjectedException(node.name() + " does not answer"));
    }

    /// {@return the shard's primary, if it answers and has slots}
    Optional<ChaosNode> primaryOf(int shard) {
        return cluster.primaryOf(shard)
                .filter(node -> myself(node).filter(NodeLine::leads).isPresent());
    }

    boolean knows(ChaosNode node, String id) {
        return view(node).stream().anyMatch(line -> line.id().equals(id));
    }

    void meet(ChaosNode node, ChaosNode other) {
        invoke(
                node,
                "CLUSTER",
                "MEET",
                other.address().getHostString(),
                Integer.toString(other.address().getPort()));
    }

    /// Retries a step of a heal until the deadline.
    void await(String problem, BooleanSupplier step) {
        if (!deadline.retry(step)) {
            throw new NotHealedException(problem);
        }
    }

    /// {@return a node's id, as soon as the node answers}
    String awaitId(ChaosNode node) {
        List<NodeLine> answers = new ArrayList<>();
        await(node.name() + " does not answer", () -> myself(node).map(answers::add).isPresent());
        return answers.getFirst().id();
    }

    /// {@return whether another node has this node's data, and could take over from it}
    boolean hasSecondCopy(ChaosNode node) {
        String id = myself(node).map(NodeLine::id).orElse("");
        return copiesOf(node, cluster.shardOf(node)).stream()
                .anyMatch(other -> hasHeardFrom(other, id) && isMember(other, node));
    }

    /// {@return whether the files of a node that was just killed may be deleted}
    ///
    /// In lossless mode another fault may have made it the only member since [#hasSecondCopy] was asked.
    boolean isDispensable(ChaosNode node) {
        return !isLossless()
                || FaultContext.others(node, cluster.members(cluster.shardOf(node))).stream()
                        .anyMatch(other -> durability(other).isInSync());
    }

    boolean isLossless() {
        return cluster.settings().isLossless();
    }

    /// One step of giving a new primary the mode of the cluster. {@return whether it has that mode}
    boolean adoptMode(ChaosNode node) {
        if (!isLossless() || durability(node).isLossless()) {
            return true;
        }
        invoke(node, "CLUSTER", "DURABILITY", "LOSSLESS");
        return false;
    }

    /// One step of releasing a primary without slots. {@return whether no other shard needs it, and no migration is unfinished}
    boolean release(ChaosNode leaving, String id) {
        if (!isLossless()) {
            return true;
        }
        List<ChaosNode> others = FaultContext.others(leaving, cluster.nodes());
        others.forEach(other -> releaseOn(other, id));
        return Stream.concat(others.stream(), Stream.of(leaving))
                .allMatch(node -> {
                    DurabilityStatus status = durability(node);
                    return !status.fields().isEmpty()
                            && !status.isMigrating()
                            && (node.equals(leaving) || !status.needs(id));
                });
    }

    /// Replicas get the command too, because they may be promoted.
    private void releaseOn(ChaosNode node, String id) {
        if (isLossless()) {
            invoke(node, "CLUSTER", "DURABILITY", "RELEASE", id);
        }
    }

    /// {@return whether a node is in the in-sync set, in its own view and in that of a peer; always true in other modes}
    private boolean isMember(ChaosNode node, ChaosNode peer) {
        return !isLossless()
                || (durability(node).isInSync()
                        && durability(peer).hasMember(myself(node).map(NodeLine::id).orElse("")));
    }

    DurabilityStatus durability(ChaosNode node) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.durability();
        }
    }

    /// A restarted replica learns from its primary's heartbeats that it has caught up. After a node timeout without one, it would suspect the primary.
    private boolean hasHeardFrom(ChaosNode node, String id) {
        try (NodeProbe probe = cluster.probe(node)) {
            long uptimeMs =
                    1000
                            * probe.field("uptime_in_seconds", "INFO", "server")
                                    .map(Long::parseLong)
                                    .orElse(0L);
            return uptimeMs > cluster.settings().nodeTimeoutMs() + 1000
                    && probe.nodes().stream()
                            .anyMatch(line -> line.id().equals(id) && line.isHealthy());
        }
    }

    void awaitInSync(int shard) {
        await(
                "the replicas of shard " + shard + " are not in sync with a primary",
                () ->
                        primaryOf(shard)
                                .filter(primary ->
                                        copiesOf(primary, shard).size()
                                                == cluster.members(shard).size() - 1)
                                .filter(primary ->
                                        cluster.members(shard).stream()
                                                .allMatch(node -> isMember(node, primary)))
                                .isPresent());
    }

    /// Makes an empty node a replica of the shard's primary, which may change meanwhile.
    ///
    /// Another fault may promote the node before it was seen as a replica. It has joined then too.
    void join(ChaosNode node, int shard) {
        await(
                node.name() + " does not become a replica in shard " + shard,
                () ->
                        primaryOf(shard)
                                .filter(primary -> primary.equals(node) || follow(node, primary))
                                .isPresent());
    }

    /// Makes every node forget an id, and waits for the nodes that do not answer.
    void forget(String id) {
        List<ChaosNode> remaining = new ArrayList<>(cluster.nodes());
        forgotten.add(id);
        deadline.retry(() -> {
            remaining.removeIf(node -> !cluster.nodes().contains(node) || forgetOn(node, id));
            return remaining.isEmpty();
        });
        if (!remaining.isEmpty()) {
            throw new NotHealedException(Fault.names(remaining) + " did not forget the node " + id);
        }
    }

    /// Repeats every FORGET once. An old nodes.conf or late gossip can bring an id back.
    void forgetAgain() {
        for (ChaosNode node : forgotten.isEmpty() ? List.<ChaosNode>of() : cluster.nodes()) {
            view(node).stream()
                    .map(NodeLine::id)
                    .filter(forgotten::contains)
                    .forEach(id -> forgetOn(node, id));
        }
    }

    /// {@return whether the node does not know the id any more}
    ///
    /// A node that still sees slots there keeps the id, because those slots would have no owner.
    boolean forgetOn(ChaosNode node, String id) {
        releaseOn(node, id);
        List<NodeLine> view = view(node);
        return view.stream()
                .filter(line -> line.id().equals(id))
                .findFirst()
                .map(line -> line.slots() == 0 && invoke(node, "CLUSTER", "FORGET", id).isOk())
                .orElse(!view.isEmpty());
    }

    private boolean follow(ChaosNode node, ChaosNode primary) {
        String id = myself(primary).map(NodeLine::id).orElse("");
        if (!knows(node, id)) {
            meet(node, primary);
            return false;
        }
        if (myself(node).filter(line -> line.primaryId().equals(id)).isEmpty()) {
            invoke(node, "CLUSTER", "REPLICATE", id);
        }
        return replication(node).filter(ReplicationState::linked).isPresent();
    }

    private List<ChaosNode> copiesOf(ChaosNode node, int shard) {
        Optional<ReplicationState> own = replication(node);
        Deadline.sleep(LAG_MS);
        return FaultContext.others(node, cluster.members(shard)).stream()
                .filter(other ->
                        own.isPresent()
                                && replication(other)
                                        .filter(state -> state.covers(own.get()))
                                        .isPresent())
                .toList();
    }

    private Optional<ReplicationState> replication(ChaosNode node) {
        return invoke(node, "INFO", "replication") instanceof Outcome.Ok(Reply reply)
                ? Optional.of(ReplicationState.parse(reply.asText()))
                : Optional.empty();
    }
}
