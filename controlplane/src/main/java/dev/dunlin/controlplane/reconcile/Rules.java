// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.reconcile.NodeObservation.Member;
import dev.dunlin.controlplane.reconcile.NodeObservation.UnknownNode;
import dev.dunlin.controlplane.reconcile.NodeObservation.Unreachable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides on the one change that brings a cluster nearer to its [Layout].
///
/// The most urgent change comes first. The order is: reset nodes that were declared lost, add missing replicas, migrate slots, remove
/// unwanted nodes, restart outdated nodes, switch lossless mode on, raise a default `min-copies`, store its directives. Data is never given up while a place that may hold it
/// does not answer.
final class Rules {
    private final Layout layout;
    private final ClusterObservation observation;
    private final DurabilityRules durability;

    /// The primary of each wanted shard, by the shard's number.
    private final Map<Integer, ClusterNode> leaders = new TreeMap<>();

    private final Set<NodeId> placed = new HashSet<>();

    private Rules(Layout layout, ClusterObservation observation) {
        this.layout = layout;
        this.observation = observation;
        this.durability = new DurabilityRules(layout, observation);
        for (NodeObservation occupant : observation.nodes().values()) {
            if (occupant instanceof Member member) {
                placed.add(member.id());
            }
        }
        for (int i = 0; i < layout.shards().size(); i++) {
            ClusterNode leader = leaderAmong(layout.shards().get(i));
            if (leader != null) {
                leaders.put(i, leader);
            }
        }
    }

    static Decision decide(Layout layout, ClusterObservation observation) {
        if (observation.upgradeRefusal().isPresent()) {
            return new Decision.RefuseUpgrade(observation.upgradeRefusal().get());
        }
        var creation = new CreationRules(layout, observation);
        if (observation.members().nodes().isEmpty()) {
            return creation.form();
        }
        var rules = new Rules(layout, observation);
        var recovery = new RecoveryRules(layout, observation);
        var steps =
                List.<Step>of(
                        rules::restartOfSilent,
                        recovery::returned,
                        () -> VoterRules.decide(layout, observation),
                        creation::finish,
                        rules::newcomers,
                        rules::attachments,
                        rules::departed,
                        rules::provisional,
                        rules.durability::change,
                        rules::slots,
                        rules::surplusNodes,
                        rules::surplusShard,
                        rules.durability::whileANodeIsAway,
                        rules::restarts,
                        rules.durability::toWanted,
                        rules::defaultCopies,
                        () -> DirectiveRules.decide(layout.durability(), observation.directives()));
        for (Step step : steps) {
            Decision decision = step.decide();
            if (decision != null) {
                return recovery.allow(decision);
            }
        }
        return recovery.allow(new Decision.Converged());
    }

    /// {@return the next step of a rolling restart, in place of a `move` for which the nodes lacked
    /// memory} New settings may raise their limits. A failover must not happen while a slot is
    /// open, so in that case the migration stays first.
    static Decision restartBefore(Decision move, Layout layout, ClusterObservation observation) {
        boolean open =
                observation.members().primaries().stream()
                        .anyMatch(node -> !node.openSlots().isEmpty());
        Decision restart =
                open || observation.platform().outdated().isEmpty()
                        ? null
                        : new Rules(layout, observation).restarts();
        return restart == null ? move : restart;
    }

    @FunctionalInterface
    private interface Step {
        /// {@return null when this rule has nothing to do}
        @Nullable Decision decide();
    }

    /// Restarts a node that does not answer, whatever the state of the others. It serves no
    /// clients, and may be unable to start with its old settings.
    private @Nullable Decision restartOfSilent() {
        for (HostPort place : layout.places()) {
            if (observation.platform().outdated().contains(place)
                    && observation.nodes().get(place) instanceof Unreachable
                    && predecessors(place).stream().noneMatch(durability::mayHoldLastCopy)) {
                return new Decision.Restart(place);
            }
        }
        return null;
    }

