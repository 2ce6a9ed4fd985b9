// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.cluster.RestartLossRules;
import dev.dunlin.base.cluster.RestartLossRules.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs the real [RestartLossRules] for one node of a [DrillCluster]. Their state file outlasts whatever happens to the data files.
final class DrillRestarts {
    RestartLossRules rules = new RestartLossRules(List.of());

    /// Whether it has reported a loss although its shard went on with all that it had.
    boolean falseAlarm;

    private final Map<NodeId, DataPosition> compared = new HashMap<>();
    private Set<Integer> had = Set.of();
    private boolean starting;

    void killed(DrillCluster.Disk disk) {
        rules = new RestartLossRules(rules.lines());
        compared.clear();
        had = Set.copyOf(disk.writes);
        starting = true;
    }

    /// Call it while the node runs and does not load.
    void start(DrillCluster.Disk disk, long nowMs) {
        if (!starting) {
            return;
        }
        starting = false;
        List<KnownCopy> copies =
                disk.known.values().stream()
                        .filter(copy -> copy.kind() != KnownCopy.Kind.LOST_NODE)
                        .toList();
        if (disk.damaged) {
            rules.notLoaded(nowMs, copies);
        } else {
            rules.loaded(
                    new RestartLossRules.Loaded(
                            disk.timeMs, endOf(disk), disk.keys(), true, false, nowMs),
                    copies);
        }
    }

    /// A primary that has restarted hears from one of its replicas.
    void compare(NodeId replica, DrillCluster.Disk theirs) {
        LogPosition end = endOf(theirs);
        compared.put(replica, end == null ? DataPosition.NONE : end.inShard());
    }

    /// @param head the primary of its shard, which may be the node itself
    void tick(
            Role role,
            DrillCluster.Disk own,
            FakeCluster.Node head,
            DrillCluster.Disk heads,
            long nowMs) {
        List<RestartLoss> before = rules.losses();
        LogPosition end = endOf(own);
        var _ =
                rules.tick(
                        new RestartLossRules.Tick(
                                role,
                                head.slots,
                                own.keys(),
                                end == null ? 0 : end.offset(),
                                end,
                                compared.get(head.id),
                                nowMs));
        falseAlarm |= rules.losses().size() > before.size() && heads.writes.containsAll(had);
    }

    private static @Nullable LogPosition endOf(DrillCluster.Disk disk) {
        List<LogPosition> histories = disk.lineage.histories();
        return histories.isEmpty() ? null : histories.getFirst();
    }
}
