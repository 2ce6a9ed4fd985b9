// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.PersistedNode;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.model.WriteLeaseView;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.FailoverAuthAck;
import dev.dunlin.clusterbus.wire.FailoverAuthRequest;
import dev.dunlin.clusterbus.wire.GossipEntry;
import dev.dunlin.clusterbus.wire.KeeperMessage;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.Pong;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What must hold in every cluster at every instant, whatever happened to it.
///
/// 1. No two primaries serve the same slot at the same time, and no two ever serve it under the same configEpoch.
/// 2. A voter votes once per epoch, even across restarts. Its vote and its epoch are on its disk before it sends them, and so are a
///    keeper's promises and records.
/// 3. currentEpoch, configEpoch and lastVoteEpoch never go back while a process lives, nor below what was on disk when it starts.
///    A node shows a configEpoch as its own only when that is on disk.
/// 4. Once a slot was served under a configEpoch, nobody serves it under an older one: whoever comes back from a disk finds out first
///    that its copy is not the newest.
/// 5. A replica that is elected has followed its primary since it started, and not too long ago (`cluster-replica-validity-factor`),
///    or its primary has nominated it. Where only processes fail, none of its siblings that was there in time has newer data. The
///    winner of an ordinary CLUSTER FAILOVER has everything that its primary has.
/// 6. A lease counts from no later than the answers of a majority, and a voter stands by its answer, even across restarts: it votes for
///    no replacement until the lease that it has confirmed is over.
/// 7. When faults end, all nodes agree in bounded time: same owners, every slot served, distinct configEpochs.
/// 8. No write is lost that had reached all live copies; see [DataInvariant].
///
/// [#disputed] slots are exempt from rules 1, 4 and 8.
final class ClusterInvariants {
    /// How long an election may take, with every attempt, once the data was found to be fresh enough.
    private static final long ELECTION_MS_MAX = 10_000;

    /// How much later than the newest replica the next one asks for votes, at least.
    private static final long HEAD_START_MS = 2_000;

    private record Epochs(long current, long config) {}

    /// The slots of a node at its last check, and until when its lease held then. The result stays good until either changes.
    private record Checked(SlotSet slots, long validUntilMs) {}

    private record Vote(NodeId voter, long epoch) {}

    /// An answer of `voter` that confirmed the lease of `asker`.
    private record Promise(NodeId voter, NodeId asker) {}

    private final SimCluster cluster;
    private final Map<Integer, Epochs> seen = new HashMap<>();
    private final Map<Integer, NodeId> seenIds = new HashMap<>();
    private final HashSet<Vote> votes = new HashSet<>();

    /// For each configEpoch, which nodes have served which slots under it.
    private final TreeMap<Long, Map<Integer, SlotSet>> served = new TreeMap<>();

    private final Map<Integer, Checked> checked = new HashMap<>();

    /// The nodes whose last request for votes was for a manual failover.
    private final HashSet<Integer> manualCandidates = new HashSet<>();

    /// When each promise was made last, in true time. Unlike the voter, we do not forget them when it restarts.
    private final Map<Promise, Long> promisedMs = new HashMap<>();

    /// The view of each node in which its lease was checked last.
    private final Map<Integer, ClusterView> leases = new HashMap<>();

    /// Slots that two nodes may serve, until all nodes agree on one of them. That is so during a key-by-key migration, in a shard
    /// in which an operator has used FORCE, everywhere after TAKEOVER, and in the case of [SlotMigration#leads].
    SlotSet disputed = SlotSet.EMPTY;

    /// Disputed slots that an operator is still working on.
    SlotSet pinned = SlotSet.EMPTY;

    /// By disputed slot, the nodes that may have a claim on their disks.
    private final Map<Integer, List<SimNode>> parties = new TreeMap<>();

    /// Whether only processes and machines fail, so that of several replicas the one with the newest data must win.
    boolean networkIsGood;

    ClusterInvariants(SimCluster cluster) {
        this.cluster = cluster;
    }

