// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Holds;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Plans a recovery. It finds the blank nodes that have started at the addresses of lost ones.
///
/// Thread: any; calls ask the nodes and block.
public record Recoveries(Changes changes) {
    /// @param spares further blank nodes, which are used first
    public Plan plan(Recover.Missing missing, List<HostPort> spares) throws Refused {
        return plan(settled(), missing, spares, 0, missing == Recover.Missing.EMPTY);
    }

    /// Same, for a snapshot of [#settled], and with [Recover.Request#backupMs] and [Recover.Request#acceptsLoss].
    public Plan plan(
            ClusterSnapshot snapshot,
            Recover.Missing missing,
            List<HostPort> spares,
            long backupMs,
            boolean acceptsLoss)
            throws Refused {
        List<NodeProbe> blank = new ArrayList<>(changes.probe(spares));
        for (Survivors.Shard shard : new Survivors(snapshot).shards()) {
            if (missing != Recover.Missing.REFUSE && shard.need() == Survivors.Need.DATA) {
                shard.durability().nodes().stream()
                        .flatMap(node -> blankAt(placeOf(snapshot, node), spares).stream())
                        .findFirst()
                        .ifPresent(blank::add);
            }
        }
        Plan plan =
                Recover.plan(
                        snapshot,
                        Plan.Kind.RECOVER,
                        new Recover.Request(
                                missing,
                                blank,
                                null,
                                backupMs,
                                missing == Recover.Missing.EMPTY ? heldKeys(snapshot) : Map.of(),
                                acceptsLoss));
        changes.requirePasswords(plan, snapshot, blank);
        return changes.keep(plan);
    }

    /// {@return how many keys the best copy of each shard has in its slots that wait for a backup}
    private Map<NodeId, Long> heldKeys(ClusterSnapshot snapshot) {
        SlotSet waiting = new Holds(snapshot).newest().slots();
        Map<NodeId, Long> keys = new HashMap<>();
        for (Survivors.Shard shard : new Survivors(snapshot).shards()) {
            SlotSet slots = waiting.intersect(shard.primary().slots());
            ClusterNode best = shard.best();
            try {
                if (!slots.isEmpty() && best != null && best.address() != null) {
                    keys.put(best.id(), changes.client().countKeys(best.address(), slots));
                }
            } catch (NodeException _) {
                // The plan says that the number is not known.
            }
        }
        return keys;
    }

    /// Another workflow cannot end by itself while it needs the nodes that are down.
    public ClusterSnapshot settled() throws Refused {
        try {
            return changes.settled();
        } catch (Refused refused) {
            throw changes.runner().running().stream()
                    .filter(other -> other.plan().kind() != Plan.Kind.RECOVER)
                    .findFirst()
                    .map(other ->
                            new Refused(
                                    refused.code(),
                                    refused.text(),
                                    Advice.of(
                                            clusterctl("workflow cancel", other.id()),
                                            ", then the same command again")))
                    .orElse(refused);
        }
    }

    /// Plans to go on without exactly these members, whose data is known to be gone.
    public Plan without(Set<NodeId> gone) throws Refused {
        Plan plan = plan(Recover.Missing.EMPTY, List.of());
        if (plan.stepsOf(Step.DeclareLost.class).stream()
                .flatMap(step -> step.nodes().stream())
                .anyMatch(node -> !gone.contains(node.id()))) {
            throw new Refused(
                    Refused.Code.STALE_PLAN,
                    "another node has stopped answering",
                    clusterctl("check"));
        }
        if (plan.stepsOf(Step.SetAside.class).stream()
                .anyMatch(step -> step.reason().equals(SetAsideCopy.DAMAGED))) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "the last copy of a shard is damaged, and only an operator may give it up",
                    clusterctl("check"));
        }
        return plan;
    }

    /// A member loses its address when a blank node answers there. It keeps its name.
    private @Nullable HostPort placeOf(ClusterSnapshot snapshot, ClusterNode node) {
        return node.address() != null
                ? node.address()
                : changes.known().addresses().stream()
                        .filter(seed -> seed.host().equals(node.hostname()))
                        .findFirst()
                        .or(() -> snapshot.emptyNodeAt(node))
                        .orElse(null);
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
