// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.liveness.DiskReports;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.ArrayList;
import java.util.List;

/// Chooses the keepers of our shard, and replaces them one at a time for as long as that raises their [KeeperRating].
///
/// A change takes two records. The first names the old and the new keepers, and needs a majority of both.
final class KeeperChoice {
    /// How many node timeouts a failed keeper has to come back.
    private static final int FAILED_TIMEOUTS = 2;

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
        var rating = new KeeperRating(core);
        List<NodeId> chosen = List.of();
        for (int i = 0; i < ShardRecord.KEEPERS; i++) {
            chosen = bestWithOneMore(rating, chosen, chosen);
        }
        return chosen;
    }

    /// {@return whether a majority of each list of keepers seems to be up}
    static boolean areReachable(ShardRecord record, Core core) {
        return isReachable(record.keepers(), core)
                && (record.nextKeepers().isEmpty() || isReachable(record.nextKeepers(), core));
    }

    static boolean isReachable(List<NodeId> nodes, Core core) {
        long reachable =
                nodes.stream()
                        .map(core.table::find)
                        .filter(node -> node != null && works(core, node))
                        .count();
        return reachable > nodes.size() / 2;
    }

    /// {@return whether `node` seems to be up, with a disk that works}
    static boolean works(Core core, Node node) {
        return (node.isMyself() || !node.has(NodeFlags.PFAIL | NodeFlags.FAIL))
                && DiskReports.canSave(core, node);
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
        } else if (core.diskIsStuck) {
            // When shared storage comes back, the keepers need a moment to say so.
            dueMs = core.nowMs + core.config.lagMs();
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
        var rating = new KeeperRating(core);
        List<NodeId> best =
                keepers.size() < ShardRecord.KEEPERS
                        ? bestWithOneMore(rating, keepers, keepers)
                        : keepers;
        for (NodeId leaving : keepers) {
            best =
                    bestWithOneMore(
                            rating,
                            keepers.stream().filter(id -> !id.equals(leaving)).toList(),
                            best);
        }
        // A lost keeper goes also when no other node can replace it.
        return best.equals(keepers)
                ? keepers.stream().filter(id -> !core.lost.contains(id)).toList()
                : best;
    }

    /// {@return `staying` with one more node, if that is better than `best`; or else `best`} The search begins at this node, so
    /// that shards choose different nodes.
    private List<NodeId> bestWithOneMore(
            KeeperRating rating, List<NodeId> staying, List<NodeId> best) {
        List<Node> nodes = core.table.nodes();
        int first = nodes.indexOf(core.myself());
        int bestScore = rating.of(usable(best));
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get((first + i) % nodes.size());
            if (isFit(node) && !staying.contains(node.id())) {
                var keepers = new ArrayList<>(staying);
                keepers.add(node.id());
                int score = rating.of(usable(keepers));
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
                && works(core, node)
                && (node.isMyself()
                        || (node.header.isKeeperCapable && node.linked() && !node.inHandshake()));
    }

    /// {@return those of `keepers` that may stay}
    private List<Node> usable(List<NodeId> keepers) {
        return keepers.stream()
                .filter(id -> !departures.contains(id))
                .map(core.table::find)
                .filter(node -> node != null && !isGivenUp(node))
                .toList();
    }

    private boolean isGivenUp(Node node) {
        long beforeMs = core.nowMs - FAILED_TIMEOUTS * core.config.nodeTimeoutMs();
        return (node.isFailed() && node.failure.failedAtMs < beforeMs)
                || (node.header.hasStuckDisk() && node.header.diskStuckSinceMs < beforeMs);
    }
}