    private @Nullable Decision newcomers() {
        Decision waiting = null;
        for (int shard = 0; shard < layout.shards().size(); shard++) {
            for (HostPort place : layout.shards().get(shard)) {
                if (observation.nodes().get(place) instanceof UnknownNode unknown
                        && !isProvisional(place)) {
                    Decision decision = newcomer(shard, place, unknown);
                    if (!(decision instanceof Decision.Wait)) {
                        return decision;
                    }
                    waiting = waiting == null ? decision : waiting;
                }
            }
        }
        return waiting;
    }

    /// Waits for nodes that may be removed without notice. They must get neither slots nor votes (ADR 139).
    private @Nullable Decision provisional() {
        for (HostPort place : layout.places()) {
            if (observation.nodes().get(place) instanceof UnknownNode && isProvisional(place)) {
                return new Decision.Wait(
                        place
                                + " joins when the upgrade that has added it has succeeded; if that has failed or has skipped its hooks, repeat helm upgrade");
            }
        }
        return null;
    }

    private boolean isProvisional(HostPort place) {
        return observation.platform().provisional().contains(place);
    }

    private Decision newcomer(int shard, HostPort place, UnknownNode unknown) {
        ClusterNode leader = leaders.get(shard);
        boolean served = leader != null && !leader.slots().isEmpty();
        if (!unknown.isBlank()) {
            // A replica's copy is not needed when another node serves the shard.
            return unknown.replica() && served
                    ? new Decision.Reset(place)
                    : CreationRules.blanking(place, unknown);
        }
        List<NodeId> gone =
                predecessors(place).stream()
                        .filter(node -> node.slots().isEmpty())
                        .map(ClusterNode::id)
                        .toList();
        if (leader != null) {
            return new Decision.JoinReplica(place, leader.id(), gone);
        }
        Optional<ClusterNode> lost = lostOwner(shard);
        if (lost.isEmpty()) {
            return new Decision.JoinPrimary(place, gone);
        }
        return waitForSurvivor(shard, lost.get())
                .map(Decision.class::cast)
                .orElseGet(() -> durability.takeOver(place, lost.get()));
    }

    /// {@return what to wait for before the shard of `lost` counts as lost; empty when no place can
    /// still have its data}
    private Optional<Decision.Wait> waitForSurvivor(int shard, ClusterNode lost) {
        for (HostPort place : layout.shards().get(shard)) {
            if (observation.nodes().get(place) instanceof Unreachable) {
                return Optional.of(
                        new Decision.Wait(
                                "shard "
                                        + shard
                                        + " is down; its data may be at "
                                        + place
                                        + ", which does not answer"));
            }
            if (observation.nodes().get(place) instanceof Member member
                    && observation
                            .members()
                            .node(member.id())
                            .filter(node -> lost.id().equals(node.primary()) && !isAt(lost, place))
                            .isPresent()) {
                return Optional.of(
                        new Decision.Wait(
                                "shard " + shard + " is about to elect " + place + " as primary"));
            }
        }
        return Optional.empty();
    }

    /// Attaches nodes to the primary of their shard: replicas that follow another node, and extra
    /// primaries without slots.
    private @Nullable Decision attachments() {
        for (int shard = 0; shard < layout.shards().size(); shard++) {
            ClusterNode leader = leaders.get(shard);
            for (HostPort place : layout.shards().get(shard)) {
                if (!(observation.nodes().get(place) instanceof Member member)) {
                    continue;
                }
                ClusterNode node = observation.members().node(member.id()).orElse(null);
                if (node == null || node.equals(leader)) {
                    continue;
                }
                if (leader == null) {
                    Decision handOver = fromSurplusLeader(shard, place, node, member);
                    if (handOver != null) {
                        return handOver;
                    }
                } else if (node.slots().isEmpty() && !leader.id().equals(node.primary())) {
                    return new Decision.Attach(place, node.id(), leader.id());
                }
            }
        }
        return null;
    }

