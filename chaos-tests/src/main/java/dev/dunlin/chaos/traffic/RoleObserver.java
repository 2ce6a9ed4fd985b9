// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Recorder;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Notes in the history when a node's own view of its role or epoch changes, when it does not answer, and when it ends by itself.
public final class RoleObserver implements Workers.Body {
    private static final double PER_SECOND = 20;

    private final Cluster cluster;
    private final ChaosNode node;
    private final Recorder recorder;
    private final String shard;

    public RoleObserver(Cluster cluster, ChaosNode node, Recorder recorder) {
        this.cluster = cluster;
        this.node = node;
        this.recorder = recorder;
        shard = Integer.toString(cluster.shardOf(node));
    }

    @Override
    public void run(BooleanSupplier stopped) {
        var pace = new Pace(PER_SECOND);
        String last = "";
        boolean exited = false;
        try (NodeProbe probe = cluster.probe(node)) {
            for (boolean more = true; more; pace.await()) {
                // The last poll begins after the stop, so the history ends with the final roles.
                more = !stopped.getAsBoolean() && cluster.nodes().contains(node);
                String role = probe.myself().map(RoleObserver::describe).orElse(Event.SILENT);
                if (!role.equals(last)) {
                    last = role;
                    exited = false;
                    recorder.observe(Event.ROLE, node.name(), role, shard);
                }
                if (!exited && role.equals(Event.SILENT) && hasExited()) {
                    exited = true;
                    recorder.observe(Event.EXIT, node.name(), "", shard);
                }
            }
        }
    }

    /// Asks twice, because the harness may kill or start the node between two questions.
    private boolean hasExited() {
        return IntStream.range(0, 2).allMatch(_ -> node.isExpectedToRun() && !node.isRunning());
    }

    private static String describe(NodeLine myself) {
        return (myself.leads() ? "primary" : myself.isPrimary() ? "empty" : "replica")
                + ":"
                + myself.configEpoch();
    }
}
