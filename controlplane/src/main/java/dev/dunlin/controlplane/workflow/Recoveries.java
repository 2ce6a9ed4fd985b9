// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Plans a recovery. It finds the blank nodes that have started at the addresses of lost ones.
///
/// Thread: any; calls ask the nodes and block.
public record Recoveries(Changes changes) {
    /// @param spares further blank nodes, which are used first
    public Plan plan(boolean acceptDataLoss, List<HostPort> spares) throws Refused {
        ClusterSnapshot snapshot = changes.settled();
        List<NodeProbe> blank = new ArrayList<>(changes.probe(spares));
        for (Survivors.Shard shard : new Survivors(snapshot).shards()) {
            if (acceptDataLoss && shard.need() == Survivors.Need.DATA) {
                shard.durability().nodes().stream()
                        .flatMap(node -> blankAt(node.address(), spares).stream())
                        .findFirst()
                        .ifPresent(blank::add);
            }
        }
        return changes.keep(
                Recover.plan(
                        snapshot,
                        Plan.Kind.RECOVER,
                        new Recover.Request(acceptDataLoss, blank, null)));
    }

    private Optional<NodeProbe> blankAt(@Nullable HostPort address, List<HostPort> named) {
        if (address == null || named.contains(address)) {
            return Optional.empty();
        }
        try {
            return Optional.of(NodeProbe.of(changes.client(), address))
                    .filter(node ->
                            node.knownNodes() == 1 && node.keys() == 0 && node.slots() == 0);
        } catch (Refused _) {
            // Nothing has started there.
            return Optional.empty();
        }
    }
}