    /// Decides for a shard without a primary at its own places. Either its primary is at a place
    /// that is no longer wanted, or all copies are gone and a blank node follows the lost primary.
    private @Nullable Decision fromSurplusLeader(
            int shard, HostPort place, ClusterNode node, Member member) {
        ClusterNode primary =
                node.primary() == null
                        ? null
                        : observation.members().node(node.primary()).orElse(null);
        if (primary == null || primary.slots().isEmpty() || placed.contains(primary.id())) {
            return null;
        }
        if (primary.isUsable()) {
            return member.inSync() && observation.agreed()
                    ? new Decision.Promote(
                            node.id(), primary.name() + " is not wanted any more, " + place + " is")
                    : null;
        }
        return isAt(primary, place) && waitForSurvivor(shard, primary).isEmpty()
                ? durability.takeOver(place, primary)
                : null;
    }

    /// Removes failed members whose place has another node now, or that cannot come back.
    private @Nullable Decision departed() {
        for (ClusterNode node : ordered(observation.members().nodes())) {
            if (placed.contains(node.id())
                    || node.isUsable()
                    || !node.slots().isEmpty()
                    || !observation.members().replicasOf(node.id()).isEmpty()) {
                continue;
            }
            boolean mayComeBack =
                    layout.places().stream()
                            .filter(place -> isAt(node, place))
                            .anyMatch(
                                    place -> observation.nodes().get(place) instanceof Unreachable);
            if (!mayComeBack) {
                return new Decision.Remove(node.id(), name(node));
            }
        }
        return null;
    }

    /// Migrates slots, but only if a wanted shard has none or an unwanted one still has some, and
    /// then until all shards have their share. Otherwise slots that an operator has migrated stay
    /// where they are.
    private @Nullable Decision slots() {
        var weights = new LinkedHashMap<NodeId, Double>();
        leaders.values().forEach(leader -> weights.put(leader.id(), 1.0));
        String why =
                observation.migrationInterrupted()
                        ? "the previous slot migration was interrupted"
                        : null;
        for (ClusterNode node : observation.members().primaries()) {
            if (!weights.containsKey(node.id()) && (node.isUsable() || !node.slots().isEmpty())) {
                weights.put(node.id(), 0.0);
                why = node.slots().isEmpty() ? why : name(node) + " is not wanted any more";
            }
        }
        for (ClusterNode leader : leaders.values()) {
            if (leader.slots().isEmpty()) {
                why = name(leader) + " has none yet";
            }
        }
        for (int shard = 0; shard < layout.shards().size(); shard++) {
            if (!leaders.containsKey(shard)) {
                return new Decision.Wait("shard " + shard + " has no primary" + firstSilent(shard));
            }
        }
        if (why == null) {
            return null;
        }
        return observation.agreed()
                ? new Decision.Rebalance(weights, why)
                : new Decision.Wait("slots move when all nodes agree: " + why);
    }

    /// Removes members that are at no wanted place. Replicas go first: if their primary left first,
    /// they would only be attached to another one.
    private @Nullable Decision surplusNodes() {
        for (ClusterNode node : ordered(observation.members().nodes())) {
            boolean wanted =
                    placed.contains(node.id())
                            || layout.places().stream().anyMatch(place -> isAt(node, place));
            if (!wanted && node.slots().isEmpty()) {
                return observation.agreed()
                        ? new Decision.Remove(node.id(), name(node))
                        : new Decision.Wait(name(node) + " leaves when all nodes agree");
            }
        }
        return null;
    }

    private @Nullable Decision surplusShard() {
        Optional<Platform.Surplus> surplus = observation.platform().surplus();
        if (surplus.isEmpty()) {
            return null;
        }
        // A member without a name could be one of its nodes.
        boolean empty =
                observation.members().nodes().stream()
                        .allMatch(node ->
                                node.hostname() != null
                                        && !surplus.get().hosts().contains(node.hostname()));
        return empty ? new Decision.DropShard(surplus.get()) : null;
    }

