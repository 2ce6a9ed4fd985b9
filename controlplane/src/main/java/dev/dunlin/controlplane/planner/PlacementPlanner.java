// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.planner;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.topology.Place;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Decides the role of each node, so that no shard loses all its copies with one host or zone, if there are enough of them.
public final class PlacementPlanner {
    /// Redis needs three primaries for a majority that survives one failure.
    public static final int PRIMARIES_MIN = 3;

    private PlacementPlanner() {}

    /// One shard of a planned cluster.
    ///
    /// @param slots its part of all slots
    public record Shard(HostPort primary, List<HostPort> replicas, SlotRange slots) {
        /// Copies the list.
        public Shard {
            replicas = List.copyOf(replicas);
        }
    }

    /// The roles of all nodes.
    ///
    /// @param warnings what could not be achieved, as text
    public record Placement(List<Shard> shards, List<String> warnings) {
        /// Copies the lists.
        public Placement {
            shards = List.copyOf(shards);
            warnings = List.copyOf(warnings);
        }
    }

    /// {@return whether a new cluster may have this many shards} With one shard, its replicas vote too.
    public static boolean isValidShardCount(int shards) {
        return shards == 1 || shards >= PRIMARIES_MIN;
    }

    /// {@return the roles of these nodes, `replicas` of them per primary}
    ///
    /// Nodes are taken in the given order, from each zone and host in turn. Nodes that are left over after
    /// whole shards become extra replicas. Throws `IllegalArgumentException` when this gives no
    /// primary or two, or a node is named twice.
    public static Placement place(
            List<HostPort> nodes, int replicas, Function<HostPort, Place> places) {
        if (new HashSet<>(nodes).size() < nodes.size()) {
            throw new IllegalArgumentException("a node is named twice");
        }
        if (replicas < 0) {
            throw new IllegalArgumentException("replicas must be 0 or more");
        }
        int count = nodes.size() / (replicas + 1);
        if (!isValidShardCount(count)) {
            throw new IllegalArgumentException(
                    nodes.size()
                            + " nodes with "
                            + replicas
                            + " replicas each make "
                            + count
                            + " primaries; a cluster needs one, or at least "
                            + PRIMARIES_MIN);
        }
        List<List<HostPort>> filled =
                new ShardLayout(Collections.nCopies(count, List.of()), places)
                        .fill(
                                IntStream.range(0, count)
                                        .mapToObj(i -> Math.ceilDiv(nodes.size() - i, count))
                                        .toList(),
                                nodes);
        List<Shard> shards = given(filled).shards();
        return new Placement(shards, warnings(shards, nodes, places));
    }

    /// {@return the roles of nodes whose shards are given: the first of each is its primary}
    public static Placement given(List<List<HostPort>> shards) {
        var placed = new ArrayList<Shard>();
        for (List<HostPort> nodes : shards) {
            placed.add(
                    new Shard(
                            nodes.getFirst(),
                            nodes.subList(1, nodes.size()),
                            share(placed.size(), shards.size())));
        }
        return new Placement(placed, List.of());
    }

    /// {@return the primary that a new or orphaned replica at `place` should follow}
    ///
    /// The one with the fewest replicas; among equals the one whose nodes are farthest from this place, then the
    /// one with the smallest first slot. Empty when there is no usable primary with slots.
    /// `excluded` is never chosen.
    public static Optional<ClusterNode> primaryForReplica(
            Topology topology,
            Place place,
            Function<ClusterNode, Place> places,
            Optional<NodeId> excluded) {
        return topology.primaries().stream()
                .filter(ClusterNode::isUsablePrimary)
                .filter(node -> !node.slots().isEmpty())
                .filter(node -> excluded.isEmpty() || !node.id().equals(excluded.get()))
                .min(
                        Comparator.comparingInt(
                                        (ClusterNode node) -> topology.replicasOf(node.id()).size())
                                .thenComparingInt(node ->
                                        topology.shardOf(node).stream()
                                                .map(places)
                                                .mapToInt(place::closeness)
                                                .sum()));
    }

    /// {@return the part of all slots with this index, out of `count` parts that differ by one slot
    /// at most}
    private static SlotRange share(int index, int count) {
        int first = (int) ((long) Slot.COUNT * index / count);
        int end = (int) ((long) Slot.COUNT * (index + 1) / count);
        return new SlotRange(first, end - 1);
    }

    private static List<String> warnings(
            List<Shard> shards, List<HostPort> nodes, Function<HostPort, Place> places) {
        long hosts = nodes.stream().map(places).map(Place::host).distinct().count();
        long zones = nodes.stream().map(places).map(Place::zone).distinct().count();
        var warnings = new ArrayList<String>();
        for (Shard shard : shards) {
            Place primary = places.apply(shard.primary());
            List<Place> replicas = shard.replicas().stream().map(places).toList();
            if (hosts > 1
                    && replicas.stream()
                            .anyMatch(replica -> replica.host().equals(primary.host()))) {
                warnings.add(
                        "primary " + shard.primary() + " and one of its replicas share a host");
            } else if (zones > 1
                    && !replicas.isEmpty()
                    && replicas.stream().allMatch(primary::sharesZone)) {
                warnings.add("primary " + shard.primary() + " and all its replicas share a zone");
            }
        }
        return warnings;
    }
}
