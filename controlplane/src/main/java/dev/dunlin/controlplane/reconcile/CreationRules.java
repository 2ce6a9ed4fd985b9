// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.planner.PlacementPlanner;
import dev.dunlin.controlplane.planner.PlacementPlanner.Shard;
import dev.dunlin.controlplane.reconcile.NodeObservation.Member;
import dev.dunlin.controlplane.reconcile.NodeObservation.UnknownNode;
import dev.dunlin.controlplane.topology.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Forms a cluster out of blank nodes, and finishes the creation of a lossless one that was interrupted (ADR 37).
final class CreationRules {
    private final Layout layout;
    private final ClusterObservation observation;

    CreationRules(Layout layout, ClusterObservation observation) {
        this.layout = layout;
        this.observation = observation;
    }

    /// Decides while no node is a member.
    Decision form() {
        HostPort silent = null;
        int answering = 0;
        for (HostPort place : layout.places()) {
            switch (observation.nodes().get(place)) {
                case UnknownNode unknown when unknown.isBlank() -> answering++;
                case UnknownNode unknown -> {
                    return blanking(place, unknown);
                }
                case null, default -> silent = silent == null ? place : silent;
            }
        }
        if (silent != null) {
            return new Decision.Wait(
                    answering
                            + " of "
                            + layout.places().size()
                            + " nodes answer; waiting for "
                            + silent);
        }
        return new Decision.Form(layout.shards());
    }

    /// {@return what gives the remaining shards their first slots; null unless a creation is unfinished}
    ///
    /// Only the first place of a shard gets them. A node that does not answer may have them in its record already.
    @Nullable Decision finish() {
        Durability wanted = Objects.requireNonNullElse(layout.durability(), Durability.LOSSLESS);
        List<Shard> unfinished = unfinished();
        // An async cluster has all its slots before it has members.
        boolean isLossless =
                layout.durability() != null
                        ? wanted.lossless()
                        : observation.members().assigned().isEmpty()
                                || observation.durability().stream()
                                        .anyMatch(ShardDurability::isLossless);
        if (!isLossless || unfinished.isEmpty()) {
            return null;
        }
        var ready = new ArrayList<Shard>();
        for (Shard shard : unfinished) {
            if (observation.nodes().get(shard.primary()) instanceof UnknownNode unknown
                    && !unknown.isBlank()) {
                return blanking(shard.primary(), unknown);
            }
            if (hasLeftItsSet(shard.primary())) {
                return new Decision.Reset(shard.primary());
            }
            if (isMemberOrBlank(shard.primary())) {
                ready.add(
                        new Shard(
                                shard.primary(),
                                shard.replicas().stream().filter(this::isMemberOrBlank).toList(),
                                shard.slots()));
            }
        }
        return ready.isEmpty()
                ? new Decision.Wait(
                        unfinished.getFirst().primary()
                                + " does not answer, and is to get the first slots of its shard")
                : new Decision.FinishShards(ready, wanted);
    }

    /// {@return the shards whose slots have no owner, if all others have exactly the slots of a new cluster}
    private List<Shard> unfinished() {
        SlotSet assigned = observation.members().assigned();
        var unfinished = new ArrayList<Shard>();
        for (Shard shard : PlacementPlanner.given(layout.shards()).shards()) {
            SlotSet share = SlotSet.of(shard.slots());
            if (!assigned.intersects(share)) {
                unfinished.add(shard);
            } else if (observation.members().primaries().stream()
                    .map(ClusterNode::slots)
                    .noneMatch(share::equals)) {
                return List.of();
            }
        }
        return unfinished;
    }

    /// With the memory strength, a crash ends a membership, and a shard without slots elects nobody. So its primary starts again as a
    /// new node. It refuses the reset if its record has slots.
    private boolean hasLeftItsSet(HostPort place) {
        return observation.nodes().get(place) instanceof Member member
                && observation.durability().stream()
                        .anyMatch(shard ->
                                shard.primary().id().equals(member.id())
                                        && shard.atPrimary().state()
                                                == DurabilityStatus.State.WAITING_FOR_MEMBER);
    }

    private boolean isMemberOrBlank(HostPort place) {
        NodeObservation found = observation.nodes().get(place);
        return found instanceof Member
                || (found instanceof UnknownNode unknown && unknown.isBlank());
    }

    /// {@return what makes a node blank that is no member} Its keys are never deleted.
    static Decision blanking(HostPort place, UnknownNode unknown) {
        return unknown.keys() == 0
                ? new Decision.Reset(place)
                : new Decision.Wait(
                        place
                                + " holds "
                                + unknown.keys()
                                + " keys and is not a member of this cluster: save the keys that you need, then run"
                                + " FLUSHALL and CLUSTER RESET there");
    }
}
