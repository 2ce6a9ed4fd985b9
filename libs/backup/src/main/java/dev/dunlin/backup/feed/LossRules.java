// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.SlotBreak;
import java.util.Map;

/// Decides whether a copy would replace writes that the source has lost (ADR 71).
///
/// A follower loses writes only by a copy. So this lists no causes of a loss, but the proofs that a copy is harmless:
///
/// - The log that the slots have followed contains their position, or an automatic failover has left that history.
/// - That log had all their writes when it gave them to another, and no shard has lost anything.
/// - A recovery has loaded them from an archive that had the position.
///
/// The first two hold only if each shard that has had the slots since vouches for them ([TraceRules]), and no log has a later
/// [SlotBreak] for them. Nodes of 1.3.0 note only those.
///
/// Pure.
public final class LossRules {
    /// What the source's primaries have last reported.
    ///
    /// @param logs by feed, of those that serve
    /// @param complete whether a feed that is not among them is gone, and not just down
    public record Source(Map<String, FeedState> logs, boolean complete) {}

    /// What may happen to the stale slots of a feed. Those in neither set wait for further reports.
    ///
    /// @param harmless a copy loses nothing, or only what an automatic failover has lost
    /// @param lacking the source may lack writes that they have
    public record Verdict(SlotSet harmless, SlotSet lacking) {}

    private final FeedRules rules;
    private final String id;
    private final Source source;

    private SlotSet lacking = SlotSet.EMPTY;
    private SlotSet migrated = SlotSet.EMPTY;
    private SlotSet undecided = SlotSet.EMPTY;
    private boolean shardDown;

    private LossRules(FeedRules rules, String id, Source source) {
        this.rules = rules;
        this.id = id;
        this.source = source;
    }

    public static Verdict judge(FeedRules rules, String id, Source source) {
        return new LossRules(rules, id, source).verdict();
    }

    private Verdict verdict() {
        FeedState owner = source.logs().get(id);
        SlotSet stale = rules.stale(id);
        // An older report may not know yet how the slots have come.
        undecided = rules.complete().minus(owner == null ? SlotSet.EMPTY : owner.owned());
        SlotSet released = rules.released();
        SlotSet broken = SlotSet.EMPTY;
        for (SlotOrigin origin : rules.origins()) {
            SlotOrigin open = origin.within(recovered(origin).complement());
            broken = broken.union(brokenSince(open.within(stale)));
            if (owner != null) {
                for (KnownArrivals known : rules.knownArrivals(open.slots().intersect(stale))) {
                    TraceRules.Result traced = TraceRules.trace(known, open.feed(), owner, source);
                    broken = broken.union(traced.unproven());
                    undecided = undecided.union(traced.undecided());
                }
            }
            SlotSet elsewhere =
                    open.feed().equals(id) ? SlotSet.EMPTY : open.slots().intersect(released);
            migrated = migrated.union(elsewhere);
            if (!elsewhere.equals(open.slots())) {
                judge(open.within(elsewhere.complement()));
            }
        }
        // On their way here, they may have passed the shard that has lost data.
        if (!lacking.isEmpty()) {
            lacking = lacking.union(migrated);
        } else if (shardDown) {
            undecided = undecided.union(migrated);
        }
        lacking = lacking.union(broken);
        SlotSet decided = stale.minus(undecided);
        return new Verdict(decided.minus(lacking), decided.intersect(lacking));
    }

    private void judge(SlotOrigin origin) {
        FeedState log = source.logs().get(origin.feed());
        SlotSet slots = origin.slots();
        if (log == null && !source.complete()) {
            shardDown = true;
            undecided = undecided.union(slots);
        } else if (log == null) {
            migrated = migrated.union(slots.intersect(rules.releasedUnseen()));
            lacking = lacking.union(slots.minus(rules.releasedUnseen()));
        } else if (!continues(log, origin.position())) {
            lacking = lacking.union(slots);
        } else if (!origin.feed().equals(id)) {
            undecided = undecided.union(slots.intersect(log.owned()));
            migrated = migrated.union(slots.minus(log.owned()));
        }
    }

    private SlotSet brokenSince(SlotOrigin origin) {
        var broken = SlotSet.builder();
        source.logs()
                .forEach((feed, log) -> {
                    for (SlotBreak each : log.notes().breaks()) {
                        SlotSet slots = each.slots().intersect(origin.slots());
                        boolean judgedByOffsets = each.ofFork() && feed.equals(origin.feed());
                        if (!judgedByOffsets && each.timeMs() > rules.timeMs(slots)) {
                            broken.addAll(slots);
                        }
                    }
                });
        return broken.build();
    }

    private static boolean continues(FeedState log, LogPosition position) {
        return log.endOf(position.history()) >= position.offset()
                || log.hasLeftAutomatically(position.history());
    }

    private SlotSet recovered(SlotOrigin origin) {
        return source.logs().values().stream()
                .flatMap(log ->
                        log.notes().recovered().stream()
                                .map(loaded -> loaded.covering(origin).intersect(log.owned())))
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }
}