    void dispute(SlotSet slots, SimNode... nodes) {
        cluster.trace.say(cluster.clock, "--", "--- disputed: " + slots);
        disputed = disputed.union(slots);
        for (int slot : DataSet.SLOTS) {
            if (slots.contains(slot)) {
                parties.computeIfAbsent(slot, _ -> new ArrayList<>()).addAll(List.of(nodes));
            }
        }
    }

    /// Ends the disputes on which all nodes agree. From then on all rules hold for those slots again.
    void settleDisputes() {
        for (int slot : DataSet.SLOTS) {
            List<SimNode> nodes = parties.get(slot);
            if (nodes != null
                    && !pinned.contains(slot)
                    && cluster.agreeOn(slot, nodes.toArray(SimNode[]::new))) {
                parties.remove(slot);
                disputed = disputed.without(slot);
                served.values()
                        .forEach(byNode -> byNode.replaceAll((_, slots) -> slots.without(slot)));
            }
        }
    }

    /// `node` has got the FAIL message that a restarted primary sends about itself. That primary has no lease.
    void stepsDown(SimNode node, Fail message) {
        promisedMs.remove(new Promise(node.id(), message.failed()));
        SimNode primary = cluster.byId(message.failed());
        if (primary != null && message.header().messageFlags().has(MessageFlags.FORCE_ACK)) {
            node.nominated = true;
            cluster.data.recovered(primary);
        }
    }

    void forgetRun(SimNode node) {
        checked.remove(node.index);
        leases.remove(node.index);
    }

    void restarted(SimNode node) {
        seen.remove(node.index);
    }

    void afterStep(SimNode node) {
        if (!node.running()) {
            return;
        }
        epochsNeverGoBack(node);
        leaseRestsOnPromises(node);
        slotsHaveOneServer(node);
    }

    private void epochsNeverGoBack(SimNode node) {
        ClusterView view = node.view();
        NodeView me = view.me();
        // CLUSTER RESET HARD makes a new node.
        Epochs before =
                view.myself().equals(seenIds.put(node.index, view.myself()))
                        ? seen.get(node.index)
                        : null;
        long config = me.isPrimary() ? me.configEpoch() : before == null ? 0 : before.config;
        if (before != null && before.current == view.currentEpoch() && before.config == config) {
            return;
        }
        var now = new Epochs(view.currentEpoch(), config);
        if (before != null) {
            check(
                    now.current >= before.current,
                    node,
                    () -> "currentEpoch went back from " + before.current + " to " + now.current);
            check(
                    now.config >= before.config,
                    node,
                    () -> "configEpoch went back from " + before.config + " to " + now.config);
        }
        seen.put(node.index, now);
    }

    /// A lease is judged by the voters at its start, also if a save keeps that view from being published.
    @SuppressWarnings("ReferenceEquality") // Each view is published once.
    private void leaseRestsOnPromises(SimNode node) {
        ClusterView view = node.newestView();
        ClusterView before = leases.put(node.index, view);
        WriteLeaseView lease = view.lease();
        if (view == before
                || !lease.validAt(node.nowMs())
                || lease.equals(WriteLeaseView.UNLIMITED)
                // The first other primaries have just got slots, and have not been asked yet.
                || (before != null && WriteLeaseView.UNLIMITED.equals(before.lease()))) {
            return;
        }
        boolean replaceable = false;
        var answersMs = new ArrayList<Long>();

        boolean allVote = node.config.voterSet() == VoterSet.ALL;
        for (NodeView other : view.nodes().values()) {
            if (other.flags().isHandshake() || node.declaredLost.contains(other.id())) {
                continue;
            }
            replaceable |= view.myself().equals(other.primary());
            if ((allVote || (other.isPrimary() && !other.slots().isEmpty()))
                    && !other.id().equals(view.myself())) {
                answersMs.add(promisedMs.getOrDefault(new Promise(other.id(), view.myself()), 0L));
            }
        }
        int needed = (answersMs.size() + 1) / 2;
        if (needed == 0) {
            return;
        }
        answersMs.sort(Comparator.reverseOrder());
        long sinceMs = node.trueMs(lease.confirmedSinceMs());
        check(
                // A lease that is kept or cut short rests on those who were voters when it began.
                (before != null
                                && lease.confirmedSinceMs() == before.lease().confirmedSinceMs()
                                && lease.validUntilMs() <= before.lease().validUntilMs())
                        || sinceMs <= answersMs.get(needed - 1),
                node,
                () ->
                        "its lease counts from "
                                + (sinceMs - answersMs.get(needed - 1))
                                + " ms after the answers of a majority");
        check(
                !replaceable
                        || lease.validUntilMs() - lease.confirmedSinceMs() <= node.config.leaseMs(),
                node,
                () -> "its lease is longer than what others promise");
    }

