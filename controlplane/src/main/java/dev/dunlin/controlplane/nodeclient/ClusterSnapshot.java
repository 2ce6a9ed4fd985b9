// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.build.UpgradeRules;
import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.topology.LastPlace;
import dev.dunlin.controlplane.topology.Place;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What all nodes said about the cluster in one round of questions.
///
/// @param topology the joined views: what each node says about itself, and what the others say
///     about nodes that did not answer
/// @param reports the answers by node, of the nodes that were asked
/// @param lastPlaces where members were when they last answered
/// @param emptyNodes for silent members, the last address if an empty node runs there now
public record ClusterSnapshot(
        Topology topology,
        Map<HostPort, Report> reports,
        Map<NodeId, LastPlace> lastPlaces,
        Map<NodeId, HostPort> emptyNodes) {
    /// Copies the maps and keeps them in order.
    public ClusterSnapshot {
        reports = new TreeMap<>(reports);
        lastPlaces = new TreeMap<>(lastPlaces);
        emptyNodes = new TreeMap<>(emptyNodes);
    }

    /// A snapshot without knowledge of earlier ones.
    public ClusterSnapshot(Topology topology, Map<HostPort, Report> reports) {
        this(topology, reports, Map.of(), Map.of());
    }

    /// One node's answer.
    public sealed interface Report {
        /// It answered.
        ///
        /// @param view its `CLUSTER NODES`
        /// @param info its `INFO`
        /// @param clusterInfo its `CLUSTER INFO`
        /// @param settings see [ConfigurationCommands#votersAndPorts]; empty in a cluster with three or more shards
        /// @param unreadable the fields that are left out of `info`, because their values cannot be parsed
        /// @param receivedMs when `info` arrived, by the control plane's clock; 0 if that is not known
        record Answered(
                List<ClusterNode> view,
                Map<String, String> info,
                Map<String, String> clusterInfo,
                Map<String, String> settings,
                List<String> unreadable,
                long receivedMs)
                implements Report {
            /// An answer without a time.
            public Answered(
                    List<ClusterNode> view,
                    Map<String, String> info,
                    Map<String, String> clusterInfo,
                    Map<String, String> settings,
                    List<String> unreadable) {
                this(view, info, clusterInfo, settings, unreadable, 0);
            }

            /// An answer without settings.
            public Answered(
                    List<ClusterNode> view,
                    Map<String, String> info,
                    Map<String, String> clusterInfo) {
                this(view, info, clusterInfo, Map.of(), List.of());
            }

            /// {@return its line about itself}
            public Optional<ClusterNode> self() {
                return view.stream().filter(node -> node.flags().isMyself()).findFirst();
            }

            /// {@return whether the answer came from the node with this id; another node may have
            /// its address now}
            public boolean isOf(NodeId id) {
                return self().filter(self -> self.id().equals(id)).isPresent();
            }

            /// {@return the number in a field of `INFO` or `CLUSTER INFO`, or `otherwise`}
            public long number(String field, long otherwise) {
                String text = info.getOrDefault(field, clusterInfo.get(field));
                try {
                    return text == null ? otherwise : Long.parseLong(text.strip());
                } catch (NumberFormatException _) {
                    return otherwise;
                }
            }
        }

        /// It did not answer.
        ///
        /// @param failure why
        record Silent(NodeException failure) implements Report {}
    }

    /// {@return what the node with this address answered, if it did}
    public Optional<Report.Answered> answered(HostPort address) {
        return reports.get(address) instanceof Report.Answered answered
                ? Optional.of(answered)
                : Optional.empty();
    }

    /// {@return what this member answered; empty also if another node answers at its address}
    public Optional<Report.Answered> answerOf(ClusterNode node) {
        return Optional.ofNullable(node.address())
                .flatMap(this::answered)
                .filter(answer -> answer.isOf(node.id()));
    }

    /// {@return the identity that most members name; empty if none that answers has one}
    public Optional<ClusterIdentity> identity() {
        Map<ClusterIdentity, Long> counts =
                topology.nodes().stream()
                        .flatMap(node -> identityOf(node).stream())
                        .collect(
                                Collectors.groupingBy(identity -> identity, Collectors.counting()));
        return counts.keySet().stream()
                .max(
                        Comparator.<ClusterIdentity>comparingLong(
                                        identity -> counts.getOrDefault(identity, 0L))
                                .thenComparing(ClusterIdentity::label));
    }

    /// {@return the identity that a member names; empty if it has none, or did not answer}
    public Optional<ClusterIdentity> identityOf(ClusterNode node) {
        return answerOf(node).flatMap(answer -> ClusterIdentity.of(answer.clusterInfo()));
    }

    /// {@return the identity of this cluster if it is known not to be `expected`}
    public Optional<ClusterIdentity> otherThan(@Nullable ClusterIdentity expected) {
        return identity().filter(found -> expected != null && !found.isSameCluster(expected));
    }

    /// {@return whether it shows only a node that knows no other and has no slots, such as a new, wiped or removed one}
    public boolean isOfNoCluster() {
        return topology.nodes().size() == 1 && topology.assigned().isEmpty();
    }

    /// {@return whether a recovery has left only one node} Unlike other nodes that are alone, it proves that no other is a member.
    public boolean isOfOnlySurvivor() {
        return topology.nodes().size() == 1
                && !topology.assigned().isEmpty()
                && answerOf(topology.nodes().getFirst())
                        .filter(answer -> answer.number("cluster_lost_nodes", 0) > 0)
                        .isPresent();
    }

    /// {@return why this release must leave the cluster alone, because of a member that answers; empty if there is none}
    public Optional<String> upgradeRefusal() {
        return topology.nodes().stream()
                .flatMap(node -> UpgradeRules.refusal(node.name(), infoOf(node)).stream())
                .findFirst();
    }

    /// {@return whether the newest stored configuration has the declaration} Nodes of 1.3.0 may not show it.
    public boolean declares(Declaration declaration) {
        return topology.nodes().stream()
                .map(this::infoOf)
                .filter(info -> info.containsKey(declaration.field()))
                .max(Comparator.comparingLong(Info::configurationVersion))
                .filter(info -> Info.number(info, declaration.field(), 0) == 1)
                .isPresent();
    }

    public Set<Declaration> declarations() {
        return Stream.of(Declaration.values()).filter(this::declares).collect(Collectors.toSet());
    }

    /// {@return whether every member has answered, and would show the declaration}
    public boolean allShow(Declaration declaration) {
        return topology.nodes().stream()
                .allMatch(node -> infoOf(node).containsKey(declaration.field()));
    }

    /// {@return a member's `INFO`; empty if it did not answer}
    public Map<String, String> infoOf(ClusterNode node) {
        return answerOf(node).map(Report.Answered::info).orElse(Map.of());
    }

    /// {@return the time from which the ages in a member's `INFO` count back, or `otherwise` if it is not known}
    public long receivedMs(ClusterNode node, long otherwise) {
        return answerOf(node)
                .map(Report.Answered::receivedMs)
                .filter(unixMs -> unixMs != 0)
                .orElse(otherwise);
    }

    /// {@return whether a member may only be slow: its answer is still awaited, and no node suspects it}
    public boolean isLate(ClusterNode node) {
        return !node.flags().isFailed()
                && !node.flags().isSuspected()
                && silence(node.address())
                        .filter(failure -> failure.reason() == NodeException.Reason.LATE)
                        .isPresent();
    }

    /// {@return whether a member says that it loads its data} Some releases of Redis say so by refusing CLUSTER NODES.
    public boolean isLoading(ClusterNode node) {
        return Info.number(infoOf(node), "loading", 0) > 0
                || silence(node.address())
                        .filter(failure -> failure.shows(NodeException.Fact.LOADS_DATA))
                        .isPresent();
    }

    /// {@return one of [Report.Answered#settings]; empty if it is not known}
    public String settingOf(ClusterNode node, String name) {
        return answerOf(node).map(answer -> answer.settings().get(name)).orElse("");
    }

    /// {@return where the node with this address runs}
    public Place placeOf(HostPort address) {
        return Place.of(address, answered(address).map(Report.Answered::info).orElse(Map.of()));
    }

    /// {@return where a member runs, or where it last answered}
    public Place placeOf(ClusterNode node) {
        LastPlace last = lastPlaces.get(node.id());
        if (last != null && answerOf(node).isEmpty()) {
            return last.place();
        }
        return node.address() == null ? new Place("", node.id().value()) : placeOf(node.address());
    }

    /// {@return a member's address, or the one that it had before it became `noaddr`; empty if nobody remembers it}
    public Optional<HostPort> lastAddressOf(ClusterNode node) {
        return Optional.ofNullable(node.address())
                .or(() -> reportedAddressOf(node))
                .or(() -> Optional.ofNullable(lastPlaces.get(node.id())).map(LastPlace::address));
    }

    private Optional<HostPort> reportedAddressOf(ClusterNode node) {
        String field = ClusterNode.LOST_ADDRESS_PREFIX + node.id();
        return topology.nodes().stream()
                .flatMap(other -> answerOf(other).stream())
                .map(answer -> answer.clusterInfo().getOrDefault(field, ""))
                .flatMap(text -> Stream.ofNullable(HostPort.parse(text)))
                .findFirst();
    }

    /// {@return the last address of a member if an empty node runs there, as after its server was reinstalled}
    public Optional<HostPort> emptyNodeAt(ClusterNode member) {
        return Optional.ofNullable(emptyNodes.get(member.id()));
    }

    /// {@return the present primary of the shard in which a member last answered; empty if it answers or has slots}
    public Optional<ClusterNode> lastShardOf(ClusterNode node) {
        return Optional.ofNullable(lastPlaces.get(node.id()))
                .filter(last ->
                        last.slot() >= 0 && node.slots().isEmpty() && answerOf(node).isEmpty())
                .flatMap(last -> topology.ownerOf(last.slot()));
    }

    /// {@return whether a shard has replicas, and all its nodes are in one zone although the cluster has several}
    public boolean isInOneZone(ClusterNode primary) {
        List<ClusterNode> shard = topology.shardOf(primary);
        Place place = placeOf(primary);
        return shard.size() > 1
                && shard.stream().allMatch(node -> placeOf(node).sharesZone(place))
                && topology.nodes().stream()
                        .map(this::placeOf)
                        .anyMatch(other -> !other.zone().isEmpty() && !other.sharesZone(place));
    }

    /// {@return the addresses of the members that match and have answered}
    public List<HostPort> answering(Predicate<ClusterNode> wanted) {
        return topology.nodes().stream()
                .filter(node -> answerOf(node).isPresent() && wanted.test(node))
                .map(node -> Objects.requireNonNull(node.address()))
                .sorted()
                .toList();
    }

    /// {@return whether a node answers and says that the cluster is ok}
    public boolean serves(ClusterNode node) {
        return answerOf(node)
                .filter(answer -> "ok".equals(answer.clusterInfo().get("cluster_state")))
                .isPresent();
    }

    /// {@return the slots whose owner answers and says that it serves them}
    public SlotSet served() {
        var served = SlotSet.builder();
        for (ClusterNode node : topology.primaries()) {
            if (serves(node)) {
                served.addAll(node.slots());
            }
        }
        return served.build();
    }

    /// {@return why the node with this address did not answer, if it was asked and did not}
    public Optional<NodeException> silence(@Nullable HostPort address) {
        return address != null
                        && reports.get(address) instanceof Report.Silent(NodeException failure)
                ? Optional.of(failure)
                : Optional.empty();
    }

    /// {@return the open slots by the primary that reports them}
    public Map<NodeId, List<OpenSlot>> openSlots() {
        var open = new TreeMap<NodeId, List<OpenSlot>>();
        for (ClusterNode node : topology.primaries()) {
            if (!node.openSlots().isEmpty()) {
                open.put(node.id(), node.openSlots());
            }
        }
        return open;
    }

    /// {@return whether every node that answered sees the same owners, all slots are owned, and all
    /// say that the state is ok}
    public boolean agreed() {
        return disagreeing().isEmpty()
                && topology.assigned().equals(SlotSet.ALL)
                && reports.values().stream()
                        .filter(Report.Answered.class::isInstance)
                        .map(Report.Answered.class::cast)
                        .allMatch(report -> "ok".equals(report.clusterInfo().get("cluster_state")));
    }

    /// {@return the nodes whose view of owners, roles or members differs from the joined one}
    ///
    /// Members that have no slots and do not answer are left out. Gossip does not say whom a replica
    /// follows, so a node that has joined since such a member went down could never agree.
    public List<HostPort> disagreeing() {
        Set<NodeId> absent =
                topology.nodes().stream()
                        .filter(node -> node.slots().isEmpty() && answerOf(node).isEmpty())
                        .map(ClusterNode::id)
                        .collect(Collectors.toSet());
        String joined = fingerprint(topology.nodes(), absent);
        return reports.entrySet().stream()
                .filter(entry ->
                        entry.getValue() instanceof Report.Answered answered
                                && !fingerprint(answered.view(), absent).equals(joined))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static String fingerprint(List<ClusterNode> view, Set<NodeId> without) {
        return new Topology(view.stream().filter(node -> !without.contains(node.id())).toList())
                .fingerprint();
    }
}
