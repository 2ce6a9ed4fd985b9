// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.discovery.Candidate;
import dev.dunlin.base.discovery.PortRules;
import dev.dunlin.base.discovery.SearchRules;
import dev.dunlin.base.discovery.ServerView;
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
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asks every node and joins their answers into one view.
///
/// Ownership is decided as the nodes decide it: the claim with the greater config epoch wins. What
/// a node says about itself counts for its role and its open slots.
public final class ClusterReader {
    private final NodeClient client;
    private final Round round;
    private final Asking asking;
    private final Set<NodeId> unasked;

    /// `threads` provides the threads for each round of requests.
    public ClusterReader(NodeClient client, Supplier<ExecutorService> threads) {
        this(client, new Round(threads), new Asking.UntilTimeout(new Round(threads)), Set.of());
    }

    private ClusterReader(NodeClient client, Round round, Asking asking, Set<NodeId> unasked) {
        this.client = client;
        this.round = round;
        this.asking = asking;
        this.unasked = unasked;
    }

    /// {@return a reader that does not ask these members, because they were declared lost} A frozen one would delay each read by a timeout.
    public ClusterReader without(Set<NodeId> lost) {
        return new ClusterReader(client, round, asking, Set.copyOf(lost));
    }

    /// {@return a reader that does not wait for hung nodes} Keep it, because it learns which these are.
    ///
    /// It may report a slow node as silent, so its snapshots are for showing the cluster, not for changing it.
    public ClusterReader prompt() {
        return new ClusterReader(client, round, new PromptAsking(round), unasked);
    }

    /// {@return the cluster of the node that `search` picks; all its members are asked}
    ///
    /// Throws [NodeException] if it picks none, or one that was declared lost.
    public ClusterSnapshot read(Function<SearchRules, Optional<Candidate>> search)
            throws NodeException {
        var questions = new Questions();
        var rules = new SearchRules(questions);
        Candidate found = search.apply(rules).orElse(null);
        if (found == null) {
            throw questions.failure(rules.answers());
        }
        if (found.standing() == Candidate.Standing.DECLARED_LOST) {
            throw NodeException.declaredLost(found.address());
        }
        return questions.snapshotFrom(found.view());
    }

    /// The questions of one search. The answers of a node's peers become its snapshot, so that a search costs no further round.
    private final class Questions implements SearchRules.Network {
        private final Map<HostPort, Map<HostPort, Report>> rounds = new HashMap<>();
        private @Nullable NodeException failure;

        @Override
        public Optional<ServerView> ask(HostPort address) {
            try {
                return Optional.of(asking.ask(address, ClusterReader.this::viewBehind));
            } catch (NodeException e) {
                failure = failure != null && weight(failure) > weight(e) ? failure : e;
                return Optional.empty();
            }
        }

        @Override
        public List<ServerView> askPeers(
                ServerView node, List<HostPort> peers, SearchRules.Enough enough) {
            Map<HostPort, Report> reports = reportsOf(node);
            var views = new ArrayList<ServerView>();
            for (HostPort peer : peers) {
                if (reports.get(peer) instanceof Report.Answered answer) {
                    views.add(new ServerView(peer, answer.view(), answer.clusterInfo()));
                }
            }
            return views;
        }

        private Map<HostPort, Report> reportsOf(ServerView node) {
            return rounds.computeIfAbsent(node.address(), seed -> askMembers(node.nodes(), seed));
        }

        ClusterSnapshot snapshotFrom(ServerView node) {
            Map<HostPort, Report> ofMembers = OtherClusters.silenced(node.nodes(), reportsOf(node));
            return new ClusterSnapshot(join(node.nodes(), ofMembers), ofMembers);
        }

        /// @param passedOver the nodes that have answered
        NodeException failure(List<ServerView> passedOver) {
            if (failure != null) {
                return failure;
            }
            ServerView other = passedOver.getFirst();
            return new NodeException(
                    other.address(),
                    Reason.UNREACHABLE,
                    "it belongs to another cluster now"
                            + other.identity().map(identity -> ", " + identity.label()).orElse(""));
        }
    }

