// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.discovery.Candidate.Standing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Decides which addresses to ask, and which node's view describes the cluster. The caller does the asking.
///
/// An address proves nothing, because machines are replaced and their addresses are reused. So a remembered address counts only if its
/// node is in the remembered cluster, and a node counts only if its peers still list it.
///
/// Thread: the caller's. An instance is for one search, because it keeps the answers.
public final class SearchRules {
    /// The way to the nodes. It keeps the reasons why nodes do not answer, for the caller's message.
    public interface Network {
        /// {@return empty if the node does not answer} For a port that hides its cluster, it is the view at the client port; see [PortRules].
        Optional<ServerView> ask(HostPort address);

        /// Asks the peers of a node at once. {@return the views of those that answer}
        ///
        /// @param peers the most important first; it may leave out the last ones
        /// @param enough says when it may stop waiting, from the views so far and the number of peers that were asked
        List<ServerView> askPeers(ServerView node, List<HostPort> peers, Enough enough);
    }

    /// See [Network#askPeers].
    @FunctionalInterface
    public interface Enough {
        boolean test(List<ServerView> views, int asked);
    }

    /// @param leads peers that may know better, the most promising first
    private record Verdict(Candidate candidate, List<HostPort> leads) {}

    private final Network network;
    private final Map<HostPort, Optional<ServerView>> views = new LinkedHashMap<>();
    private final Map<HostPort, Verdict> verdicts = new HashMap<>();

    public SearchRules(Network network) {
        this.network = network;
    }

    /// The first search of a command. {@return the best node; empty if none that answers may be used}
    ///
    /// @param clusterId of the only cluster that is wanted; if it is empty, the seeds decide which one is meant
    /// @param remembered is called only if no seed leads to the cluster
    public Optional<Candidate> first(
            List<HostPort> seeds, String clusterId, Supplier<KnownCluster> remembered) {
        Predicate<Candidate> wanted =
                found -> clusterId.isEmpty() || clusterId.equals(found.clusterId());
        Optional<Candidate> ofSeeds = best(seeds, clusterId, wanted);
        if (ofSeeds.filter(Candidate::isCurrent).isPresent()) {
            return ofSeeds;
        }
        KnownCluster known = remembered.get();
        Optional<Candidate> ofKnown =
                clusterId.isEmpty()
                        ? best(known.addresses(), known.id(), known::includes)
                        : best(known.addresses(), clusterId, wanted);
        return Stream.concat(ofSeeds.stream(), ofKnown.stream())
                .min(Comparator.comparing(Candidate::standing));
    }

    /// {@return `found`, or a node that has left it behind} Call it with the result of [#first].
    ///
    /// A node whose peers are all silent is either the only survivor, or a removed node whose peers have been replaced too. It is the
    /// second if its cluster lives on elsewhere without it.
    public Candidate unlessOutdated(
            Candidate found, List<HostPort> seeds, Supplier<KnownCluster> remembered) {
        String id = found.clusterId();
        if (!found.isolated() || id.isEmpty()) {
            return found;
        }
        var elsewhere = new ArrayList<>(seeds);
        KnownCluster known = remembered.get();
        if (known.id().equals(id)) {
            elsewhere.addAll(known.addresses());
        }
        elsewhere.removeAll(found.view().members());
        return best(
                        elsewhere,
                        id,
                        other ->
                                other.clusterId().equals(id)
                                        && !other.isolated()
                                        && other.view().currentEpoch()
                                                >= found.view().currentEpoch())
                .filter(Candidate::isCurrent)
                .orElse(found);
    }

    /// Compares the result of a search for a cluster id with the members of the last run.
    ///
    /// Old machines that reach no member can confirm each other, or be recovered by mistake. They then look like a healthy cluster with
    /// the right id. So a node that was not a member last time gives way to members that run without it, unless its epoch is higher. After a
    /// recovery, even that proves nothing, because a recovery raises the epoch on either side.
    ///
    /// It asks no further node while the members are unchanged, except for other seeds after a recovery.
    public Choice compare(Candidate found, List<HostPort> seeds, List<HostPort> lastMembers) {
        ServerView view = found.view();
        String id = found.clusterId();
        if (!found.isCurrent() || id.isEmpty()) {
            return new Choice.Clear(found);
        }
        var elsewhere = new ArrayList<>(lastMembers);
        if (view.knowsOfRecovery()) {
            elsewhere.addAll(seeds);
        }
        elsewhere.removeAll(view.members());
        Candidate other =
                best(
                                elsewhere,
                                id,
                                each ->
                                        each.clusterId().equals(id)
                                                && !each.isolated()
                                                && !each.view().lists(view))
                        .filter(Candidate::isCurrent)
                        .orElse(null);
        boolean isNew = !lastMembers.isEmpty() && !view.isAmong(lastMembers);
        if (other == null) {
            return isNew && view.isOnlySurvivor()
                    ? new Choice.Unconfirmed(found)
                    : new Choice.Clear(found);
        }
        boolean isAhead =
                view.currentEpoch() > other.view().currentEpoch() && !view.knowsOfRecovery();
        return isNew && !isAhead && other.view().isAmong(lastMembers)
                ? new Choice.Split(other, found)
                : new Choice.Split(found, other);
    }

