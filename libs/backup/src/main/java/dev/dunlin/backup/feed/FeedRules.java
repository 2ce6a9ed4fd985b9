// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Arrivals;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.FeedTransfer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which records of a cluster's logs a follower applies, and which slots it must copy (ADR 63).
///
/// Each slot *follows* at most one feed, and gets only that feed's writes. It stops following at the mark that releases it. It follows
/// another feed from the mark that takes it with the same token. If a feed owns a slot that does not follow it, the slot is *stale* and is
/// copied from a snapshot. That one remedy covers the first copy, a gap, a fork and a migration without a handover.
///
/// So a complete slot always has the data that some primary had at some point of its log.
///
/// Pure. Thread: the follower's.
public final class FeedRules {
    /// Why a feed is read from its present end, so that its slots must be copied.
    public enum Restart {
        /// No slot follows it.
        NEW,

        /// The primary no longer has the next bytes.
        GAP,

        /// The primary lacks writes that were applied, or may lack them.
        FORK
    }

    /// Where to read a feed.
    ///
    /// @param restart null if it continues
    public record Start(LogPosition from, @Nullable Restart restart) {}

    private final SortedMap<String, Feed> feeds = new TreeMap<>();
    private final List<StoppedSlots> stopped = new ArrayList<>();
    private final List<SlotOrigin> stoppedAt = new ArrayList<>();

    /// No slot is in two entries. An entry stays when its slots migrate, as their position in a standby does.
    private final List<IncompleteSlots> incomplete = new ArrayList<>();

    /// No slot is in two entries. A slot is in none from the beginning of its copy until the next [#onReports].
    private List<KnownArrivals> known = List.of();

    /// See [Cursor#kept].
    private SlotSet kept = SlotSet.EMPTY;

    /// The slots that another feed has taken over from theirs, whose mark of release was never read.
    private SlotSet releasedUnseen = SlotSet.EMPTY;

    /// Counts the times that slots have stopped or begun to follow a feed or have become incomplete in the source, and
    /// that a feed has got another history.
    private long changes;

    /// Continues where the slots of each cursor have stopped. Each feed is read again from the lowest of their positions.
    public FeedRules(List<Cursor> cursors) {
        var earliest = new TreeMap<String, FeedPosition>();
        for (Cursor cursor : cursors) {
            cursor.positions()
                    .forEach((id, position) ->
                            earliest.merge(
                                    id,
                                    position,
                                    (a, b) -> a.persistedOffset() <= b.persistedOffset() ? a : b));
        }
        earliest.forEach((id, position) -> feeds.put(id, new Feed(position)));
        for (Cursor cursor : cursors) {
            cursor.positions()
                    .forEach((id, position) ->
                            resume(
                                    feed(id),
                                    cursor,
                                    position,
                                    cursor.following().getOrDefault(id, SlotSet.EMPTY)));
            stopped.addAll(cursor.stopped());
            stoppedAt.addAll(cursor.origins());
            incomplete.addAll(cursor.incomplete());
            kept = kept.union(cursor.kept());
            know(cursor.slots(), cursor.known());
        }
    }

    private void resume(Feed feed, Cursor cursor, FeedPosition position, SlotSet following) {
        // Two histories may have different writes at the same offsets. Only the primary can tell.
        if (position.persistedOffset() > feed.offset || !position.history().equals(feed.history)) {
            feed.addAhead(cursor.slots(), position);
        }
        feed.following = feed.following.union(following);
    }

    private Feed feed(String id) {
        return requireNonNull(feeds.get(id));
    }

    // ---- Connections ----

