// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.discovery.ServerView;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import dev.dunlin.controlplane.nodeclient.DirectiveSource;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Round;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import dev.dunlin.controlplane.workflow.plan.DefaultCopies;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/// Asks the nodes at the wanted places, the cluster, and the platform, and puts their answers
/// together.
///
/// Thread: that of the [Reconciler]; calls block.
final class Observer {
    private final NodeClient client;
    private final KnownNodes known;
    private final Round round;

    Observer(NodeClient client, KnownNodes known, Supplier<ExecutorService> threads) {
        this.client = client;
        this.known = known;
        this.round = new Round(threads);
    }

    ClusterObservation observe(
            Layout layout, Platform platform, boolean migrationInterrupted, Set<Long> ownVersions)
            throws IOException {
        Map<HostPort, NodeObservation> found = round.ask(layout.places(), this::occupant);
        Topology members = Topology.EMPTY;
        boolean agreed = false;
        List<ShardDurability> durability = List.of();
        DirectiveRules.Facts directives = DirectiveRules.Facts.NONE;
        RecoveryRules.Outage outage = RecoveryRules.Outage.NONE;
        Map<NodeId, NodeObservation.Member> answering = Map.of();
        Optional<String> upgradeRefusal = Optional.empty();
        boolean copiesOverdue = false;
        try {
            ClusterSnapshot snapshot = known.snapshot();
            members = members(snapshot);
            agreed = snapshot.agreed();
            durability = ShardDurability.all(snapshot);
            directives =
                    new DirectiveRules.Facts(
                            directives(snapshot),
                            ownVersions,
                            members.nodes().stream()
                                    .map(node -> snapshot.placeOf(node).host())
                                    .distinct()
                                    .count(),
                            snapshot.allShow(Declaration.ASYNC_CHOSEN)
                                    ? snapshot.declarations()
                                    : null);
            answering = answering(snapshot);
            outage = RecoveryRules.Outage.of(new Survivors(snapshot));
            upgradeRefusal = snapshot.upgradeRefusal();
            copiesOverdue = DefaultCopies.of(snapshot).isOverdue();
        } catch (NodeException _) {
            // No node answers, so every address is unreachable too, and carries the reason.
        }
        var nodes = new HashMap<HostPort, NodeObservation>();
        for (var entry : found.entrySet()) {
            NodeObservation occupant = entry.getValue();
            if (occupant instanceof NodeObservation.UnknownNode unknown) {
                boolean isMember = members.node(unknown.id()).isPresent();
                occupant =
                        isMember && answering.containsKey(unknown.id())
                                ? answering.get(unknown.id())
                                : outsideSnapshot(entry.getKey(), unknown, isMember);
            }
            nodes.put(entry.getKey(), occupant);
        }
        return new ClusterObservation(
                members,
                nodes,
                agreed,
                migrationInterrupted,
                platform.observe(layout),
                durability,
                directives,
                outage,
                upgradeRefusal,
                copiesOverdue);
    }

    /// {@return whether the cluster cannot serve all slots without an operator or the nodes that are down}
    boolean needsRecovery() throws NodeException {
        return new Survivors(known.snapshot()).needsRecovery();
    }

    /// {@return one of these places at which no node answers}
    Optional<HostPort> silent(Collection<HostPort> places) {
        return round.ask(places, this::occupant).entrySet().stream()
                .filter(found -> found.getValue() instanceof NodeObservation.Unreachable)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static Map<String, List<DirectiveSource>> directives(ClusterSnapshot snapshot) {
        var directives = new HashMap<String, List<DirectiveSource>>();
        List<ClusterNode> nodes = snapshot.topology().nodes();
        for (String name :
                List.of(
                        DirectiveSource.APPEND_ONLY,
                        DirectiveSource.APPEND_FSYNC,
                        Voting.DIRECTIVE)) {
            List<DirectiveSource> reported =
                    nodes.stream()
                            .flatMap(node ->
                                    DirectiveSource.of(snapshot.infoOf(node), name).stream())
                            .toList();
            if (!nodes.isEmpty() && reported.size() == nodes.size()) {
                directives.put(name, reported);
            }
        }
        return directives;
    }

    /// A snapshot has no answer of a node that was declared lost, even while the others still list it.
    private NodeObservation outsideSnapshot(
            HostPort place, NodeObservation.UnknownNode unknown, boolean isMember) {
        try {
            if (ServerView.isDeclaredLost(client.clusterInfo(place))) {
                return new NodeObservation.Lost(RecoveryRules.obstacleToReset(client.info(place)));
            }
            if (isMember) {
                return new NodeObservation.Member(unknown.id(), false, false);
            }
            long keys = client.countKeys(place, SlotSet.ALL);
            return new NodeObservation.UnknownNode(
                    unknown.id(), unknown.replica(), unknown.knownNodes(), keys, unknown.slots());
        } catch (NodeException e) {
            return new NodeObservation.Unreachable(e.text());
        }
    }

    private NodeObservation occupant(HostPort place) {
        try {
            var view = client.clusterNodes(place);
            for (ClusterNode node : view) {
                if (node.flags().isMyself()) {
                    return new NodeObservation.UnknownNode(
                            node.id(), !node.isPrimary(), view.size(), 0, node.slots().count());
                }
            }
            return new NodeObservation.Unreachable("it does not list itself");
        } catch (NodeException e) {
            return new NodeObservation.Unreachable(e.text());
        }
    }

    /// {@return the nodes that others count as members: a node that was removed still believes that
    /// it is one}
    private static Topology members(ClusterSnapshot snapshot) {
        return new Topology(
                snapshot.topology().nodes().stream()
                        .filter(node -> isMember(snapshot, node.id()))
                        .toList());
    }

    private static boolean isMember(ClusterSnapshot snapshot, NodeId id) {
        boolean others = false;
        for (Report report : snapshot.reports().values()) {
            if (report instanceof Report.Answered answered
                    && answered.view().size() > 1
                    && answered.self().filter(self -> !self.id().equals(id)).isPresent()) {
                others = true;
                if (answered.view().stream()
                        .anyMatch(node -> node.id().equals(id) && !node.flags().isHandshake())) {
                    return true;
                }
            }
        }
        // If there is no other node to ask, its own view counts, provided
        // that it knows other nodes or is a whole cluster by itself.
        return !others
                && snapshot.reports().values().stream()
                        .anyMatch(report ->
                                report instanceof Report.Answered answered
                                        && (answered.view().size() > 1
                                                || answered.self()
                                                        .filter(self ->
                                                                self.slots().equals(SlotSet.ALL))
                                                        .isPresent()));
    }

    private static Map<NodeId, NodeObservation.Member> answering(ClusterSnapshot snapshot) {
        var answering = new HashMap<NodeId, NodeObservation.Member>();
        for (Report report : snapshot.reports().values()) {
            if (report instanceof Report.Answered answered) {
                answered.self()
                        .ifPresent(self -> answering.put(self.id(), member(self, answered.info())));
            }
        }
        return answering;
    }

    private static NodeObservation.Member member(ClusterNode self, Map<String, String> info) {
        boolean inSync = self.isPrimary() || "up".equals(info.get("master_link_status"));
        return new NodeObservation.Member(self.id(), inSync, Info.isWarmingUp(info));
    }
}
