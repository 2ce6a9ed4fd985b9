// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.base.feed.FeedMarks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What an archive has up to the end of a segment. [IndexJson] has its stored form.
///
/// All times are Unix times in milliseconds. Pure.
///
/// @param sequence the number of the segment
/// @param previousSum the CRC-32C of the segment before it
/// @param untilMs the log has every write before this time
/// @param cursor from which the archiver continues
/// @param bases the oldest first
/// @param retired the bases that retention has dropped, and whose files a running restore may still need
/// @param gaps the oldest first
public record ArchiveIndex(
        long sequence,
        long previousSum,
        long untilMs,
        String cursor,
        List<Base> bases,
        List<Retired> retired,
        List<Interval> gaps,
        CheckState checks) {
    static final ArchiveIndex EMPTY =
            new ArchiveIndex(-1, 0, 0, "", List.of(), List.of(), List.of(), CheckState.NONE);

    /// Each segment repeats the gaps. Beyond this number the two oldest become one, with the time between them.
    private static final int GAPS_MAX = 200;

    /// A backup from which the log can be replayed.
    ///
    /// @param fromMs the earliest time that it can lead to
    /// @param firstSegment the first that may have writes which the backup lacks
    /// @param lastSegment the last that may have writes which the backup has
    /// @param offsets by feed, where its snapshot was taken
    public record Base(
            String name,
            long fromMs,
            long firstSegment,
            long lastSegment,
            Map<String, Long> offsets) {
        /// {@return whether the backup has a change of a segment already}
        boolean contains(long sequence, Change change) {
            return sequence <= lastSegment
                    && change.offset() <= offsets.getOrDefault(change.feed(), -1L);
        }
    }

    public record Retired(Base base, long sinceMs) {}

    /// The times from `fromMs` on, and before `untilMs`.
    public record Interval(long fromMs, long untilMs) {
        public boolean contains(long timeMs) {
            return timeMs >= fromMs && timeMs < untilMs;
        }
    }

    /// {@return the times that can be restored, the oldest first} [ArchiveLog#index] takes damage into account.
    public List<Interval> restorable() {
        List<Interval> intervals = new ArrayList<>();
        long fromMs = bases.isEmpty() ? untilMs : bases.getFirst().fromMs();
        for (Interval gap :
                gaps.stream().sorted(Comparator.comparingLong(Interval::fromMs)).toList()) {
            intervals.add(new Interval(fromMs, Math.min(gap.fromMs(), untilMs)));
            fromMs = Math.max(fromMs, gap.untilMs());
        }
        intervals.add(new Interval(fromMs, untilMs));
        // A base or a copy may have writes up to the end of the step in which it was made.
        intervals.replaceAll(interval ->
                new Interval(interval.fromMs() + FeedMarks.TIME_STEP_MS - 1, interval.untilMs()));
        intervals.removeIf(interval -> interval.fromMs() >= interval.untilMs());
        return intervals;
    }

    /// {@return the gaps between restorable times that have ended after this time, the oldest first}
    List<Interval> gapsAfter(long timeMs) {
        long fromMs =
                bases.isEmpty() ? Long.MAX_VALUE : Math.max(timeMs, bases.getFirst().fromMs());
        return gaps.stream().filter(gap -> gap.untilMs() > fromMs).toList();
    }

    /// {@return whether some time can be restored from this base}
    boolean restoresFrom(String name) {
        return !onlyWith(base -> base.name().equals(name)).restorable().isEmpty();
    }

    /// {@return the base from which a restorable time is reached soonest}
    Base baseFor(long timeMs) {
        return bases.stream().filter(base -> base.fromMs() <= timeMs).toList().getLast();
    }

    /// {@return the index of the next segment}
    ArchiveIndex next(long sum, long completeMs, String newCursor) {
        return new ArchiveIndex(
                sequence + 1,
                sum,
                Math.max(untilMs, completeMs),
                newCursor,
                bases,
                retired,
                gaps,
                checks);
    }

    /// {@return the index that continues from this one, although the later segments up to `newest` cannot be read}
    ArchiveIndex skippingTo(long newest, long nowMs) {
        Damage lost = Damage.ofSegments(Damage.Kind.CORRUPT, sequence + 1, newest, nowMs);
        return new ArchiveIndex(newest, previousSum, untilMs, cursor, bases, retired, gaps, checks)
                .checked(
                        new CheckState.Result(
                                lost.kind(), lost.first(), lost.last(), List.of(lost)));
    }

    /// {@return the first segment that a restore may need; without a base, the next one}
    long firstSegment() {
        return bases.isEmpty() ? sequence + 1 : bases.getFirst().firstSegment();
    }

    /// {@return whether damage is known in the newest base or in its log} Only a new base helps then.
    boolean isBroken() {
        return !bases.isEmpty()
                && (checks.isDamaged(bases.getLast())
                        || checks.firstDamageAfter(bases.getLast()).isPresent());
    }

    ArchiveIndex checked(CheckState.Result result) {
        return withChecks(checks.with(result));
    }

    /// What retention has dropped is no damage, even if a check has missed it.
    ArchiveIndex withChecks(CheckState state) {
        return new ArchiveIndex(
                sequence,
                previousSum,
                untilMs,
                cursor,
                bases,
                retired,
                gaps,
                state.from(firstSegment()));
    }

    ArchiveIndex withGap(Interval gap) {
        List<Interval> more = new ArrayList<>(gaps);
        more.add(gap);
        if (more.size() > GAPS_MAX) {
            Interval first = more.removeFirst();
            more.set(
                    0,
                    new Interval(
                            Math.min(first.fromMs(), more.getFirst().fromMs()),
                            Math.max(first.untilMs(), more.getFirst().untilMs())));
        }
        return with(bases, retired, more);
    }

    ArchiveIndex withBase(Base base) {
        return with(Stream.concat(bases.stream(), Stream.of(base)).toList(), retired, gaps);
    }

    ArchiveIndex onlyWith(Predicate<Base> kept) {
        return with(bases.stream().filter(kept).toList(), retired, gaps);
    }

    /// {@return the index without what only the times before `keepFromMs` need} A damaged base replaces none.
    ArchiveIndex retiringBefore(long keepFromMs, long nowMs) {
        int unneeded =
                bases.stream()
                        .filter(base -> base.fromMs() <= keepFromMs && !checks.isDamaged(base))
                        .mapToInt(bases::indexOf)
                        .max()
                        .orElse(0);
        if (unneeded <= 0) {
            return this;
        }
        long fromMs = bases.get(unneeded).fromMs();
        return with(
                        List.copyOf(bases.subList(unneeded, bases.size())),
                        Stream.concat(
                                        retired.stream(),
                                        bases.stream()
                                                .limit(unneeded)
                                                .map(base -> new Retired(base, nowMs)))
                                .toList(),
                        gaps.stream().filter(gap -> gap.untilMs() > fromMs).toList())
                .withChecks(checks);
    }

    /// {@return the bases that retention had dropped by this time}
    List<Retired> retiredUntil(long timeMs) {
        return retired.stream().filter(each -> each.sinceMs() <= timeMs).toList();
    }

    ArchiveIndex withoutRetired(List<Retired> gone) {
        return with(bases, retired.stream().filter(each -> !gone.contains(each)).toList(), gaps);
    }

    private ArchiveIndex with(
            List<Base> newBases, List<Retired> newRetired, List<Interval> newGaps) {
        return new ArchiveIndex(
                sequence, previousSum, untilMs, cursor, newBases, newRetired, newGaps, checks);
    }
}
