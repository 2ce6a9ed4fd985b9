// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/// Asks every node and joins their answers into one view.
///
/// Ownership is decided as the nodes decide it: the claim with the greater config epoch wins. What
/// a node says about itself counts for its role and its open slots.
public final class ClusterReader {
    static final String DECLARED_LOST = "the cluster was recovered without this node";
    static final String REPLACED = "another node has this address now";

    private final NodeClient client;
    private final Round round;
    private final Set<NodeId> unasked;

    /// `threads` provides the threads for each round of requests.
    public ClusterReader(NodeClient client, Supplier<ExecutorService> threads) {
        this(client, new Round(threads), Set.of());
    }

    private ClusterReader(NodeClient client, Round round, Set<NodeId> unasked) {
        this.client = client;
        this.round = round;
        this.unasked = unasked;
    }

    /// {@return a reader that does not ask these members, because they were declared lost} A frozen one would delay each read by a timeout.
    public ClusterReader without(Set<NodeId> lost) {
        return new ClusterReader(client, round, Set.copyOf(lost));
    }

    /// {@return the cluster that the first of `seeds` to answer belongs to; all its members are
    /// asked}
    ///
    /// A seed that knows no other node is used only if no other seed knows more: it may have been
    /// removed from the cluster. Among those, one with slots comes first: it may be the only survivor, beside a reinstalled server.
    /// The only survivor of a recovery is used at once, because the other seeds are lost.
    /// Throws [NodeException] when no seed answers.
    public ClusterSnapshot read(Collection<HostPort> seeds) throws NodeException {
        NodeException last = null;
        ClusterSnapshot alone = null;
        for (HostPort seed : seeds) {
            try {
                var view = client.clusterNodes(seed);
                if (view.size() > 1) {
                    return readFromMember(view, seed);
                }
                boolean hasSlots = view.stream().anyMatch(node -> !node.slots().isEmpty());
                if (alone == null || (hasSlots && alone.topology().assigned().isEmpty())) {
                    alone = readFrom(view, seed);
                    if (alone.isOfOnlySurvivor()) {
                        return alone;
                    }
                }
            } catch (NodeException e) {
                // An authentication error is more useful to report than a node that is down.
                last = last != null && last.reason() == Reason.DENIED ? last : e;
            }
        }
        if (alone != null) {
            return alone;
        }
        if (last == null) {
            throw new IllegalArgumentException("no node to ask");
        }
        throw last;
    }

    /// Throws unless a node answers at each of these addresses.
    ///
    /// @param unknownNode the node in no cluster that has answered, for the message
    public void requireAnswers(Collection<HostPort> addresses, String unknownNode)
            throws NodeException {
        Optional<NodeException> failure =
                round.ask(addresses, this::failure).values().stream()
                        .flatMap(Optional::stream)
                        .min(Comparator.comparing(found -> found.reason() != Reason.DENIED));
        if (failure.isPresent()) {
            throw failure.get()
                    .adding(
                            "; " + unknownNode + " answers, but is in no cluster",
                            "start the members that are down; only if all their files are gone, create a new cluster and restore a backup");
        }
    }

    private Optional<NodeException> failure(HostPort address) {
        try {
            var _ = client.clusterNodes(address);
            return Optional.empty();
        } catch (NodeException e) {
            return Optional.of(e);
        }
    }

    /// {@return whether the node with this `CLUSTER INFO` has heard that a recovery declared it lost}
    public static boolean isDeclaredLost(Map<String, String> clusterInfo) {
        return clusterInfo.containsKey("cluster_declared_lost");
    }

    public Round round() {
        return round;
    }

    /// {@return the configuration of each node that answers}
    public Map<HostPort, NodeConfiguration> configurations(Collection<HostPort> nodes) {
        var answered = new TreeMap<HostPort, NodeConfiguration>();
        round.ask(nodes, this::configuration)
                .forEach((node, answer) -> answer.ifPresent(found -> answered.put(node, found)));
        return answered;
    }

