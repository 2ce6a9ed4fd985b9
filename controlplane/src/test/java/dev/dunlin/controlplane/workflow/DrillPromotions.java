// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.events.Event;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The promotions in a [DrillCluster]: what the nodes report of them, and which have really lost acknowledged writes.
final class DrillPromotions {
    /// The writes that were acknowledged, and that no promotion or accepted loss has given up since.
    final Set<Integer> acknowledged = new TreeSet<>();

    private final Map<NodeId, Map<String, String>> reports = new HashMap<>();
    private final Map<NodeId, NodeId> primaries = new HashMap<>();
    private final Map<FakeRecords.Shard, Integer> losses = new HashMap<>();
    private final Set<String> lossy = new TreeSet<>();
    private int count;

    /// Call it for each node that runs, whenever roles may have changed.
    void observe(FakeCluster.Node node, DrillCluster.Disk disk) {
        if (node.primary != null) {
            primaries.put(node.id, node.primary);
            return;
        }
        FakeRecords.Shard record = node.record();
        boolean accepted = record.losses > losses.getOrDefault(record, 0);
        losses.put(record, record.losses);
        NodeId former = primaries.remove(node.id);
        if (former == null && !accepted) {
            return;
        }
        boolean lost =
                acknowledged.removeIf(write ->
                        node.slots.contains(DrillWrites.slotOf(write))
                                && !disk.writes.contains(write));
        if (former != null) {
            count++;
            reports.put(
                    node.id,
                    Map.of(
                            "promotions",
                            Integer.toString(count),
                            "promotion_replaced",
                            former.value(),
                            "promotion_cause",
                            "failure",
                            "promotion_loss",
                            accepted ? "accepted" : record.lossless ? "none" : "possible",
                            "promotion_data_time_ms",
                            Long.toString(disk.timeMs)));
            if (lost) {
                lossy.add(node.id + "-" + node.runs + "-" + count);
            }
        }
    }

    /// {@return the node's fields of INFO}
    Map<String, String> reportOf(FakeCluster.Node node) {
        return reports.getOrDefault(node.id, Map.of());
    }

    boolean deniesALoss(Event event) {
        return lossy.contains(event.details().getOrDefault("promotion", ""))
                && (!"true".equals(event.details().get("possibleLoss"))
                        || event.text().contains("no acknowledged write was lost"));
    }
}
