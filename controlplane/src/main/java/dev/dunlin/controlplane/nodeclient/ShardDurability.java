// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.topology.Durability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The durability of one shard, joined from what its nodes report.
///
/// @param nodes the primary and its replicas
/// @param atPrimary what the primary reports
/// @param newest the report with the newest record
/// @param inSync the members that answer and still have the data with which they joined the set
public record ShardDurability(
        ClusterNode primary,
        List<ClusterNode> nodes,
        DurabilityStatus atPrimary,
        DurabilityStatus newest,
        List<ClusterNode> inSync) {
    /// Copies the lists.
    public ShardDurability {
        nodes = List.copyOf(nodes);
        inSync = List.copyOf(inSync);
    }

    /// {@return all shards, in the order of their slots} A primary without slots that does not answer is left out.
    public static List<ShardDurability> all(ClusterSnapshot snapshot) {
        return snapshot.topology().primaries().stream()
                .filter(primary ->
                        !primary.slots().isEmpty() || snapshot.answerOf(primary).isPresent())
                .map(primary -> of(snapshot, primary))
                .toList();
    }

    /// {@return whether any shard is lossless or being switched}
    public static boolean anyHasRecord(ClusterSnapshot snapshot) {
        return all(snapshot).stream().anyMatch(shard -> shard.newest().hasRecord());
    }

    /// {@return the shard of `node`, which may be its primary or a replica}
    public static ShardDurability of(ClusterSnapshot snapshot, ClusterNode node) {
        ClusterNode primary =
                Optional.ofNullable(node.primary()).flatMap(snapshot.topology()::node).orElse(node);
        var nodes = new ArrayList<>(List.of(primary));
        nodes.addAll(snapshot.topology().replicasOf(primary.id()));
        DurabilityStatus atPrimary = DurabilityStatus.of(snapshot, primary);
        DurabilityStatus newest = atPrimary;
        // A primary that serves has written the newest record itself.
        if (atPrimary.mode() != DurabilityStatus.Mode.ASYNC && !atPrimary.holdsTerm()) {
            newest =
                    nodes.stream()
                            .map(each -> DurabilityStatus.of(snapshot, each))
                            .max(
                                    Comparator.comparingLong(DurabilityStatus::term)
                                            .thenComparingLong(DurabilityStatus::version)
                                            .thenComparing(DurabilityStatus::mode))
                            .orElse(atPrimary);
        }
        List<NodeId> members = newest.members();
        var inSync =
                nodes.stream()
                        .filter(each ->
                                members.contains(each.id())
                                        && DurabilityStatus.of(snapshot, each).inSync())
                        .toList();
        return new ShardDurability(primary, nodes, atPrimary, newest, inSync);
    }

    public boolean isLossless() {
        return newest.isLossless();
    }

    /// {@return whether no node of the shard has answered}
    public boolean isUnknown() {
        return newest.mode() == DurabilityStatus.Mode.UNKNOWN;
    }

    public boolean hasSlots() {
        return !primary.slots().isEmpty();
    }

    /// {@return whether it is lossless and accepts no writes}
    public boolean isStopped() {
        return isLossless()
                && !(atPrimary.isLossless() && atPrimary.state() == DurabilityStatus.State.OK);
    }

    /// {@return whether it has this durability already}
    public boolean has(Durability wanted) {
        return wanted.lossless()
                ? isLossless()
                        && (!wanted.hasChosenCopies() || newest.copiesMin() == wanted.copiesMin())
                : !newest.hasRecord();
    }

    /// {@return the nodes of a lossless shard that are not in sync}
    public List<ClusterNode> missing() {
        return isLossless()
                ? nodes.stream().filter(node -> !inSync.contains(node)).toList()
                : List.of();
    }

    /// {@return the same as [#waitsFor(Topology)], but it also knows why a primary does not answer}
    public String waitsFor(ClusterSnapshot snapshot) {
        boolean busy =
                snapshot.silence(primary.address()).flatMap(NodeException::killCommand).isPresent();
        return isStopped() && busy
                ? "the end of a script on " + primary.name()
                : waitsFor(snapshot.topology());
    }

    /// {@return what a stopped shard waits for; empty text when it is not stopped}
    public String waitsFor(Topology topology) {
        if (!isStopped()) {
            return "";
        }
        return switch (atPrimary.state()) {
            case WAITING_FOR_KEEPERS ->
                    "a majority of its keepers: " + names(topology, newest.keepers());
            case WAITING_FOR_COPIES ->
                    "more copies: its in-sync set has "
                            + workingCopies()
                            + " and min-copies is "
                            + newest.copiesMin();
            case WAITING_FOR_DISK -> "the disk of " + primary.name() + ", which is full or hangs";
            case OK, WAITING_FOR_MEMBER ->
                    inSync.isEmpty()
                            ? "a member of its in-sync set to return with its data: "
                                    + names(topology, newest.members())
                            : "the election of "
                                    + inSync.getFirst().name()
                                    + ", which needs a majority of the voters and of its keepers: "
                                    + names(topology, newest.keepers());
        };
    }

    /// {@return how many members acknowledge writes in a shard that waits for copies} A member that is down or late stays in the set then.
    public int workingCopies() {
        return Math.clamp(inSync.size(), 1, Math.max(1, newest.copiesMin() - 1));
    }

    private static String names(Topology topology, List<NodeId> ids) {
        return ids.stream()
                .map(id -> topology.node(id).map(ClusterNode::name).orElse(id.value()))
                .collect(Collectors.joining(", "));
    }
}