    /// {@return the snapshot with its [ClusterSnapshot#emptyNodes]}
    public ClusterSnapshot withEmptyNodes(ClusterSnapshot snapshot) {
        var survivors = new Survivors(snapshot);
        var found = new TreeMap<NodeId, HostPort>();
        for (ClusterNode node : survivors.silent()) {
            if (node.address() == null || survivors.isReplaced(node)) {
                snapshot.lastAddressOf(node).ifPresent(address -> found.put(node.id(), address));
            }
        }
        if (found.isEmpty()) {
            return snapshot;
        }
        Map<HostPort, Boolean> empty = round.ask(new TreeSet<>(found.values()), this::isEmpty);
        found.values().removeIf(address -> !empty.getOrDefault(address, false));
        return new ClusterSnapshot(
                snapshot.topology(), snapshot.reports(), snapshot.lastPlaces(), found);
    }

    private boolean isEmpty(HostPort address) {
        try {
            List<ClusterNode> view = client.clusterNodes(address);
            return view.size() == 1
                    && view.getFirst().slots().isEmpty()
                    && Info.keys(client.info(address)) == 0;
        } catch (NodeException _) {
            // The member is reported as unreachable either way.
            return false;
        }
    }

    /// {@return what answers at these addresses, which are those of lost nodes}
    public Map<HostPort, FormerMember> formerMembers(Collection<HostPort> addresses) {
        var answered = new TreeMap<HostPort, FormerMember>();
        round.ask(addresses, this::formerMember)
                .forEach((node, answer) -> answer.ifPresent(found -> answered.put(node, found)));
        return answered;
    }

    private Optional<FormerMember> formerMember(HostPort node) {
        try {
            Map<String, String> clusterInfo = client.clusterInfo(node);
            // Until it has heard of its loss, it is no different from a node that is down.
            boolean undecided =
                    !isDeclaredLost(clusterInfo)
                            && Info.number(clusterInfo, "cluster_known_nodes", 1) > 1;
            if (undecided) {
                return Optional.empty();
            }
            Map<String, String> info = client.info(node);
            return Optional.of(
                    new FormerMember(
                            isDeclaredLost(clusterInfo),
                            UnreadableFields.without(info, UnreadableFields.of(info))));
        } catch (NodeException _) {
            // The inventory lists it as unreachable.
            return Optional.empty();
        }
    }

    private Optional<NodeConfiguration> configuration(HostPort node) {
        try {
            return Optional.of(client.configuration(node));
        } catch (NodeException _) {
            // The checks on a snapshot report nodes that do not answer.
            return Optional.empty();
        }
    }

    /// The view of a node that was declared lost is from before the recovery. It serves only to find a member.
    private ClusterSnapshot readFromMember(List<ClusterNode> view, HostPort seed)
            throws NodeException {
        ClusterSnapshot snapshot = readFrom(view, seed);
        Optional<NodeException> lost =
                snapshot.silence(seed).filter(failure -> failure.text().contains(DECLARED_LOST));
        if (lost.isEmpty()) {
            return snapshot;
        }
        HostPort member = snapshot.answering(_ -> true).stream().findFirst().orElseThrow(lost::get);
        return readFrom(client.clusterNodes(member), member);
    }

    private ClusterSnapshot readFrom(List<ClusterNode> first, HostPort seed) {
        var members = new TreeMap<HostPort, Set<NodeId>>();
        for (ClusterNode node : first) {
            HostPort address =
                    node.flags().isMyself() && node.address() == null ? seed : node.address();
            if (address != null && !node.flags().isHandshake()) {
                members.computeIfAbsent(address, _ -> new HashSet<>()).add(node.id());
            }
        }
        var reports =
                round.ask(
                        members.keySet(),
                        address -> report(address, members.getOrDefault(address, Set.of())));
        Map<HostPort, Report> ofMembers = OtherClusters.silenced(first, reports);
        return new ClusterSnapshot(join(first, ofMembers), ofMembers);
    }

    /// A node that lost its volume comes back at its old address with another id, and knows nothing
    /// about the cluster. Then the member that we expected there counts as unreachable.
    private Report report(HostPort address, Set<NodeId> expected) {
        if (unasked.containsAll(expected)) {
            return new Report.Silent(new NodeException(address, Reason.UNREACHABLE, DECLARED_LOST));
        }
        try {
            var view = new ArrayList<ClusterNode>();
            for (ClusterNode node : client.clusterNodes(address)) {
                // Until a node has met another one, it does not know its own address.
                view.add(
                        node.flags().isMyself() && node.address() == null
                                ? at(node, address)
                                : node);
            }
            boolean another =
                    view.stream()
                            .anyMatch(node ->
                                    node.flags().isMyself() && !expected.contains(node.id()));
            if (another && view.size() == 1) {
                return new Report.Silent(new NodeException(address, Reason.UNREACHABLE, REPLACED));
            }
            Map<String, String> info = client.info(address);
            Map<String, String> clusterInfo = client.clusterInfo(address);
            if (isDeclaredLost(clusterInfo)) {
                return new Report.Silent(
                        new NodeException(address, Reason.UNREACHABLE, DECLARED_LOST));
            }
            List<String> unreadable = UnreadableFields.of(info);
            return new Report.Answered(
                    view,
                    UnreadableFields.without(info, unreadable),
                    clusterInfo,
                    Voting.hasFewShards(view)
                            ? new ConfigurationCommands(client).votersAndPorts(address, info)
                            : Map.of(),
                    unreadable);
        } catch (NodeException e) {
            return new Report.Silent(e);
        }
    }

