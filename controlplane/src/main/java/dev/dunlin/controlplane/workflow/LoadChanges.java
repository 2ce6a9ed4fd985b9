// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.controlplane.load.BigKeyScan;
import dev.dunlin.controlplane.load.LoadSample;
import dev.dunlin.controlplane.load.Metric;
import dev.dunlin.controlplane.load.ShardUsage;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.planner.ShardSlots;
import dev.dunlin.controlplane.workflow.context.Pacer;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.RebalanceLoad;
import dev.dunlin.controlplane.workflow.plan.RebalanceSlots;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/// Measures the load of the cluster, and plans by it.
///
/// Thread: any; calls ask the nodes and block.
public final class LoadChanges {
    /// A measured load varies, so a plan by load must gain more than a plan by slots.
    public static final double THRESHOLD_DEFAULT = 0.05;

    private final Changes changes;

    public LoadChanges(Changes changes) {
        this.changes = changes;
    }

    /// {@return the load of each primary during the next `windowMs`}
    ///
    /// @param keysMax how many hot keys each primary is to find
    public List<ShardUsage> measure(ClusterSnapshot snapshot, int windowMs, int keysMax)
            throws Refused, InterruptedException {
        if (windowMs < LoadSample.WINDOW_MS_MIN
                || windowMs > LoadSample.WINDOW_MS_MAX
                || keysMax < 0
                || keysMax > LoadSample.KEYS_MAX) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the load is measured for 0.1 to "
                            + LoadSample.WINDOW_MS_MAX / 1000
                            + " seconds, with at most "
                            + LoadSample.KEYS_MAX
                            + " keys",
                    clusterctl("top --help"));
        }
        Pacer pacer = changes.runner().pacer();
        var sample =
                new LoadSample(
                        changes.client(), changes.known().round(), pacer::nowNs, snapshot, keysMax);
        pacer.pause(Duration.ofMillis(windowMs), new CountDownLatch(1));
        return sample.end();
    }

    /// {@return a scan of the primaries that own slots}
    public BigKeyScan scanKeys(ClusterSnapshot snapshot, int keysMax) throws NodeException {
        return new BigKeyScan(
                changes.client(),
                changes.known().round(),
                snapshot.topology().primaries().stream()
                        .filter(node -> !node.slots().isEmpty())
                        .flatMap(node -> Stream.ofNullable(node.address()))
                        .toList(),
                keysMax);
    }

    public Plan rebalance(
            Metric metric,
            int windowMs,
            Map<String, Double> weights,
            double threshold,
            boolean skipEmpty)
            throws Refused, InterruptedException {
        Changes.requireThreshold(threshold);
        ClusterSnapshot snapshot = changes.settled();
        RebalanceSlots.requireSettled(snapshot.topology());
        List<ShardSlots> shards =
                RebalanceSlots.takingPart(
                        snapshot.topology(), changes.weights(snapshot, weights), skipEmpty);
        List<ShardUsage> usage =
                measure(snapshot, metric == Metric.MEMORY ? LoadSample.WINDOW_MS_MIN : windowMs, 0);
        return changes.checked(
                new RebalanceLoad(snapshot, metric, usage)
                        .plan(shards, changes.drained(snapshot), threshold, windowMs / 1000.0),
                snapshot);
    }

    /// Plans to give a slot a shard of its own.
    public Plan isolate(int slot) throws Refused {
        if (!Slot.valid(slot)) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "a slot is a number from 0 to " + (Slot.COUNT - 1),
                    clusterctl("locate KEY"));
        }
        ClusterSnapshot snapshot = changes.settled();
        return changes.checked(
                RebalanceSlots.isolate(snapshot.topology(), slot, changes.drained(snapshot)),
                snapshot);
    }
}
