// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.feed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.cluster.Ids;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.feed.FeedNotes;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.FeedTransfer;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.PartnerAnswer;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.log.ReceiptLog;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.ReplicationHistory;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.store.keyspace.FeedData;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the marks of the change feed on a primary: which slots the log owns, the time, and the shard's role in a pair of clusters.
///
/// Every write passes [#beforeWrite], so no write precedes the mark that says whether it counts.
///
/// Thread: owned by the node's loop.
public final class ChangeFeed {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);

    /// How often an idle log tells its followers the time.
    private static final long IDLE_MARK_MS = 150;

    /// The backlog takes at most this part of `maxmemory`, and of the memory for the log.
    private static final int BACKLOG_PART = 16;

    private static final byte[] REPLCONF = "REPLCONF".getBytes(US_ASCII);
    private static final byte[] CAPA = "capa".getBytes(US_ASCII);

    /// What the feed needs to know about its node.
    public interface Host {
        /// {@return the node in its cluster, or null before it has joined}
        @Nullable ClusterMember member();

        /// {@return whether this is a primary whose log may grow now}
        boolean mayChange();

        /// {@return the slots that wait for a backup}
        SlotSet heldSlots();

        long unixMs();

        ReceiptLog receiptLog();
    }

    /// A history that this node has begun as a primary.
    private record Begun(ReplicationHistory history, boolean automatically) {}

    private final Keyspace keyspace;
    private final FeedData data;
    private final Replication replication;
    private final ReplicationLog log;
    private final Settings settings;
    private final BufferShares shares;
    private final Host host;
    private final RandomGenerator random;
    private final StoredRole storedRole;
    private final MissingReceipts missingReceipts;

    /// The slots that the target of a migration was asked to take.
    private SlotSet released = SlotSet.EMPTY;

    /// The slots that the log may take without a handover: they migrate key by key, or have never left this node.
    private SlotSet explained = SlotSet.EMPTY;

    /// By slot, the shard from which it comes key by key. It has only slots that are explained.
    private final Map<Integer, String> importedFrom = new HashMap<>();

    /// What the last update has seen; null if the next one is due anyway.
    private @Nullable ClusterView seenView;

    private @Nullable ReplicationHistory seenHistory;

    /// The histories that no mark names yet, the oldest first. There are several if the log could not grow between them.
    private final List<Begun> begun = new ArrayList<>();

    /// Whether the state has changed without a mark.
    private boolean unlogged;

    /// When this shard has got its first slots, while no follower has reported to it; else 0.
    private long joinedMs;

    private long writtenAtMs;
    private long idleAtMs;

    public ChangeFeed(
            Keyspace keyspace,
            Replication replication,
            Settings settings,
            BufferShares shares,
            Host host,
            RandomGenerator random) {
        this.keyspace = keyspace;
        this.data = keyspace.feed();
        this.replication = replication;
        this.log = replication.log();
        this.settings = settings;
        this.shares = shares;
        this.host = host;
        this.random = random;
        this.storedRole = new StoredRole(host::member, data, settings);
        this.missingReceipts = new MissingReceipts(data, settings, host);
    }

    /// {@return the command that logs a mark}
    public static byte[][] mark(String name, String text) {
        return new byte[][] {REPLCONF, CAPA, (name + ":" + text).getBytes(ISO_8859_1)};
    }

    /// Logs the marks that must precede a write to this database.
    @SuppressWarnings(
            "ReferenceEquality") // Views and histories are immutable, and each change is a new one.
    public void beforeWrite(int database) {
        if (!data.isOn()) {
            return;
        }
        ClusterMember member = host.member();
        if (member != null && (member.view() != seenView || replication.history() != seenHistory)) {
            update(member);
        }
        // The time of the loop's turn will not do: the process may have been stopped since.
        long unixMs = host.unixMs();
        if (Math.abs(unixMs - writtenAtMs) >= FeedMarks.TIME_STEP_MS) {
            writtenAtMs = unixMs;
            log.propagate(database, mark(FeedMarks.TIME, Long.toString(unixMs)));
        }
    }

    /// The node has begun a history as a primary.
    ///
    /// @param automatically whether it has won an automatic failover, or was the running primary already
    public void historyBegun(boolean automatically) {
        ReplicationHistory history = replication.history();
        if (!begun.isEmpty() && !begun.getLast().history().id().equals(history.previous())) {
            begun.clear();
        }
        if (begun.size() == FeedState.ANCESTORS_MAX) {
            begun.removeFirst();
        }
        begun.add(new Begun(history, automatically));
        explained = automatically ? explained : SlotSet.EMPTY;
    }

    /// Called at each tick.
    public void tick() {
        replication.keepForFollowers(data.isOn() ? backlogBytes() : 0);
        keepUnconfirmed();
        seenView = null;
        refresh();
        storedRole.tick();
        resumeAsStandby();
        // A shard that has keys is in use. It must not begin to wait when they are deleted.
        if (lacksRequiredRole()
                && data.state().notes().answer().isSilence()
                && !keyspace.isEmpty()
                && serves()) {
            note(notes -> notes.answered(PartnerAnswer.CLEAR));
            log.publish();
        }
        // A primary that may have been replaced must not say that nothing was written.
        if (data.isOn() && replication.asPrimary().acks().followers() > 0 && serves()) {
            markIdle();
        }
    }

    private void keepUnconfirmed() {
        FeedState state = data.state();
        // Later migrations merge the arrivals, so the first time that was seen stays.
        long arrivedMs = state.unconfirmedArrivalMs();
        joinedMs = arrivedMs == 0 || joinedMs == 0 ? arrivedMs : joinedMs;
        boolean active = state.pairing().role() == Pairing.Role.ACTIVE;
        replication.keepUnconfirmed(
                Math.max(state.archivedMs(), active ? 0 : joinedMs),
                Math.max(state.notes().standby().untilMs(), active ? joinedMs : 0),
                host.unixMs());
    }

    /// An emptied shard of a standby needs no follower to become a part of it again. It has no position, so its slots are copied.
    ///
    /// No other role is put into the log in this way, because a demoted shard counts as having all data of its demotion.
    private void resumeAsStandby() {
        Pairing role = clusterRole().pairing();
        ClusterMember member = host.member();
        if (role.role() == Pairing.Role.STANDBY
                && data.state().pairing().equals(Pairing.NONE)
                && keyspace.isEmpty()
                && member != null
                && member.leadsSlots()
                && serves()) {
            pair(role, StandbyPosition.NONE);
            log.publish();
        }
    }

    public ClusterRole clusterRole() {
        return storedRole.refresh();
    }

    /// {@return whether the cluster is a standby, or was demoted or fenced}
    public boolean refusesWrites() {
        return clusterRole().enforcedOn(data.state().pairing()).refusesWrites();
    }

    /// Logs what has changed, unless the log must not grow now.
    public void refresh() {
        ClusterMember member = host.member();
        if (member != null && (data.isOn() || unlogged) && host.mayChange()) {
            update(member);
            log.publish();
        }
        if (member != null && missingReceipts.note(member.view().me().slots())) {
            log.publish();
        }
    }

    /// {@return whether this is the primary of its shard, and its cluster is up}
    public boolean serves() {
        ClusterMember member = host.member();
        return member != null
                && host.mayChange()
                && member.isPrimary()
                && member.mayServe()
                && member.view().health().ok();
    }

    /// {@return whether a shard without a role needs an answer of the other region}
    public static boolean asksPartner(Settings settings) {
        return settings.get(Directives.STANDBY_ASK_PARTNER)
                || settings.get(Directives.STANDBY_REQUIRE_ROLE);
    }

    /// {@return whether `standby-require-role` keeps clients from writing (ADR 71)}
    public boolean awaitsRole() {
        if (!lacksRequiredRole()) {
            return false;
        }
        PartnerAnswer answer = data.state().notes().answer();
        // Only a shard that accepts writes migrates a slot key by key.
        return answer == PartnerAnswer.HAS_DATA
                || (answer.isSilence() && keyspace.isEmpty() && keyspace.openSlots().isEmpty());
    }

    /// A shard without slots needs no role. It gets that of the first migration's source.
    private boolean lacksRequiredRole() {
        if (data.state().pairing().role() != Pairing.Role.NONE
                || !storedRole.isRequired()
                || refusesWrites()) {
            return false;
        }
        ClusterMember member = host.member();
        return member != null && !member.view().myShardSlots().isEmpty();
    }

    private long backlogBytes() {
        long limit = settings.get(Directives.MAX_MEMORY);
        return Math.min(
                Math.min(settings.get(Directives.CHANGE_FEED_BACKLOG_BYTES), shares.logBytes() / 2),
                limit == 0 ? Long.MAX_VALUE : limit / BACKLOG_PART);
    }

    private void markIdle() {
        long unixMs = host.unixMs();
        if (Math.abs(unixMs - Math.max(writtenAtMs, idleAtMs)) >= IDLE_MARK_MS) {
            idleAtMs = unixMs;
            byte[][] words = mark(FeedMarks.IDLE, Long.toString(unixMs));
            log.startControl(words.length);
            Arrays.stream(words).forEach(log::bulk);
            log.endControl();
            log.publish();
        }
    }

    private void update(ClusterMember member) {
        if (!member.isPrimary()) {
            return;
        }
        seenView = member.view();
        FeedState state = data.state();
        FeedState next = state;
        if (state.isOn()) {
            replication.asPrimary().startBacklog();
            ClusterView view = member.view();
            next =
                    inPresentHistory(state.owning(ownedIn(member), keyspace.moving().slots()))
                            .notingBreaks(state, explained, host.unixMs())
                            .notingArrivals(
                                    state,
                                    shardOf(view, view.myself()),
                                    explainedBySource(view),
                                    host.unixMs());
            explained = stillExplained(member.view(), state.owned()).minus(next.owned());
            view.importing()
                    .forEach((slot, source) -> importedFrom.put(slot, shardOf(view, source)));
            importedFrom.keySet().removeIf(slot -> !explained.contains(slot));
            forgetPositions(next.owned().minus(state.owned()).minus(next.handedOver()));
        }
        begun.clear();
        seenHistory = replication.history();
        if (unlogged || !next.equals(state)) {
            store(next);
        }
    }

    private static String shardOf(ClusterView view, NodeId id) {
        NodeView node = view.node(id);
        return node == null || node.shardId() == null ? id.value() : node.shardId().value();
    }

    /// A slot that is not being imported has never left this shard.
    private Map<String, SlotSet> explainedBySource(ClusterView view) {
        String own = shardOf(view, view.myself());
        Map<String, SlotSet> bySource = new TreeMap<>();
        var stayed = explained.toBuilder();
        importedFrom.forEach((slot, source) -> {
            if (explained.contains(slot)) {
                stayed.remove(slot);
                bySource.merge(source, SlotSet.of(slot), SlotSet::union);
            }
        });
        SlotSet left = stayed.build();
        if (!left.isEmpty()) {
            bySource.merge(own, left, SlotSet::union);
        }
        return bySource;
    }

    private SlotSet stillExplained(ClusterView view, SlotSet ownedBefore) {
        var slots = explained.union(ownedBefore).intersect(view.me().slots()).toBuilder();
        view.importing().keySet().forEach(slots::add);
        view.migrating().keySet().forEach(slots::add);
        return slots.build();
    }

    /// A slot that migrates key by key has no owner, because neither log has all of its writes.
    private SlotSet ownedIn(ClusterMember member) {
        var slots =
                member.view().me().slots().toBuilder()
                        .removeAll(released)
                        .removeAll(host.heldSlots())
                        .removeAll(member.stoppedSlots().minus(data.state().owned()));
        member.view().migrating().keySet().forEach(slots::remove);
        return slots.build();
    }

    private FeedState inPresentHistory(FeedState state) {
        ReplicationHistory history = replication.history();
        if (state.history().equals(history.id().hex())) {
            return state;
        }
        if (begun.isEmpty() || !begun.getLast().history().equals(history)) {
            return continued(state, history, false);
        }
        FeedState next = state;
        for (Begun each : begun) {
            next = continued(next, each.history(), each.automatically());
        }
        return next;
    }

    private static FeedState continued(
            FeedState state, ReplicationHistory history, boolean automatically) {
        return state.continued(
                history.id().hex(),
                history.forkOffset() < 0
                        ? null
                        : new LogPosition(history.previous().hex(), history.forkOffset() - 1),
                automatically);
    }

    /// These slots have come without their keys, so what a standby once knew of them is void.
    private void forgetPositions(SlotSet slots) {
        if (!data.position().within(slots).parts().isEmpty()) {
            replacePosition(slots, StandbyPosition.NONE);
        }
    }

    private void replacePosition(SlotSet slots, StandbyPosition other) {
        data.position(
                data.position()
                        .replacing(slots, new StandbyPosition(Ids.random(random), other.parts())));
        log.propagate(0, mark(FeedMarks.POSITION, data.position().encode()));
    }

    private void store(FeedState next) {
        FeedState before = data.state();
        data.state(before.owned().isEmpty() && next.isOn() ? next.beginningAt(here()) : next);
        unlogged = false;
        log.propagate(0, mark(FeedMarks.STATE, data.state().encode()));
        replication.asPrimary().sendToFollowersNow();
        if (!before.pairing().equals(next.pairing())) {
            LOG.info(
                    "role of the cluster changed role={} generation={}",
                    next.pairing().role().word(),
                    next.pairing().generation());
        }
    }

    private LogPosition here() {
        return new LogPosition(replication.history().id().hex(), log.offset());
    }

    // ---- Commands. Each needs a primary whose log may grow. ----

    /// Does nothing if the feed is on already.
    public void switchOn() {
        if (!data.isOn()) {
            replication.asPrimary().startBacklog();
            begun.clear();
            store(FeedState.of(Ids.random(random), here().history()).noting(data.state().notes()));
            replication.keepForFollowers(backlogBytes());
            LOG.info("change feed switched on id={}", data.state().id());
        }
        refresh();
    }

    /// Forgets the whole state. Unlike the other changes, this may happen on a replica that leaves its shard.
    public void switchOff() {
        switchOff(FeedState.OFF);
    }

    /// Switches the feed off in a shard that stays in its cluster.
    public void end() {
        switchOff(data.state().switchedOff());
    }

    private void switchOff(FeedState next) {
        if (data.isOn()) {
            LOG.info("change feed switched off");
        }
        if (!data.state().equals(next)) {
            data.state(next);
            unlogged = true;
        }
        refresh();
    }

    public void archived(long untilMs) {
        store(data.state().archived(untilMs));
    }

    public void note(UnaryOperator<FeedNotes> change) {
        store(data.state().noting(change.apply(data.state().notes())));
    }

    /// An operator has taken a shard without a role out of its pair. A standby or a demoted cluster must be promoted first.
    public void leavePair() {
        Pairing role = clusterRole().pairing();
        if (!role.isInPair() || !role.refusesWrites()) {
            storedRole.change(Pairing.NONE);
        }
    }

    /// Gives the shard another role, and with it the cluster.
    ///
    /// @param position what a new standby has already
    public void pair(Pairing next, StandbyPosition position) {
        switchOn();
        FeedState state = data.state();
        storedRole.change(next);
        boolean wasStandby = state.pairing().role() == Pairing.Role.STANDBY;
        if (next.role() == Pairing.Role.STANDBY && !wasStandby) {
            replacePosition(SlotSet.ALL, position);
        }
        boolean takesOver = wasStandby && next.role() == Pairing.Role.ACTIVE && !next.forced();
        store(takesOver ? state.takingOver(next).beginningAt(here()) : state.paired(next));
    }

    /// A standby repeats RECEIPTS FLUSH of its source. A horizon that has come from another shard since that flush stays.
    public void followReceiptFlush(SlotSet slots, long horizonMsMax) {
        long flushedMs = horizonMsMax - ReceiptRules.AHEAD_MS_MAX;
        host.receiptLog().flush(slots, Math.max(flushedMs, host.unixMs()));
    }

    /// Raises the horizon of a replica or of a loading node, because a primary of 2.0.0 logs none when it is promoted.
    public void promotedWithoutReceipts() {
        keyspace.receipts().raiseHorizon(ReceiptRules.horizonWithoutReceipts(host.unixMs()));
    }

    // ---- Slot migrations ----

    /// The source has sent all keys. {@return what the target must log before it takes the slots}
    public FeedTransfer release(SlotSet slots) {
        refresh();
        var handover = new FeedTransfer(slots, data.state().id(), log.offset(), Ids.random(random));
        released = released.union(slots);
        store(data.state().handingOver(handover));
        log.publish();
        return handover;
    }

    /// A slot begins to come here key by key. That may end before the next update, or before the feed is on.
    public void importsByKey(int slot) {
        explained = explained.union(SlotSet.of(slot));
        ClusterMember member = host.member();
        NodeId source = member == null ? null : member.view().importing().get(slot);
        if (member != null && source != null) {
            importedFrom.put(slot, shardOf(member.view(), source));
        }
    }

    /// {@return whether some slots wait for the answer of their target} No key may be evicted meanwhile.
    public boolean isReleasing() {
        return !released.isEmpty();
    }

    /// A migration from this node has ended. If the node still has the slots, the log takes them back.
    public void migrationEnded(SlotSet slots) {
        released = released.minus(slots);
        seenView = null;
    }

    /// The target has all keys. A shard without a role or without slots takes the role of the source.
    ///
    /// @return false if the two shards have different roles
    public boolean expect(FeedTransfer handover, Pairing ofSource, StandbyPosition position) {
        switchOn();
        FeedState state = data.state();
        boolean adopts =
                !ofSource.equals(Pairing.NONE)
                        && (state.pairing().equals(Pairing.NONE) || state.owned().isEmpty());
        if (!adopts
                && (state.pairing().refusesWrites() || ofSource.refusesWrites())
                && !state.pairing().equals(ofSource)) {
            return false;
        }
        if (!position.parts().isEmpty() || !data.position().parts().isEmpty()) {
            replacePosition(handover.slots(), position);
        }
        store(state.handingOver(handover).paired(adopts ? ofSource : state.pairing()));
        return true;
    }

    /// Keys of these slots are about to change, although the log may not own them. No earlier handover says what they have then.
    public void changesCopies(SlotSet slots) {
        if (data.state().handedOver().intersects(slots)) {
            data.state(data.state().voiding(slots));
            // A replica gets here only by a flush, which its primary has seen too.
            unlogged = !replication.isReplica();
            seenView = null;
        }
    }
}