    /// Restarts one process at a time in the whole cluster, replicas first, and the next one only
    /// when the last is in sync again.
    private @Nullable Decision restarts() {
        for (HostPort place : layout.places()) {
            switch (observation.nodes().get(place)) {
                case Member member when member.inSync() -> {}
                case Unreachable(String why) -> {
                    return new Decision.Wait(place + " does not answer: " + why);
                }
                case null, default -> {
                    return new Decision.Wait(place + " is not in sync with its primary yet");
                }
            }
        }
        if (!observation.agreed()) {
            return new Decision.Wait("not every node says that the cluster is ok");
        }
        if (!observation.platform().unsettled().isEmpty()) {
            return new Decision.Wait(observation.platform().unsettled());
        }
        Decision unsafe = durability.beforeRestart();
        if (unsafe != null) {
            return unsafe;
        }
        HostPort primary = null;
        for (HostPort place : layout.places()) {
            if (observation.platform().outdated().contains(place)) {
                if (!leads(place)) {
                    return new Decision.Restart(place);
                }
                primary = primary == null ? place : primary;
            }
        }
        return primary == null ? null : restartOfPrimary(primary);
    }

    /// The plans that add replicas do not wait for their data, so none of them can do this.
    private @Nullable Decision defaultCopies() {
        return layout.defaultCopies() > 1 && observation.copiesOverdue()
                ? new Decision.RaiseCopies()
                : null;
    }

    private Decision restartOfPrimary(HostPort primary) {
        for (List<HostPort> shard : layout.shards()) {
            if (!shard.contains(primary)) {
                continue;
            }
            for (HostPort place : shard) {
                if (!place.equals(primary)
                        && observation.nodes().get(place) instanceof Member member) {
                    return member.warmingUp()
                            ? new Decision.Wait(place + " is warming up")
                            : new Decision.Promote(member.id(), primary + " has to be restarted");
                }
            }
        }
        return new Decision.Restart(primary);
    }

    private boolean leads(HostPort place) {
        return observation.nodes().get(place) instanceof Member member
                && leaders.values().stream().anyMatch(leader -> leader.id().equals(member.id()));
    }

    private @Nullable ClusterNode leaderAmong(List<HostPort> places) {
        ClusterNode best = null;
        for (HostPort place : places) {
            if (observation.nodes().get(place) instanceof Member member) {
                ClusterNode node = observation.members().node(member.id()).orElse(null);
                if (node != null
                        && node.isUsablePrimary()
                        && (best == null || node.slots().count() > best.slots().count())) {
                    best = node;
                }
            }
        }
        return best;
    }

    /// {@return the failed member that owns slots and was at one of the shard's places}
    private Optional<ClusterNode> lostOwner(int shard) {
        return observation.members().primaries().stream()
                .filter(node -> !node.slots().isEmpty() && !placed.contains(node.id()))
                .filter(node ->
                        layout.shards().get(shard).stream().anyMatch(place -> isAt(node, place)))
                .findFirst();
    }

    private List<ClusterNode> predecessors(HostPort place) {
        return observation.members().nodes().stream()
                .filter(node -> !placed.contains(node.id()) && isAt(node, place))
                .toList();
    }

    /// A member that lost its address to another node still has its name.
    static boolean isAt(ClusterNode node, HostPort place) {
        if (place.equals(node.address())) {
            return true;
        }
        return place.host().equals(node.hostname())
                && (node.address() == null || node.address().port() == place.port());
    }

    private static List<ClusterNode> ordered(List<ClusterNode> nodes) {
        var replicasFirst = new ArrayList<>(nodes);
        replicasFirst.sort(Comparator.comparing(ClusterNode::isPrimary));
        return replicasFirst;
    }

    private String firstSilent(int shard) {
        for (HostPort place : layout.shards().get(shard)) {
            if (observation.nodes().get(place) instanceof Unreachable(String why)) {
                return ": " + place + " does not answer: " + why;
            }
        }
        return "";
    }

    private static String name(ClusterNode node) {
        return node.hostname() == null ? node.name() : node.hostname();
    }
}