    /// Prepares to read a feed from its primary.
    ///
    /// @return null if the feed cannot continue, and this node may not be the real primary
    public @Nullable Start connect(FeedReport primary) {
        FeedState log = primary.state();
        Feed feed = feeds.get(log.id());
        boolean contained = feed != null && feed.position().isIn(log);
        if (feed != null
                && contained
                && Math.min(feed.offset, log.endOf(feed.history)) >= primary.backlogStart()) {
            return continueIn(feed, primary);
        }
        if (!primary.serves()) {
            return null;
        }
        changes++;
        LogPosition since = log.since();
        if (feed == null
                && !complete().isEmpty()
                && log.endOf(since.history()) >= since.offset()
                && since.offset() >= primary.backlogStart()) {
            feeds.put(
                    log.id(),
                    new Feed(
                            new FeedPosition(
                                    log.history(),
                                    since.offset(),
                                    since.offset(),
                                    0,
                                    0,
                                    SlotSet.EMPTY)));
            return new Start(new LogPosition(log.history(), since.offset()), null);
        }
        Restart reason =
                feed == null || feed.following.isEmpty()
                        ? Restart.NEW
                        : contained ? Restart.GAP : Restart.FORK;
        if (feed != null) {
            stop(log.id(), feed.following, StoppedSlots.INTERRUPTED);
        }
        long timeMs = Math.max(primary.timeMs(), feed == null ? 0 : feed.timeMs);
        feeds.put(
                log.id(),
                new Feed(
                        new FeedPosition(
                                log.history(),
                                primary.offset(),
                                primary.offset(),
                                primary.database(),
                                timeMs,
                                log.owned())));
        feed(log.id()).arrivalStamp = log.notes().arrivals().newestStamp();
        return new Start(new LogPosition(log.history(), primary.offset()), reason);
    }

    private @Nullable Start continueIn(Feed feed, FeedReport primary) {
        FeedState log = primary.state();
        Predicate<Feed.Ahead> forked = each -> !each.position().isIn(log);
        SlotSet lost =
                feed.ahead().stream()
                        .filter(forked)
                        .map(Feed.Ahead::slots)
                        .reduce(SlotSet.EMPTY, SlotSet::union);
        if (!lost.isEmpty() && !primary.serves()) {
            return null;
        }
        boolean forks = feed.following.intersects(lost);
        stop(log.id(), feed.following.intersect(lost), StoppedSlots.INTERRUPTED);
        changes += feed.history.equals(log.history()) ? 0 : 1;
        feed.continueIn(log);
        feed.removeAhead(forked.or(each -> each.position().persistedOffset() <= feed.offset));
        return new Start(new LogPosition(feed.history, feed.offset), forks ? Restart.FORK : null);
    }

    /// Forgets the feeds that the cluster no longer has, unless slots still follow them.
    public void retain(Set<String> present) {
        feeds.entrySet()
                .removeIf(feed ->
                        !present.contains(feed.getKey()) && feed.getValue().following.isEmpty());
    }

    /// Notes the arrivals so far as known for each slot that has not migrated since the position of its feed.
    public void onReports(LossRules.Source source) {
        if (!source.complete()) {
            return;
        }
        var stamps = new TreeMap<String, Long>();
        var current = SlotSet.builder();
        SlotSet owned = SlotSet.EMPTY;
        SlotSet ownedTwice = SlotSet.EMPTY;
        for (FeedState log : source.logs().values()) {
            Arrivals arrivals = log.notes().arrivals();
            stamps.put(log.id(), arrivals.newestStamp());
            // The reports differ in age, so one may name a slot that has just left.
            ownedTwice = ownedTwice.union(owned.intersect(log.owned()));
            owned = owned.union(log.owned());
            Feed feed = feeds.get(log.id());
            if (feed != null) {
                current.addAll(
                        feed.following
                                .intersect(log.owned())
                                .minus(arrivals.after(feed.arrivalStamp)));
            }
        }
        SlotSet slots = current.removeAll(ownedTwice).build();
        know(slots, List.of(new KnownArrivals(slots, stamps)));
    }

    /// Replaces what is known of these slots.
    private void know(SlotSet slots, List<KnownArrivals> next) {
        Map<SortedMap<String, Long>, SlotSet> byStamps = new LinkedHashMap<>();
        Stream.concat(
                        knownArrivals(slots.complement()).stream(),
                        KnownArrivals.within(next, slots).stream())
                .forEach(each -> byStamps.merge(each.stamps(), each.slots(), SlotSet::union));
        known =
                byStamps.entrySet().stream()
                        .map(each -> new KnownArrivals(each.getValue(), each.getKey()))
                        .toList();
    }