    /// A node that begins to serve, or serves other slots than before, is compared with all others.
    private void slotsHaveOneServer(SimNode node) {
        if (!node.serves()) {
            return;
        }
        SlotSet slots = node.slots();
        Checked before = checked.get(node.index);
        long validUntilMs = node.view().lease().validUntilMs();
        checked.put(node.index, new Checked(slots, validUntilMs));
        if (slots.isEmpty()
                || (before != null
                        && before.slots.equals(slots)
                        && node.nowMs() < before.validUntilMs)) {
            return;
        }
        cluster.data.check(node);
        for (SimNode other : cluster.nodes()) {
            if (other.index != node.index
                    && other.serves()
                    && slots.intersects(other.slots())
                    && !slots.intersect(other.slots()).minus(disputed).isEmpty()) {
                throw cluster.failure(
                        "n"
                                + node.index
                                + " and n"
                                + other.index
                                + " both serve "
                                + slots.intersect(other.slots()).minus(disputed));
            }
        }
        long epoch = node.view().me().configEpoch();
        Map<Integer, SlotSet> underEpoch = served.computeIfAbsent(epoch, _ -> new TreeMap<>());
        for (Map.Entry<Integer, SlotSet> entry : underEpoch.entrySet()) {
            check(
                    entry.getKey() == node.index
                            || slots.intersect(entry.getValue()).minus(disputed).isEmpty(),
                    node,
                    () -> "epoch " + epoch + " has a second server besides n" + entry.getKey());
        }
        underEpoch.merge(node.index, slots, SlotSet::union);
        served.tailMap(epoch, false)
                .forEach((newer, byNode) ->
                        byNode.forEach((other, theirs) ->
                                check(
                                        slots.intersect(theirs).minus(disputed).isEmpty(),
                                        node,
                                        () ->
                                                "serves under epoch "
                                                        + epoch
                                                        + " what n"
                                                        + other
                                                        + " has served under "
                                                        + newer)));
    }

    /// `node` takes the place of its primary.
    void promoted(SimNode node) {
        SimNode primary = primaryOf(node);
        if (node.promotedByCommand) {
            // TAKEOVER can make a second majority, which then fails over other shards.
            dispute(SlotSet.ALL, cluster.nodes().toArray(SimNode[]::new));
            return;
        }
        if (node.isForced()) {
            dispute(
                    node.engine().view().me().slots(),
                    cluster.nodes().stream()
                            .filter(other -> Objects.equals(other.shard(), node.shard()))
                            .toArray(SimNode[]::new));
            return;
        }
        if (cluster.lossless.isOn) {
            return;
        }
        cluster.data.elected(node, primary);
        if (manualCandidates.contains(node.index)) {
            check(
                    primary == null
                            || !primary.running()
                            || primary.offset() <= node.offset()
                            || !primary.host.data.id().equals(node.host.data.id()),
                    node,
                    () -> "won a manual failover without all writes");
            return;
        }
        if (networkIsGood) {
            newestWins(node);
        }
        if (node.nominated || node.config.replicaValidityFactor() == 0) {
            return;
        }
        check(node.host.hasSynced(), node, () -> "was elected with data of any age");
        long ageMsMax =
                node.config.replicaPingPeriodSeconds() * 1000L
                        + node.config.nodeTimeoutMs() * (node.config.replicaValidityFactor() + 1)
                        + ELECTION_MS_MAX;
        check(
                node.host.dataAgeMs() <= ageMsMax,
                node,
                () -> "was elected with data that is " + node.host.dataAgeMs() + " ms old");
    }