    /// An authentication error is more useful to report than a node that is down, and so is a node that may still answer.
    private static int weight(NodeException failure) {
        return failure.reason() == Reason.DENIED ? 2 : failure.reason() == Reason.LATE ? 1 : 0;
    }

    private ServerView viewBehind(HostPort address) throws NodeException {
        try {
            return view(address);
        } catch (NodeException refused) {
            return switch (ApplicationPorts.follow(client, refused).orElseThrow(() -> refused)) {
                case PortRules.Found(HostPort clientPort) -> view(clientPort);
                case PortRules.OutOfReach none ->
                        throw new NodeException(
                                address, Reason.UNREACHABLE, none.text(), PortRules.ADVICE);
            };
        }
    }

    private ServerView view(HostPort address) throws NodeException {
        return new ServerView(address, client.clusterNodes(address), client.clusterInfo(address));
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
        // If it does not answer, the member is reported as unreachable either way.
        Map<HostPort, Boolean> empty =
                asking.ask(new TreeSet<>(found.values()), this::isEmpty, _ -> false);
        found.values().removeIf(address -> !empty.getOrDefault(address, false));
        return new ClusterSnapshot(
                snapshot.topology(), snapshot.reports(), snapshot.lastPlaces(), found);
    }

    private boolean isEmpty(HostPort address) throws NodeException {
        List<ClusterNode> view = client.clusterNodes(address);
        return view.size() == 1
                && view.getFirst().slots().isEmpty()
                && Info.keys(client.info(address)) == 0;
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
                    !ServerView.isDeclaredLost(clusterInfo)
                            && Info.number(clusterInfo, "cluster_known_nodes", 1) > 1;
            if (undecided) {
                return Optional.empty();
            }
            Map<String, String> info = client.info(node);
            return Optional.of(
                    new FormerMember(
                            ServerView.isDeclaredLost(clusterInfo),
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

    private Map<HostPort, Report> askMembers(List<ClusterNode> first, HostPort seed) {
        var members = new TreeMap<HostPort, Set<NodeId>>();
        for (ClusterNode node : first) {
            HostPort address =
                    node.flags().isMyself() && node.address() == null ? seed : node.address();
            if (address != null && !node.flags().isHandshake()) {
                members.computeIfAbsent(address, _ -> new HashSet<>()).add(node.id());
            }
        }
        return asking.ask(
                members.keySet(),
                address -> report(address, members.getOrDefault(address, Set.of())),
                Report.Silent::new);
    }

    /// A node that lost its volume comes back at its old address with another id, and knows nothing
    /// about the cluster. Then the member that we expected there counts as unreachable.
    private Report report(HostPort address, Set<NodeId> expected) throws NodeException {
        if (unasked.containsAll(expected)) {
            return new Report.Silent(NodeException.declaredLost(address));
        }
        var view = new ArrayList<ClusterNode>();
        for (ClusterNode node : client.clusterNodes(address)) {
            // Until a node has met another one, it does not know its own address.
            view.add(node.flags().isMyself() && node.address() == null ? at(node, address) : node);
        }
        boolean another =
                view.stream()
                        .anyMatch(node -> node.flags().isMyself() && !expected.contains(node.id()));
        if (another && view.size() == 1) {
            return new Report.Silent(NodeException.replaced(address));
        }
        Map<String, String> info = client.info(address);
        long receivedMs = asking.unixMs();
        Map<String, String> clusterInfo = client.clusterInfo(address);
        if (ServerView.isDeclaredLost(clusterInfo)) {
            return new Report.Silent(NodeException.declaredLost(address));
        }
        List<String> unreadable = UnreadableFields.of(info);
        return new Report.Answered(
                view,
                UnreadableFields.without(info, unreadable),
                clusterInfo,
                Voting.hasFewShards(view)
                        ? new ConfigurationCommands(client).votersAndPorts(address, info)
                        : Map.of(),
                unreadable,
                receivedMs);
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
