// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.ClusterctlCommand.ADD_NODE;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.REMOVE_NODE;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.REPLACE_NODE;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.SCALE;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.nemesis.Clusterctl.Result;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/// Commands of clusterctl in which an empty node joins a shard, and one node leaves it.
///
/// Other faults may stop the commands at any step. The heal then takes the surplus node out by hand.
final class MemberFaults {
    private MemberFaults() {}

    static Fault replaceNode(FaultContext context) {
        return withEmptyNode(
                context,
                "replace-node",
                (operator, empty) ->
                        operator.attempt(
                                REPLACE_NODE,
                                Clusterctl.addressOf(
                                        oldMember(context, empty, context.random.nextBoolean())),
                                Clusterctl.addressOf(empty),
                                "--settle",
                                "0"));
    }

    static Fault removeNode(FaultContext context) {
        return withEmptyNode(
                context,
                "add-node, remove-node",
                (operator, empty) -> {
                    Result added = add(context, empty);
                    if (added.isDone()) {
                        // If the node has become the primary by then, its slots would migrate. The
                        // limit
                        // keeps that to a few, until the workflow is cancelled.
                        operator.attempt(
                                REMOVE_NODE,
                                Clusterctl.addressOf(oldMember(context, empty, false)),
                                "--slots-per-second",
                                "1");
                    }
                    return added;
                });
    }

    static Fault scale(FaultContext context) {
        String replicas = Integer.toString(context.cluster.settings().replicas());
        return withEmptyNode(
                context,
                "add-node, scale",
                (operator, empty) -> {
                    Result added = add(context, empty);
                    if (added.isDone()) {
                        operator.attempt(
                                SCALE,
                                "--replicas",
                                replicas,
                                "--settle",
                                "0",
                                "--slots-per-second",
                                "1");
                    }
                    return added;
                });
    }

    private static Result add(FaultContext context, ChaosNode empty) {
        return context.admin.operator.attempt(
                ADD_NODE,
                Clusterctl.addressOf(empty),
                "--primary",
                Clusterctl.addressOf(context.primary()));
    }

    /// {@return the primary or a replica; another node if only `empty` has that role}
    private static ChaosNode oldMember(
            FaultContext context, ChaosNode empty, boolean wantsPrimary) {
        ChaosNode primary = context.primary();
        List<ChaosNode> old = FaultContext.others(empty, context.cluster.members(context.shard));
        return old.stream()
                .filter(node -> node.equals(primary) == wantsPrimary)
                .findFirst()
                .orElse(old.getFirst());
    }

    private static Fault withEmptyNode(
            FaultContext context,
            String detail,
            BiFunction<Operator, ChaosNode, Result> procedure) {
        Admin admin = context.admin;
        Cluster cluster = context.cluster;
        context.reserve(Reservations.ALL_OPERATIONS);
        // The node that leaves may be a keeper, and a shard can replace only one lost keeper at a
        // time.
        context.reserve(Reservations.NODE_IDS);
        Map<ChaosNode, String> ids = new LinkedHashMap<>();
        context.reserveShard().forEach(node -> ids.put(node, admin.require(node).id()));
        context.holdFor(0);
        ChaosNode empty = cluster.addNode(context.shard);
        var done = new AtomicBoolean();
        Runnable inject =
                () -> {
                    ProcessFaults.start(cluster, List.of(empty));
                    ids.put(empty, admin.awaitId(empty));
                    admin.operator.awaitCalm();
                    done.set(procedure.apply(admin.operator, empty).isDone());
                };
        return new Fault(
                "clusterctl",
                String.join(",", Fault.names(cluster.members(context.shard))),
                detail,
                inject,
                () -> {
                    removeSurplus(admin, context.shard, ids);
                    admin.awaitInSync(context.shard);
                    return done.get();
                });
    }

    /// Kills the node that the fewest others know: it has left, is leaving, or has not joined. Among equals that is the newest.
    private static void removeSurplus(Admin admin, int shard, Map<ChaosNode, String> ids) {
        admin.await("shard " + shard + " has no primary", () -> admin.primaryOf(shard).isPresent());
        Map<ChaosNode, List<NodeLine>> views = admin.cluster.onEachNode(admin::view);
        Map.Entry<ChaosNode, String> surplus =
                List.copyOf(ids.entrySet()).reversed().stream()
                        .filter(member ->
                                admin.myself(member.getKey()).filter(NodeLine::leads).isEmpty())
                        .min(
                                Comparator.comparingLong(member ->
                                        knownBy(views, member.getKey(), member.getValue())))
                        .orElseThrow(() ->
                                new NotHealedException(
                                        "every node of shard " + shard + " has slots"));
        admin.cluster.removeNode(surplus.getKey());
        admin.forget(surplus.getValue());
    }

    private static long knownBy(Map<ChaosNode, List<NodeLine>> views, ChaosNode node, String id) {
        return views.entrySet().stream()
                .filter(view ->
                        !view.getKey().equals(node)
                                && view.getValue().stream().anyMatch(line -> line.id().equals(id)))
                .count();
    }
}
