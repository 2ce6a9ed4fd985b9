// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a shard's log says about itself while its change feed is on. It belongs to the data set, so replicas and files have it too.
///
/// The methods that return a state are the rules by which a primary changes it.
///
/// @param id names the feed, and stays through failovers and restarts; empty if the feed is off
/// @param owned the slots whose writes in this log count. Writes to other slots are copies that a migration makes or deletes
/// @param handovers the migrations that have released or brought slots, as long as this log has not changed their keys
/// @param since the mark before which the log has owned no slot, or had its promotion. A follower that does not know the feed begins there
/// @param history the replication id under which this state was logged
/// @param ancestors where earlier histories of this log have ended, the newest first
/// @param automatic the histories among these that an automatic failover has ended, or a running primary, which loses nothing
/// @param archivedMs up to which Unix time an archive has the writes; 0 without an archive
public record FeedState(
        String id,
        SlotSet owned,
        List<FeedTransfer> handovers,
        LogPosition since,
        String history,
        List<LogPosition> ancestors,
        List<String> automatic,
        Pairing pairing,
        long archivedMs,
        FeedNotes notes) {
    public static final FeedState OFF = of("", "");

    /// A follower can continue after so many failovers and restarts that it has not seen.
    public static final int ANCESTORS_MAX = 8;

    /// {@return the state of a new feed}
    public static FeedState of(String id, String history) {
        return new FeedState(
                id,
                SlotSet.EMPTY,
                List.of(),
                new LogPosition(history, 0),
                history,
                List.of(),
                List.of(),
                Pairing.NONE,
                0,
                FeedNotes.NONE);
    }

    public boolean isOn() {
        return !id.isEmpty();
    }

    /// {@return the state without a feed} Only the [PartnerAnswer] stays.
    public FeedState switchedOff() {
        return OFF.noting(FeedNotes.NONE.answered(notes.answer()));
    }

    /// {@return the state in which the log owns exactly `slots`} A handover stays in the mark that takes its slots, and while they migrate.
    public FeedState owning(SlotSet slots, SlotSet migrating) {
        SlotSet pending = migrating.union(slots).minus(owned);
        return with(
                slots,
                handovers.stream()
                        .filter(handover -> handover.slots().intersects(pending))
                        .toList());
    }

    /// {@return the state in which the log no longer owns the slots of a handover, or does not own them yet}
    public FeedState handingOver(FeedTransfer handover) {
        return with(owned.minus(handover.slots()), voiding(handover.slots()).adding(handover));
    }

    /// {@return the state of a standby that a switchover promotes}
    public FeedState takingOver(Pairing promoted) {
        return with(owned, List.of(FeedTransfer.ofSwitchover(owned, promoted))).paired(promoted);
    }

    /// {@return the state after keys of these slots have changed without an owner}
    public FeedState voiding(SlotSet slots) {
        return with(
                owned,
                handovers.stream()
                        .filter(handover -> !handover.slots().intersects(slots))
                        .toList());
    }

    /// {@return the slots that a handover names}
    public SlotSet handedOver() {
        return handovers.stream().map(FeedTransfer::slots).reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// {@return the state under a new replication id}
    ///
    /// @param fork where the history before it has ended; null if the new one continues none
    /// @param automatically whether an automatic failover or a running primary has begun the new history
    public FeedState continued(
            String newHistory, @Nullable LogPosition fork, boolean automatically) {
        List<LogPosition> known =
                fork == null
                        ? List.of()
                        : Stream.concat(Stream.of(fork), ancestors.stream())
                                .limit(ANCESTORS_MAX)
                                .toList();
        List<String> ended =
                known.stream()
                        .filter(end ->
                                end.equals(fork)
                                        ? automatically
                                        : automatic.contains(end.history()))
                        .map(LogPosition::history)
                        .toList();
        return new FeedState(
                id, owned, handovers, since, newHistory, known, ended, pairing, archivedMs, notes);
    }

    /// {@return this state, with a [SlotBreak] for the slots that may have lost writes since the previous one}
    ///
    /// @param explained the slots that need no handover, such as those that migrate key by key
    public FeedState notingBreaks(FeedState previous, SlotSet explained, long unixMs) {
        SlotSet forked = continuesAutomatically(previous.history) ? SlotSet.EMPTY : owned;
        SlotSet gained = owned.minus(previous.owned).minus(handedOver()).minus(explained);
        return noting(
                notes.withBreak(new SlotBreak(forked, unixMs, true))
                        .withBreak(new SlotBreak(gained, unixMs, false)));
    }

    /// {@return this state, with a [SlotArrival] for the slots that it has gained since the previous one}
    ///
    /// @param byKey the slots that need no handover, by the shard that has owned them
    public FeedState notingArrivals(
            FeedState previous, String shardId, Map<String, SlotSet> byKey, long unixMs) {
        Arrivals next = notes.arrivals().inShard(shardId);
        SlotSet gained = owned.minus(previous.owned);
        for (FeedTransfer handover : handovers) {
            if (!handover.feed().equals(id) && !handover.feed().isEmpty()) {
                next =
                        next.adding(
                                gained.intersect(handover.slots()),
                                handover.feed(),
                                history,
                                unixMs);
            }
        }
        gained = gained.minus(handedOver());
        for (var source : byKey.entrySet()) {
            if (!source.getKey().equals(shardId)) {
                next =
                        next.adding(
                                gained.intersect(source.getValue()),
                                SlotArrival.byKeyFrom(source.getKey()),
                                history,
                                unixMs);
            }
            gained = gained.minus(source.getValue());
        }
        return noting(notes.with(next.adding(gained, SlotArrival.NOWHERE, history, unixMs)));
    }

    /// {@return whether only automatic failovers lie between an earlier history of this log and the present one}
    public boolean continuesAutomatically(String earlier) {
        return earlier.equals(history)
                || ancestors.stream()
                        .map(LogPosition::history)
                        .takeWhile(automatic::contains)
                        .anyMatch(earlier::equals);
    }

    public FeedState beginningAt(LogPosition mark) {
        return with(mark, pairing, archivedMs, notes);
    }

    /// With another role or generation, what was noted about the standby is void.
    public FeedState paired(Pairing next) {
        return with(since, next, archivedMs, notes.after(pairing, next));
    }

    public FeedState archived(long untilMs) {
        return with(since, pairing, untilMs, notes);
    }

    /// {@return the Unix time at which a new shard has got slots from another feed, if no follower has reported to it yet; else 0}
    /// That feed's follower may be away, and will need this log.
    public long unconfirmedArrivalMs() {
        List<SlotArrival> arrivals = notes.arrivals().entries();
        if (arrivals.isEmpty()
                || archivedMs != 0
                || notes.standby().untilMs() != 0
                || pairing.refusesWrites()) {
            return 0;
        }
        SlotArrival first = arrivals.getLast();
        return first.source().equals(SlotArrival.NOWHERE) || first.isByKey() ? 0 : first.stamp();
    }

    public FeedState noting(FeedNotes next) {
        return with(since, pairing, archivedMs, next);
    }

    private FeedState with(LogPosition mark, Pairing pair, long untilMs, FeedNotes noted) {
        return new FeedState(
                id, owned, handovers, mark, history, ancestors, automatic, pair, untilMs, noted);
    }

    /// {@return up to which offset this log contains a history; -1 if it is not known to contain any of it}
    public long endOf(String other) {
        return other.equals(history)
                ? Long.MAX_VALUE
                : ancestors.stream()
                        .filter(end -> end.history().equals(other))
                        .mapToLong(LogPosition::offset)
                        .findFirst()
                        .orElse(-1);
    }

    /// {@return whether only automatic failovers can have lost writes of a history}
    ///
    /// A history that is no ancestor had not reached the replica that was elected. Then each fork since its epoch must be automatic.
    public boolean hasLeftAutomatically(String other) {
        if (endOf(other) >= 0) {
            return automatic.contains(other);
        }
        long epoch = HistoryStamp.ofReplicationId(other).epoch();
        for (LogPosition end : ancestors) {
            if (!automatic.contains(end.history())) {
                return false;
            }
            if (HistoryStamp.ofReplicationId(end.history()).epoch() < epoch) {
                return true;
            }
        }
        return false;
    }

    private List<FeedTransfer> adding(FeedTransfer handover) {
        return Stream.concat(handovers.stream(), Stream.of(handover)).toList();
    }

    private FeedState with(SlotSet slots, List<FeedTransfer> valid) {
        return new FeedState(
                id, slots, valid, since, history, ancestors, automatic, pairing, archivedMs, notes);
    }

    /// @throws IllegalArgumentException if it is not a text of [#encode]
    public static FeedState parse(String text) {
        if (text.isEmpty()) {
            return OFF;
        }
        Fields fields = Fields.parse(text);
        return new FeedState(
                fields.text("id"),
                fields.slots("owned"),
                fields.all("handover", FeedTransfer::parse),
                LogPosition.parse(fields.text("since")),
                fields.text("history"),
                fields.all("ancestor", LogPosition::parse),
                fields.all("automatic", String::valueOf),
                Pairing.parse(fields.text("pairing")),
                fields.number("archived"),
                FeedNotes.of(fields));
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        if (equals(OFF)) {
            return "";
        }
        Fields fields =
                new Fields()
                        .add("id", id)
                        .add("owned", owned)
                        .addAll("handover", handovers, FeedTransfer::encode)
                        .add("since", since.encode())
                        .add("history", history)
                        .addAll("ancestor", ancestors, LogPosition::encode)
                        .addAll("automatic", automatic)
                        .add("pairing", pairing.encode())
                        .add("archived", archivedMs);
        return notes.addTo(fields).encode();
    }

    @Override
    public String toString() {
        return encode();
    }
}