    private @Nullable SimNode primaryOf(SimNode replica) {
        NodeId id = replica.view().me().primary();
        return id == null ? null : cluster.byId(id);
    }

    /// A replica with more data has asked for votes first if it was there for a node timeout, to see that the primary has failed,
    /// and for the time that the older one waits for it.
    private void newestWins(SimNode winner) {
        NodeId primary = winner.view().me().primary();
        boolean anyAge = winner.config.replicaValidityFactor() == 0;
        for (SimNode sibling : cluster.nodes()) {
            if (sibling.running()
                    && sibling.index != winner.index
                    && Objects.equals(sibling.view().me().primary(), primary)
                    && (anyAge || sibling.host.hasSynced())
                    && sibling.upMs() > sibling.config.nodeTimeoutMs() + HEAD_START_MS) {
                check(
                        !sibling.host.data.id().equals(winner.host.data.id())
                                || sibling.offset() <= winner.offset(),
                        winner,
                        () -> "was elected although n" + sibling.index + " has newer data");
            }
        }
    }

    /// A crash must not take back an epoch that CLUSTER NODES has shown as the node's own.
    void beforePublish(SimNode node, ClusterView view, PersistedState synced) {
        long shown = view.me().configEpoch();
        if (shown > node.view().me().configEpoch() && shown > synced.myself().configEpoch()) {
            throw cluster.failure(
                    "n" + node.index + " showed configEpoch " + shown + " before it was on disk");
        }
    }

    /// Called in the step that composes a message. It may be sent later, or never.
    void composed(SimNode node, Effect.Send send) {
        if (send.message() instanceof Pong pong) {
            answered(node, send.link(), pong);
        } else if (send.message() instanceof FailoverAuthAck) {
            standsByItsPromise(node);
        }
    }

    void beforeSend(SimNode node, Effect.Send send, PersistedState synced) {
        if (!(send.message() instanceof BusMessage.Headed headed)) {
            return;
        }
        var header = headed.header();
        PersistedNode disk = synced.myself();
        if (header.isPrimary() && disk.flags().isPrimary()) {
            check(
                    header.configEpoch() <= disk.configEpoch(),
                    node,
                    () ->
                            "spoke of configEpoch "
                                    + header.configEpoch()
                                    + " before it was on disk");
        }
        switch (headed) {
            case FailoverAuthAck ack -> {
                check(
                        synced.lastVoteEpoch() >= ack.header().currentEpoch(),
                        node,
                        () -> "voted before the vote was on disk");
                check(
                        votes.add(new Vote(node.id(), ack.header().currentEpoch())),
                        node,
                        () -> "voted twice in epoch " + ack.header().currentEpoch());
            }
            case FailoverAuthRequest request -> {
                if (request.header().messageFlags().isForceAck()) {
                    manualCandidates.add(node.index);
                } else {
                    manualCandidates.remove(node.index);
                }
                check(
                        synced.currentEpoch() >= request.header().currentEpoch(),
                        node,
                        () -> "asked for votes before the epoch was on disk");
            }
            case KeeperMessage message ->
                    check(
                            isOnDisk(node, message, synced),
                            node,
                            () -> "spoke of " + message.kept() + " before it was on disk");
            default -> {}
        }
    }

    /// An answer as a keeper counts as a promise, and as a copy of the record. A proposer counts itself.
    private static boolean isOnDisk(SimNode node, KeeperMessage message, PersistedState synced) {
        KeptRecord sent = message.kept();
        ShardRecord record = sent.record();
        if (record == null || !record.hasKeeper(node.id())) {
            return true;
        }
        return synced.records().stream()
                .anyMatch(kept ->
                        kept.shard().equals(sent.shard())
                                && !record.isNewerThan(kept.record())
                                && (message.kind() != KeeperMessage.Kind.REPLY
                                        || kept.promisedTerm() >= sent.promisedTerm()));
    }