    /// A later search, when the seeds may have left the cluster. {@return the same as [#first]}
    ///
    /// Another cluster is accepted only if the last one is gone, and then only through a seed, or if it has most nodes of the last one. The
    /// same nodes get a new id after a rollback and a second upgrade.
    public Optional<Candidate> again(KnownCluster last, List<HostPort> seeds) {
        List<HostPort> all = Stream.concat(last.addresses().stream(), seeds.stream()).toList();
        if (last.isUnknown()) {
            return best(all, "", _ -> true);
        }
        return best(all, last.id(), last::includes)
                .filter(Candidate::isCurrent)
                .or(() -> best(all, "", last::hasMostNodesIn).filter(Candidate::isCurrent))
                .or(() -> best(seeds, "", _ -> true).filter(Candidate::isCurrent))
                .or(() ->
                        best(
                                all,
                                "",
                                found ->
                                        found.standing() == Standing.BLANK
                                                || last.includes(found)
                                                || isOfSeed(found, seeds)));
    }

    /// {@return what was answered when this address was asked} It may be the view of another port.
    public Optional<ServerView> answerOf(HostPort address) {
        return views.getOrDefault(address, Optional.empty());
    }

    boolean isOfSeed(Candidate found, List<HostPort> seeds) {
        return seeds.stream()
                .map(seed -> answerOf(seed).map(ServerView::address).orElse(seed))
                .anyMatch(found.address()::equals);
    }

    /// {@return the views of the nodes that have answered, in the order of the questions}
    public List<ServerView> answers() {
        return views.values().stream().flatMap(Optional::stream).toList();
    }

    /// @param clusterId unless it is empty, a node with another one is passed over, so that its peers do not get the login
    private Optional<Candidate> best(
            List<HostPort> addresses, String clusterId, Predicate<Candidate> wanted) {
        var left = new ArrayDeque<>(addresses);
        var visited = new HashSet<HostPort>();
        var found = new ArrayList<Candidate>();
        while (!left.isEmpty()) {
            HostPort address = left.removeFirst();
            ServerView view =
                    visited.add(address)
                            ? views.computeIfAbsent(address, network::ask).orElse(null)
                            : null;
            if (view == null || hasOtherId(view, clusterId)) {
                continue;
            }
            Verdict verdict = verdicts.computeIfAbsent(address, _ -> judge(view));
            Candidate candidate = verdict.candidate();
            if (wanted.test(candidate)) {
                // With the id, even a node that is alone is known to be in the cluster.
                if (candidate.endsSearch() || (candidate.isCurrent() && !clusterId.isEmpty())) {
                    return Optional.of(candidate);
                }
                found.add(candidate);
                verdict.leads().reversed().forEach(left::addFirst);
            }
        }
        return found.stream().min(Comparator.comparing(Candidate::standing));
    }

    private static boolean hasOtherId(ServerView view, String clusterId) {
        return !clusterId.isEmpty()
                && view.identity().filter(own -> !own.id().equals(clusterId)).isPresent();
    }

    private Verdict judge(ServerView node) {
        List<HostPort> peers = node.peerAddresses();
        List<ServerView> witnesses =
                peers.isEmpty()
                        ? List.of()
                        : witnesses(
                                node,
                                network.askPeers(
                                        node, peers, (got, asked) -> isDecided(node, got, asked)));
        witnesses.forEach(witness -> views.putIfAbsent(witness.address(), Optional.of(witness)));
        var candidate =
                new Candidate(
                        node,
                        standing(node, witnesses),
                        identity(node, witnesses).orElse(null),
                        !peers.isEmpty() && witnesses.isEmpty());
        return new Verdict(
                candidate,
                witnesses.stream()
                        .sorted(Comparator.comparing(witness -> witness.lists(node)))
                        .map(ServerView::address)
                        .toList());
    }

    /// It takes a majority, because a member that was away may not know a new one yet, and removed nodes still list each other.
    private static Standing standing(ServerView node, List<ServerView> witnesses) {
        if (ServerView.isDeclaredLost(node.clusterInfo())) {
            return Standing.DECLARED_LOST;
        }
        if (node.nodes().isEmpty()) {
            return Standing.SINGLE_SERVER;
        }
        if (node.nodes().size() == 1 && !node.isOnlySurvivor()) {
            return node.hasSlots() ? Standing.ALONE : Standing.BLANK;
        }
        return 2 * listing(node, witnesses) < witnesses.size() ? Standing.REMOVED : Standing.MEMBER;
    }

    private static boolean isDecided(ServerView node, List<ServerView> answers, int asked) {
        List<ServerView> witnesses = witnesses(node, answers);
        long listing = listing(node, witnesses);
        return identity(node, witnesses).isPresent()
                && (2 * listing >= asked || 2 * (witnesses.size() - listing) > asked);
    }

    private static long listing(ServerView node, List<ServerView> witnesses) {
        return witnesses.stream().filter(witness -> witness.lists(node)).count();
    }

    private static Optional<ClusterIdentity> identity(ServerView node, List<ServerView> witnesses) {
        return Stream.concat(Stream.of(node), witnesses.stream())
                .flatMap(view -> view.identity().stream())
                .findFirst();
    }

    /// {@return those of the answers that come from the node's cluster}
    private static List<ServerView> witnesses(ServerView node, List<ServerView> answers) {
        return answers.stream()
                .filter(peer -> !ServerView.isDeclaredLost(peer.clusterInfo()))
                .filter(peer -> isSameCluster(node, peer))
                .toList();
    }

    /// Without ids, it is not enough that the node lists the peer, which may have been reset and put into another cluster since.
    private static boolean isSameCluster(ServerView node, ServerView peer) {
        if (node.identity().isPresent() && peer.identity().isPresent()) {
            return node.identity().get().isSameCluster(peer.identity().get());
        }
        return node.lists(peer)
                && (peer.isOnlySurvivor()
                        || peer.peers().map(ClusterNode::id).anyMatch(node.nodeIds()::contains));
    }
}
