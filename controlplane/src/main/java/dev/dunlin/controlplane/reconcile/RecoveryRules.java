// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.controlplane.nodeclient.Survivors;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What the [Rules] do while a cluster needs `clusterctl recover`, and after it (ADR 55).
///
/// A workflow cannot end while the cluster is down, and a recovery is refused while one runs. So the reconciler starts none that needs a serving cluster.
final class RecoveryRules {
    /// What keeps a cluster from healing by itself.
    ///
    /// @param silent the members that do not answer
    record Outage(boolean needsRecovery, boolean lacksMajority, List<ClusterNode> silent) {
        static final Outage NONE = new Outage(false, false, List.of());

        static Outage of(Survivors survivors) {
            return new Outage(
                    survivors.needsRecovery(), survivors.lacksMajority(), survivors.silent());
        }
    }

    private final Layout layout;
    private final ClusterObservation observation;
    private final Outage outage;

    RecoveryRules(Layout layout, ClusterObservation observation) {
        this.layout = layout;
        this.observation = observation;
        this.outage = observation.outage();
    }

    /// {@return `next`, or what takes its place during an outage}
    Decision allow(Decision next) {
        if (!outage.needsRecovery() || next instanceof Decision.Restart) {
            return next;
        }
        if (outage.lacksMajority()) {
            return nothingCanReturn()
                    ? new Decision.Recover(
                            outage.silent().stream()
                                    .map(ClusterNode::id)
                                    .collect(Collectors.toSet()))
                    : waiting("no majority of the voters is left");
        }
        return switch (next) {
            case Decision.Wait _,
                    Decision.TakeOver _,
                    Decision.SetDurability _,
                    Decision.FinishShards _ ->
                    next;
            default -> nothingCanReturn() ? next : waiting("a shard has no node that may lead it");
        };
    }

    private static Decision waiting(String cause) {
        return new Decision.Wait(
                Advice.of(
                        cause + "; start the nodes that are down, or if they are gone for good: ",
                        clusterctl("recover")));
    }

    /// In lossless mode only an operator may give up writes.
    private boolean nothingCanReturn() {
        return observation.durability().stream().noneMatch(shard -> shard.newest().hasRecord())
                && outage.silent().stream().allMatch(this::isReplaced);
    }

    private boolean isReplaced(ClusterNode node) {
        return layout.places().stream()
                .filter(place -> Rules.isAt(node, place))
                .map(observation.nodes()::get)
                .anyMatch(found ->
                        (found instanceof NodeObservation.UnknownNode unknown && unknown.isBlank())
                                || (found instanceof NodeObservation.Member member
                                        && !member.id().equals(node.id())));
    }

    /// {@return why the lost node with this INFO must not be reset now; empty if it may}
    static String obstacleToReset(Map<String, String> info) {
        if (SetAsideCopy.isSupported(info)) {
            return "1".equals(info.get(SetAsideCopy.IN_PROGRESS))
                    ? "is setting its data aside"
                    : "";
        }
        return Info.keys(info) == 0
                ? ""
                : "runs a release that cannot set its keys aside: send it SAVE, copy its dump file, then send it CLUSTER RESET HARD";
    }

    /// Resets a node that was declared lost, so that it can join again. It keeps its data in memory until the others serve all slots.
    /// The reset sets that data aside, or is refused.
    @Nullable Decision returned() {
        for (HostPort place : layout.places()) {
            if (observation.nodes().get(place) instanceof NodeObservation.Lost(String obstacle)) {
                if (!obstacle.isEmpty()) {
                    return new Decision.Wait(place + " was declared lost, and " + obstacle);
                }
                boolean served =
                        observation.agreed()
                                && !outage.needsRecovery()
                                && outage.silent().stream()
                                        .allMatch(node -> node.slots().isEmpty());
                return served
                        ? new Decision.Reset(place)
                        : new Decision.Wait(
                                Advice.of(
                                        place
                                                + " was declared lost, and keeps its data until all slots are served; if that lasts: ",
                                        clusterctl("recover")));
            }
        }
        return null;
    }
}
