// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.service.Problem;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Schedules the archiver's searches for damage, puts their results into the index, and reports them and the gaps.
///
/// Thread: the follower's. One listing and one reading at a time run in the background.
final class SelfCheck implements Closeable {
    private static final String DAMAGE = "damage";
    private static final String OVERDUE = "overdue";

    private static final String GAP = "gap";

    /// Nothing repairs a gap, so its finding ends by itself.
    private static final Duration GAP_FINDING_TIME = Duration.ofDays(1);

    /// How often the newest base and its log are listed.
    private static final Duration NEWEST_PERIOD = Duration.ofMinutes(1);

    /// How often all objects are listed.
    private static final Duration WHOLE_PERIOD = Duration.ofHours(1);

    /// A finding must last long enough to be seen.
    private static final Duration FINDING_TIME_MIN = Duration.ofMinutes(1);

    /// A restart or a failure repeats the reading of at most so many segments, and of their bases.
    private static final int STEP_SEGMENTS = 500;

    /// @param result empty if the objects are in a storage class that cannot be read
    /// @param next see [CheckState#nextSegment]
    private record Step(Optional<CheckState.Result> result, long next) {}

    private final Store store;
    private final Archiver.Verification options;
    private final Notices notices;
    private final Chore<CheckState.Result> listing;
    private final Chore<Step> reading;

    /// When the last listing of all objects ended.
    private long wholeMs;

    SelfCheck(Store store, Archiver.Verification options, Notices notices) {
        this.store = store;
        this.options = options;
        this.notices = notices;
        listing = new Chore<>("listing", "the search for missing objects", notices);
        reading = new Chore<>("reading", "the verification of the archive", notices);
    }

    /// Called before each segment is closed. {@return its index, with what was found}
    ArchiveIndex update(ArchiveIndex index, long nowMs) {
        CheckState state = index.checks();
        CheckState.Result listed = listing.poll().orElse(null);
        if (listed != null) {
            state = state.with(listed);
            wholeMs = listed.first() <= index.firstSegment() ? nowMs : wholeMs;
        }
        Step step = reading.poll().orElse(null);
        if (step != null) {
            state =
                    step.result()
                            .map(state::with)
                            .orElse(state)
                            .withPass(state.passBeganMs(), step.next());
            if (step.next() == CheckState.IDLE) {
                notices.info(
                        "verified the archive in " + (nowMs - state.passBeganMs()) / 1000 + " s");
            }
        } else if (state.nextSegment() == CheckState.IDLE
                && !index.bases().isEmpty()
                && isOver(state.passBeganMs(), options.period(), nowMs)) {
            state = state.withPass(nowMs, index.firstSegment());
        }
        return index.withChecks(state);
    }

    /// Called when the store has a segment.
    void onStored(ArchiveIndex index, long nowMs) {
        if (index.bases().isEmpty()) {
            return;
        }
        var search = new DamageSearch(store, index, nowMs);
        if (listing.isDue(shortened(NEWEST_PERIOD))) {
            long first =
                    isOver(wholeMs, shortened(WHOLE_PERIOD), nowMs)
                                    || options.period().compareTo(NEWEST_PERIOD) <= 0
                            ? index.firstSegment()
                            : index.bases().getLast().firstSegment();
            listing.begin(() -> search.missingFrom(first));
        }
        if (index.checks().nextSegment() != CheckState.IDLE && reading.isFree()) {
            reading.begin(() -> read(search, index));
        }
        reportDamage(index, nowMs);
        reportGaps(index, nowMs);
        reportOverdue(index.checks(), nowMs);
    }

    private Step read(DamageSearch search, ArchiveIndex index) throws IOException {
        long first = Math.max(index.checks().nextSegment(), index.firstSegment());
        long last = Math.min(index.sequence(), first + STEP_SEGMENTS - 1);
        long next = last == index.sequence() ? CheckState.IDLE : last + 1;
        var pace = new LimitedPace(options.bytesPerSecond(), new Progress(notices::repeated));
        try {
            return new Step(Optional.of(search.corruptIn(first, last, pace)), next);
        } catch (BackupException e) {
            if (e.kind() != BackupException.Kind.PRECONDITION) {
                throw e;
            }
            notices.repeated(
                    Advice.of("warning: some objects are not verified. Next: ", e.advice()));
            return new Step(Optional.empty(), next);
        }
    }

    private Duration shortened(Duration period) {
        return Collections.min(List.of(period, options.period()));
    }

    /// A time from a clock that was far ahead must not put the checks off.
    private static boolean isOver(long sinceMs, Duration period, long nowMs) {
        return Math.abs(nowMs - sinceMs) >= period.toMillis();
    }

    private void reportDamage(ArchiveIndex index, long nowMs) {
        Duration shown = Collections.max(List.of(options.period(), FINDING_TIME_MIN));
        if (index.isBroken()
                || index.checks().damage().stream()
                        .anyMatch(each -> !isOver(each.foundMs(), shown, nowMs))) {
            notices.raise(
                    DAMAGE,
                    Problem.Kind.DAMAGE,
                    ArchiveSurvey.describe(index)
                            + (index.isBroken()
                                    ? ". A new base backup is due"
                                    : ". The newest times can be restored"),
                    Advice.of(
                            "find what deletes or changes objects there; ",
                            clusterctl("backup PLACE --list"),
                            " shows what is left"));
        } else {
            notices.clear(DAMAGE);
        }
    }

    private void reportGaps(ArchiveIndex index, long nowMs) {
        List<ArchiveIndex.Interval> gaps = index.gapsAfter(nowMs - GAP_FINDING_TIME.toMillis());
        if (gaps.isEmpty()) {
            notices.withdraw(GAP);
            return;
        }
        notices.raise(
                GAP,
                Problem.Kind.GAP,
                "the archive has a gap from "
                        + Instant.ofEpochMilli(gaps.getLast().fromMs())
                        + " to "
                        + Instant.ofEpochMilli(gaps.getLast().untilMs())
                        + (gaps.size() > 1
                                ? ", and " + (gaps.size() - 1) + " more in the last day"
                                : ""),
                Advice.of(
                        clusterctl("backup PLACE --list"),
                        " shows the restore points, and the archiver's log the cause; this finding ends a day after the gap"));
    }

    private void reportOverdue(CheckState state, long nowMs) {
        Duration allowed = Collections.max(List.of(options.period(), WHOLE_PERIOD));
        if (state.nextSegment() != CheckState.IDLE && isOver(state.passBeganMs(), allowed, nowMs)) {
            notices.raise(
                    OVERDUE,
                    Problem.Kind.LIMIT,
                    "the verification of the archive takes longer than --verify-hours, so damage is found later",
                    "raise --verify-rate or --verify-hours of " + commandName("archive"));
        } else {
            notices.clear(OVERDUE);
        }
    }

    @Override
    public void close() {
        listing.close();
        reading.close();
        notices.withdraw(DAMAGE);
        notices.withdraw(GAP);
        notices.withdraw(OVERDUE);
    }
}