    /// Notes the promise that `voter` makes if this is the answer to the ping of a primary, and confirms its lease.
    private void answered(SimNode voter, LinkId link, Pong pong) {
        if (!(voter.handling instanceof Event.Received(LinkId from, BusMessage message, long _))
                || !from.equals(link)
                || !(message instanceof BusMessage.Heartbeat ping)
                || ping instanceof Pong
                || !ping.header().isPrimary()) {
            return;
        }
        NodeId asker = ping.header().sender();
        for (GossipEntry entry : pong.gossip().entries()) {
            if (entry.node().equals(asker) && entry.flags().isFailed()) {
                return;
            }
        }
        promisedMs.put(new Promise(voter.id(), asker), voter.handledAtMs);
    }

    private void standsByItsPromise(SimNode voter) {
        if (!(voter.handling instanceof Event.Received(LinkId _, BusMessage message, long _))
                || !(message instanceof FailoverAuthRequest request)
                || request.header().messageFlags().isForceAck()) {
            return;
        }
        NodeView candidate = voter.view().node(request.header().sender());
        NodeId primary = candidate == null ? null : candidate.primary();
        if (primary == null || primary.equals(voter.id())) {
            return;
        }
        long untilMs =
                promisedMs.getOrDefault(new Promise(voter.id(), primary), 0L)
                        + voter.config.leaseMs();
        check(
                voter.handledAtMs >= untilMs,
                voter,
                () ->
                        "voted "
                                + (untilMs - voter.handledAtMs)
                                + " ms before the lease that it had confirmed was over");
    }

    private void check(boolean condition, SimNode node, Supplier<String> message) {
        if (!condition) {
            throw cluster.failure("n" + node.index + ": " + message.get());
        }
    }

    /// {@return what running nodes do not agree on yet, or null}
    @Nullable String disagreement() {
        SimNode reference = null;
        var epochs = new HashMap<Long, SimNode>();
        for (SimNode node : cluster.nodes()) {
            if (!node.running() || node.frozen()) {
                continue;
            }
            ClusterView view = node.view();
            if (!view.health().ok()) {
                return "n" + node.index + " is in state " + view.health().reason();
            }
            if (view.me().isPrimary() && !view.me().slots().isEmpty()) {
                if (!node.serves()) {
                    return "n" + node.index + " does not serve";
                }
                SimNode same = epochs.put(view.me().configEpoch(), node);
                if (same != null) {
                    return "n" + node.index + " and n" + same.index + " have the same configEpoch";
                }
            }
            if (reference == null) {
                reference = node;
            }
            String difference = difference(reference, node);
            if (difference != null) {
                return difference;
            }
        }
        return reference == null ? "nobody runs" : null;
    }

    private @Nullable String difference(SimNode reference, SimNode node) {
        ClusterView one = reference.view();
        ClusterView other = node.view();
        if (other.identity() == null || !other.identity().equals(one.identity())) {
            return "n" + node.index + " has the identity " + other.identity();
        }
        for (int slot = 0; slot < Slot.COUNT; slot++) {
            NodeId owner = other.owners().owner(slot);
            if (owner == null) {
                return "n" + node.index + " knows no owner of slot " + slot;
            }
            if (!Objects.equals(owner, one.owners().owner(slot))) {
                return "n" + node.index + " and n" + reference.index + " differ about slot " + slot;
            }
        }
        for (SimNode third : cluster.nodes()) {
            if (!third.running()) {
                continue;
            }
            NodeView seenThird = other.node(third.id());
            if (seenThird == null) {
                return "n" + node.index + " does not know n" + third.index;
            }
            if (seenThird.isPrimary() != third.view().isPrimary()
                    || !Objects.equals(seenThird.primary(), third.view().me().primary())) {
                return "n" + node.index + " is wrong about the role of n" + third.index;
            }
            if (!third.frozen()
                    && (seenThird.flags().isFailed() || seenThird.flags().isSuspected())) {
                return "n" + node.index + " takes n" + third.index + " for dead";
            }
        }
        return null;
    }
}
