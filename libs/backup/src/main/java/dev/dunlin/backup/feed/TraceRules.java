// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Arrivals;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.SlotArrival;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Traces migrated slots from their owner back to the feed that they have followed, the *origin* (ADR 71).
///
/// Each shard on the way must vouch for them: it still exists, it has got them by a migration, and only automatic failovers have
/// happened to it since. So a loss needs to leave no trace, and no clocks are compared. [LossRules] judges the origin itself.
///
/// Pure.
final class TraceRules {
    /// @param unproven the slots for which a shard does not vouch
    /// @param undecided those that have come from a shard that does not answer now
    record Result(SlotSet unproven, SlotSet undecided) {}

    private final KnownArrivals known;
    private final String origin;
    private final LossRules.Source source;
    private final Map<String, SlotSet> visited = new HashMap<>();

    private SlotSet unproven = SlotSet.EMPTY;
    private SlotSet undecided = SlotSet.EMPTY;

    private TraceRules(KnownArrivals known, String origin, LossRules.Source source) {
        this.known = known;
        this.origin = origin;
        this.source = source;
    }

    static Result trace(
            KnownArrivals known, String origin, FeedState owner, LossRules.Source source) {
        var rules = new TraceRules(known, origin, source);
        rules.unproven =
                known.slots().minus(rules.accountedFor(owner)).union(rules.returnedUnseen());
        rules.visit(owner, known.slots());
        return new Result(rules.unproven, rules.undecided);
    }

    /// {@return the slots of which a log can say how it has got them} A node of 1.3.0 notes only breaks, which [LossRules] reads.
    private SlotSet accountedFor(FeedState log) {
        Arrivals arrivals = log.notes().arrivals();
        return log.id().equals(origin) || arrivals.shardId().isEmpty()
                ? SlotSet.ALL
                : arrivals.after(known.stampOf(log.id()));
    }

    private void visit(FeedState log, SlotSet wanted) {
        SlotSet slots = wanted.minus(visited.getOrDefault(log.id(), SlotSet.EMPTY));
        // Its entry for a second stay does not vouch for the first.
        if (mayHaveForgotten(log)) {
            unproven = unproven.union(wanted.minus(slots));
        }
        visited.merge(log.id(), slots, SlotSet::union);
        for (SlotArrival arrival : log.notes().arrivals().entries()) {
            if (arrival.stamp() > known.stampOf(log.id()) && arrival.slots().intersects(slots)) {
                stepBack(log, arrival, arrival.slots().intersect(slots));
            }
        }
    }

    private void stepBack(FeedState log, SlotArrival arrival, SlotSet slots) {
        FeedState from = senderOf(arrival);
        SlotSet passed = from == null ? slots : slots.intersect(accountedFor(from));
        // A merged entry of the origin also names slots that have not moved for a long time.
        if (!log.id().equals(origin) || (from != null && mayHaveForgotten(from))) {
            unproven = unproven.union(slots.minus(passed));
        }
        if (arrival.source().equals(SlotArrival.NOWHERE)
                || !log.continuesAutomatically(arrival.history())) {
            unproven = unproven.union(passed);
        } else if (from != null) {
            visit(from, passed);
        } else if (!source.complete()) {
            undecided = undecided.union(slots);
        } else if (!isFromOrigin(arrival)) {
            unproven = unproven.union(slots);
        }
    }

    /// {@return the slots that have been back in an origin which cannot vouch for that time}
    private SlotSet returnedUnseen() {
        FeedState log = source.logs().get(origin);
        if (log == null ? !source.complete() : !mayHaveForgotten(log)) {
            return SlotSet.EMPTY;
        }
        SlotSet left = SlotSet.EMPTY;
        SlotSet leftTwice = SlotSet.EMPTY;
        for (FeedState other : source.logs().values()) {
            for (SlotArrival arrival : other.notes().arrivals().entries()) {
                if (arrival.stamp() > known.stampOf(other.id()) && isFromOrigin(arrival)) {
                    leftTwice = leftTwice.union(left.intersect(arrival.slots()));
                    left = left.union(arrival.slots());
                }
            }
        }
        return leftTwice.intersect(known.slots());
    }

    /// The shard id of an origin that is gone is not known, so any shard that is gone passes for it.
    private boolean isFromOrigin(SlotArrival arrival) {
        FeedState log = source.logs().get(origin);
        return log != null
                ? arrival.isFrom(log)
                : arrival.source().equals(origin)
                        || (arrival.isByKey() && senderOf(arrival) == null);
    }

    private boolean mayHaveForgotten(FeedState log) {
        return !known.stamps().containsKey(log.id())
                || log.automatic().size() < log.ancestors().size();
    }

    private @Nullable FeedState senderOf(SlotArrival arrival) {
        return source.logs().values().stream().filter(arrival::isFrom).findAny().orElse(null);
    }
}