    List<KnownArrivals> knownArrivals(SlotSet slots) {
        return KnownArrivals.within(known, slots);
    }

    // ---- Records ----

    /// {@return the feed that must be read further before a mark can take its slots, or null}
    public @Nullable String awaitedFeed(String id, FeedState mark) {
        SlotSet gained = gained(feed(id), mark);
        for (FeedTransfer handover : mark.handovers()) {
            Feed source = feeds.get(handover.feed());
            boolean unread =
                    !handover.feed().isEmpty()
                            && !handover.feed().equals(id)
                            && (source == null || source.offset <= handover.offset());
            if (unread && !released(handover).containsAll(handover.slots().intersect(gained))) {
                return handover.feed();
            }
        }
        return null;
    }

    private static SlotSet gained(Feed feed, FeedState mark) {
        return mark.owned().minus(feed.claimed).minus(feed.skipped()).minus(feed.following);
    }

    private SlotSet released(FeedTransfer handover) {
        return slotsOf(stop -> stop.token().equals(handover.token()));
    }

    /// A mark says which slots the log owns from here on.
    public void onState(String id, long endOffset, FeedState mark) {
        Feed feed = feed(id);
        SlotSet gained = gained(feed, mark);
        SlotSet lost = feed.following.minus(feed.skipped()).minus(mark.owned());
        for (FeedTransfer handover : mark.handovers()) {
            if (handover.feed().equals(id)) {
                stop(id, lost.intersect(handover.slots()), handover.token());
            } else {
                noteRelease(handover, gained);
            }
            follow(feed, gained.intersect(handover.slots()).intersect(released(handover)));
        }
        stop(id, lost.intersect(feed.following), StoppedSlots.NO_HANDOVER);
        feed.arrivalStamp = mark.notes().arrivals().newestStamp();
        SlotSet taken = gained.intersect(feed.following);
        know(
                taken,
                knownArrivals(taken).stream()
                        .map(each -> each.with(id, feed.arrivalStamp))
                        .toList());
        boolean same = mark.owned().equals(feed.claimed);
        changes += same ? 0 : 1;
        feed.claimed = mark.owned();
        feed.database = 0;
        // A log that has lost only the reports of followers lacks no write.
        feed.advance(endOffset, !same || !mark.handovers().isEmpty());
    }

    private void noteRelease(FeedTransfer handover, SlotSet gained) {
        Feed source = feeds.get(handover.feed());
        if (source != null) {
            SlotSet slots = gained.intersect(handover.slots()).intersect(source.following);
            source.originsOf(handover.feed(), slots).stream()
                    .filter(origin -> origin.position().offset() <= handover.offset())
                    .forEach(origin -> releasedUnseen = releasedUnseen.union(origin.slots()));
        }
    }

    /// @param persisted whether files keep the mark
    public void onTime(String id, long endOffset, int database, long timeMs, boolean persisted) {
        Feed feed = feed(id);
        feed.timeMs = Math.max(feed.timeMs, timeMs);
        feed.database = database;
        feed.advance(endOffset, persisted);
    }

    /// {@return the writes of a record that are to be applied; null if there are none}
    ///
    /// @param database the one that is selected after the record
    /// @param persisted whether files keep the record
    public @Nullable Change onWrites(
            String id, long endOffset, int database, List<Write> writes, boolean persisted) {
        Feed feed = feed(id);
        List<Write> wanted = new ArrayList<>(writes.size());
        for (Write write : writes) {
            switch (write) {
                case Write.OnKeys onKeys -> {
                    if (feed.following.contains(onKeys.slot())
                            && !feed.skipped().contains(onKeys.slot())) {
                        wanted.add(write);
                    }
                }
                case Write.OnSlots(int selected, SlotSet slots, List<byte[]> words) -> {
                    SlotSet concerned = slots.intersect(feed.following).minus(feed.skipped());
                    if (!concerned.isEmpty()) {
                        wanted.add(new Write.OnSlots(selected, concerned, words));
                    }
                }
            }
        }
        feed.database = database;
        feed.advance(endOffset, persisted);
        return wanted.isEmpty() ? null : new Change(id, endOffset, feed.timeMs, wanted);
    }

