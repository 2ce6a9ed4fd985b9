// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.state.ClusterTable;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Chooses the keepers of our shard, and replaces them one at a time.
///
/// Keepers in different zones and on different machines come first, then the other primaries with slots, then this one. A shard needs
/// a majority of those primaries anyway, so in a cluster of three shards such keepers fail only when the cluster does. In a larger cluster,
/// the failure of this primary costs its shard no keeper.
///
/// A change takes two records. The first names the old and the new keepers, and needs a majority of both.
final class KeeperChoice {
    /// How many node timeouts a failed keeper has to come back.
    private static final int FAILED_TIMEOUTS = 2;

    private static final int USABLE_WEIGHT = 100;
    private static final int PLACE_WEIGHT = 10;

    private final Core core;
    private final Terms terms;
    private final Departures departures;
    private long dueMs;

    KeeperChoice(Core core, Terms terms, Departures departures) {
        this.core = core;
        this.terms = terms;
        this.departures = departures;
    }

    /// {@return the best keepers for a shard that has none; fewer than [ShardRecord#KEEPERS] if too few nodes are fit}
    List<NodeId> choose() {
        List<NodeId> chosen = List.of();
        for (int i = 0; i < ShardRecord.KEEPERS; i++) {
            chosen = bestWithOneMore(chosen, chosen);
        }
        return chosen;
    }

    /// {@return whether a majority of each list of keepers seems to be up}
    static boolean areReachable(ShardRecord record, ClusterTable table) {
        return isReachable(record.keepers(), table)
                && (record.nextKeepers().isEmpty() || isReachable(record.nextKeepers(), table));
    }

    private static boolean isReachable(List<NodeId> nodes, ClusterTable table) {
        long reachable =
                nodes.stream()
                        .map(table::find)
                        .filter(node ->
                                node != null
                                        && (node.isMyself()
                                                || !node.has(NodeFlags.PFAIL | NodeFlags.FAIL)))
                        .count();
        return reachable > nodes.size() / 2;
    }

    /// Does what is due. Called at the end of every step of the engine.
    void step() {
        ShardRecord record = terms.changeable();
        if (record == null || !record.lossless()) {
            return;
        }
        if (!record.nextKeepers().isEmpty()) {
            terms.propose(record.withKeepers(record.nextKeepers(), List.of()));
            dueMs = 0;
        } else if (core.nowMs >= dueMs) {
            dueMs = core.nowMs + core.config.heartbeatIntervalMs();
            List<NodeId> better = improved(record.keepers());
            if (!better.equals(record.keepers())) {
                core.info("changing keepers from=" + record.keepers() + " to=" + better);
                terms.propose(record.withKeepers(record.keepers(), better));
            }
        }
    }

    private List<NodeId> improved(List<NodeId> keepers) {
        List<NodeId> best =
                keepers.size() < ShardRecord.KEEPERS ? bestWithOneMore(keepers, keepers) : keepers;
        for (NodeId leaving : keepers) {
            best =
                    bestWithOneMore(
                            keepers.stream().filter(id -> !id.equals(leaving)).toList(), best);
        }
        // A lost keeper goes also when no other node can replace it.
        return best.equals(keepers)
                ? keepers.stream().filter(id -> !core.lost.contains(id)).toList()
                : best;
    }

    /// {@return `staying` with one more node, if that is better than `best`; or else `best`} The search begins at this node, so
    /// that shards choose different nodes.
    private List<NodeId> bestWithOneMore(List<NodeId> staying, List<NodeId> best) {
        List<Node> nodes = core.table.nodes();
        int first = nodes.indexOf(core.myself());
        int bestScore = score(best);
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get((first + i) % nodes.size());
            if (isFit(node) && !staying.contains(node.id())) {
                var keepers = new ArrayList<>(staying);
                keepers.add(node.id());
                int score = score(keepers);
                if (score > bestScore) {
                    best = keepers;
                    bestScore = score;
                }
            }
        }
        return best;
    }

    private boolean isFit(Node node) {
        return !departures.contains(node.id())
                && (node.isMyself()
                        || (node.header.isKeeperCapable
                                && node.linked()
                                && !node.has(
                                        NodeFlags.PFAIL | NodeFlags.FAIL | NodeFlags.HANDSHAKE)));
    }

    private int score(List<NodeId> keepers) {
        int score = 0;
        var zones = new HashSet<Integer>();
        var machines = new HashSet<Location>();
        for (NodeId id : keepers) {
            Node node = core.table.find(id);
            boolean lost =
                    node == null
                            || (node.isFailed()
                                    && core.nowMs - node.failure.failedAtMs
                                            > FAILED_TIMEOUTS * core.config.nodeTimeoutMs());
            if (node != null && !lost && !departures.contains(id)) {
                int zone = node.details.location.zone();
                score +=
                        USABLE_WEIGHT
                                + (zone != 0 && zones.add(zone) ? PLACE_WEIGHT : 0)
                                + (machines.add(machineOf(node)) ? PLACE_WEIGHT : 0)
                                + roleWeight(node);
            }
        }
        return score;
    }

    private static int roleWeight(Node node) {
        if (!node.leadsSlots()) {
            return 0;
        }
        return node.isMyself() ? 1 : 2;
    }

    /// A node that does not name its machine is taken to share it with the nodes of the same zone and IP address.
    private static Location machineOf(Node node) {
        Location named = node.details.location;
        return named.machine() != 0
                ? named
                : new Location(named.zone(), node.address.ip().hashCode());
    }
}