    private static ClusterNode at(ClusterNode node, HostPort address) {
        return new ClusterNode(
                node.id(),
                address,
                node.hostname(),
                node.busPort(),
                node.flags(),
                node.primary(),
                node.configEpoch(),
                node.connected(),
                node.slots(),
                node.openSlots());
    }

    private static Topology join(List<ClusterNode> first, Map<HostPort, Report> reports) {
        var views = new ArrayList<List<ClusterNode>>();
        views.add(first);
        var known = new HashMap<NodeId, ClusterNode>();
        first.forEach(node -> known.putIfAbsent(node.id(), node));
        for (Report report : reports.values()) {
            if (report instanceof Report.Answered answered) {
                views.add(answered.view());
                answered.view().forEach(node -> known.putIfAbsent(node.id(), node));
                answered.self().ifPresent(self -> known.put(self.id(), self));
            }
        }
        var owners = owners(views);
        Map<NodeId, Set<Integer>> failureFlags = failureFlags(views);
        var nodes = new ArrayList<ClusterNode>();
        for (ClusterNode node : known.values()) {
            if (node.flags().isHandshake()) {
                continue;
            }
            nodes.add(
                    joined(
                            node,
                            owners.getOrDefault(node.id(), SlotSet.EMPTY),
                            failureFlags.getOrDefault(node.id(), Set.of())));
        }
        return new Topology(nodes);
    }

    /// {@return the slots of each owner. The claim with the greatest epoch wins, and among equal
    /// epochs the smallest id, so that the result does not depend on the order of the views}
    private static Map<NodeId, SlotSet> owners(List<List<ClusterNode>> views) {
        var claims = new TreeMap<Long, Map<NodeId, SlotSet>>();
        for (var view : views) {
            for (ClusterNode node : view) {
                if (!node.slots().isEmpty()) {
                    claims.computeIfAbsent(node.configEpoch(), _ -> new TreeMap<>())
                            .merge(node.id(), node.slots(), SlotSet::union);
                }
            }
        }
        var taken = SlotSet.EMPTY;
        var owners = new HashMap<NodeId, SlotSet>();
        for (var byNode : claims.descendingMap().values()) {
            for (var claim : byNode.entrySet()) {
                var free = claim.getValue().minus(taken);
                owners.merge(claim.getKey(), free, SlotSet::union);
                taken = taken.union(free);
            }
        }
        return owners;
    }

    /// {@return the flags FAIL and PFAIL that each node has in the views of the others}
    private static Map<NodeId, Set<Integer>> failureFlags(List<List<ClusterNode>> views) {
        var flags = new HashMap<NodeId, Set<Integer>>();
        for (var view : views) {
            for (ClusterNode seen : view) {
                if (!seen.flags().isMyself()
                        && (seen.flags().isFailed() || seen.flags().isSuspected())) {
                    flags.computeIfAbsent(seen.id(), _ -> new HashSet<>())
                            .add(seen.flags().isFailed() ? NodeFlags.FAIL : NodeFlags.PFAIL);
                }
            }
        }
        return flags;
    }

    private static ClusterNode joined(ClusterNode node, SlotSet slots, Set<Integer> flags) {
        var joinedFlags = node.flags().without(NodeFlags.MYSELF);
        for (int flag : flags) {
            joinedFlags = joinedFlags.with(flag);
        }
        return new ClusterNode(
                node.id(),
                node.address(),
                node.hostname(),
                node.busPort(),
                joinedFlags,
                node.primary(),
                node.configEpoch(),
                node.connected(),
                slots,
                node.openSlots());
    }
}