    // ---- A source that is a standby ----

    /// From here on, the shard of a feed has all keys of its slots except for these. The time of incomplete slots
    /// stands still.
    ///
    /// @return the slots that were incomplete up to here
    List<IncompleteSlots> onIncomplete(String id, SlotSet slots) {
        Feed feed = feed(id);
        SlotSet concerned = feed.following.minus(feed.skipped());
        SlotSet begun = concerned.intersect(slots).minus(incompleteInSource());
        if (!begun.isEmpty()) {
            incomplete.add(new IncompleteSlots(begun, feed.timeMs));
            changes++;
        }
        return removeIncomplete(concerned.minus(slots));
    }

    private List<IncompleteSlots> removeIncomplete(SlotSet slots) {
        List<IncompleteSlots> removed = IncompleteSlots.within(incomplete, slots);
        List<IncompleteSlots> rest = IncompleteSlots.within(incomplete, slots.complement());
        incomplete.clear();
        incomplete.addAll(rest);
        return removed;
    }

    /// {@return the slots that lack keys in the source itself, which is a standby}
    public SlotSet incompleteInSource() {
        return incomplete.stream()
                .map(IncompleteSlots::slots)
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    // ---- Copies ----

    /// {@return the slots that a feed owns, and that must be copied from it}
    public SlotSet stale(String id) {
        Feed feed = feed(id);
        return feed.claimed.minus(feed.following).minus(feed.skipped());
    }

    /// {@return whether the former owners of these slots have given them away, and have not just ended}
    public boolean wereReleased(SlotSet slots) {
        return released().containsAll(slots);
    }

    /// {@return which writes the complete slots have}
    public List<SlotOrigin> origins() {
        List<SlotOrigin> origins = new ArrayList<>(stoppedAt);
        feeds.forEach((id, feed) -> origins.addAll(feed.originsOf(id, feed.following)));
        return origins;
    }

    /// {@return the slots that their feed has given away after it had all their writes}
    SlotSet released() {
        return slotsOf(stop -> !stop.token().equals(StoppedSlots.INTERRUPTED));
    }

    SlotSet releasedUnseen() {
        return releasedUnseen;
    }

    /// These slots keep their keys, and get no writes until they are copied after all.
    public void keep(SlotSet slots) {
        feeds.forEach(
                (id, feed) -> stop(id, feed.following.intersect(slots), StoppedSlots.INTERRUPTED));
        kept = kept.union(slots.intersect(complete()));
    }

    public SlotSet kept() {
        return kept;
    }

    /// A snapshot at the feed's position was taken at this Unix time or later. The log up to there may have no mark of a time.
    void onSnapshot(String id, long earliestMs) {
        Feed feed = feed(id);
        feed.timeMs = Math.max(feed.timeMs, earliestMs);
    }

    /// The keys of these slots are about to be replaced by those of a snapshot at the feed's position.
    public void beginCopy(String id, SlotSet slots) {
        long sinceMs = timeMs(slots);
        var _ = removeIncomplete(slots);
        know(slots, List.of());
        Feed from = feed(id);
        from.timeMs = Math.max(from.timeMs, times(slots).max().orElse(0));
        feeds.values().forEach(feed -> feed.following = feed.following.minus(slots));
        unstop(slots);
        stopped.add(new StoppedSlots(slots, sinceMs, StoppedSlots.INTERRUPTED, false));
        changes++;
    }

    public void endCopy(String id, SlotSet slots) {
        follow(feed(id), slots);
    }

    private void follow(Feed feed, SlotSet slots) {
        if (!slots.isEmpty()) {
            feed.timeMs = Math.max(feed.timeMs, times(slots).max().orElse(0));
            unstop(slots);
            feed.following = feed.following.union(slots);
            changes++;
        }
    }

    private void stop(String id, SlotSet slots, String token) {
        if (!slots.isEmpty()) {
            Feed feed = feed(id);
            stoppedAt.addAll(feed.originsOf(id, slots));
            feed.following = feed.following.minus(slots);
            stopped.add(new StoppedSlots(slots, feed.timeMs, token, true));
            changes++;
        }
    }

    private void unstop(SlotSet slots) {
        stopped.replaceAll(stop -> stop.within(slots.complement()));
        stopped.removeIf(stop -> stop.slots().isEmpty());
        stoppedAt.replaceAll(origin -> origin.within(slots.complement()));
        stoppedAt.removeIf(origin -> origin.slots().isEmpty());
        kept = kept.minus(slots);
        releasedUnseen = releasedUnseen.minus(slots);
    }

    // ---- What a sink stores and shows ----

    public @Nullable FeedPosition position(String id) {
        return feeds.containsKey(id) ? feed(id).position() : null;
    }

    public Set<String> feeds() {
        return Set.copyOf(feeds.keySet());
    }

    public long changes() {
        return changes;
    }

    /// {@return the slots that get the writes of a feed}
    public SlotSet following() {
        return feeds.values().stream()
                .map(feed -> feed.following)
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// {@return the slots that have all keys, as of some time}
    public SlotSet complete() {
        return following().union(slotsOf(StoppedSlots::complete));
    }

    /// {@return the slots that have had all keys at some time, even if they are being copied now}
    public SlotSet everComplete() {
        return following().union(slotsOf(stop -> stop.timeMs() > 0));
    }

    /// {@return up to which Unix time all of these slots have had every write} Those that were never complete do not count.
    public long timeMs(SlotSet slots) {
        LongStream incompleteSince =
                IncompleteSlots.within(incomplete, slots).stream()
                        .mapToLong(IncompleteSlots::sinceMs);
        return LongStream.concat(times(slots), incompleteSince).min().orElse(0);
    }

    /// {@return the Unix time after which none of these slots has a write}
    public long newestTimeMs(SlotSet slots) {
        return times(slots).max().orElse(0);
    }

    private LongStream times(SlotSet slots) {
        return LongStream.concat(
                        feeds.values().stream()
                                .filter(feed -> feed.following.intersects(slots))
                                .mapToLong(feed -> feed.timeMs),
                        stopped.stream()
                                .filter(stop -> stop.slots().intersects(slots))
                                .mapToLong(StoppedSlots::timeMs))
                .filter(timeMs -> timeMs > 0);
    }

    private SlotSet slotsOf(Predicate<StoppedSlots> chosen) {
        return stopped.stream()
                .filter(chosen)
                .map(StoppedSlots::slots)
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// {@return what must be stored with the data of these slots} It is one cursor, unless some of them are ahead in a feed.
    public List<Cursor> cursors(SlotSet slots) {
        List<Cursor> cursors = new ArrayList<>();
        for (SlotSet rest = slots; !rest.isEmpty(); rest = rest.minus(cursors.getLast().slots())) {
            cursors.add(cursorOfFirst(rest));
        }
        return cursors;
    }

    /// {@return the cursor of the first slot, and of the others that have the same positions}
    private Cursor cursorOfFirst(SlotSet slots) {
        int first = slots.next(0);
        SlotSet same = slots;
        var positions = new TreeMap<String, FeedPosition>();
        var following = new TreeMap<String, SlotSet>();
        for (var entry : feeds.entrySet()) {
            Feed feed = entry.getValue();
            for (Feed.Ahead ahead : feed.ahead()) {
                same =
                        ahead.slots().contains(first)
                                ? same.intersect(ahead.slots())
                                : same.minus(ahead.slots());
            }
            positions.put(entry.getKey(), feed.positionOf(first));
            following.put(entry.getKey(), feed.following);
        }
        return new Cursor(slots, positions, following, stopped, stoppedAt, kept, incomplete, known)
                .within(same);
    }
}
