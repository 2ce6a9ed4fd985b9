// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.Sink;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Writes a segment every second.
///
/// Thread: the follower's.  Any thread may call [#stored].
final class ArchiveSink implements Sink {
    private static final Duration SEGMENT_PERIOD = Duration.ofSeconds(1);
    private static final int SEGMENT_BYTES = 8 << 20;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    /// Meanwhile the logs of the source are spooled. After that the archiver starts over, and they may have a gap.
    private static final Duration RETRY_TIME_MAX = Duration.ofMinutes(30);

    private final ArchiveLog log;
    private final Bases bases;
    private final Notices notices;
    private Segment segment = new Segment();
    private ArchiveIndex index;
    private long previousSum;
    private long closedNs = System.nanoTime();
    private volatile ArchiveIndex stored;

    /// @param last null for a new archive
    ArchiveSink(ArchiveLog log, ArchiveLog.@Nullable Stored last, Bases bases, Notices notices)
            throws IOException {
        this.log = log;
        this.bases = bases;
        this.notices = notices;
        index = last == null ? ArchiveIndex.EMPTY : last.index();
        previousSum = last == null ? 0 : Segment.sum(last.object());
        stored = index;
    }

    /// {@return the index of the newest segment in the store}
    ArchiveIndex stored() {
        return stored;
    }

    @Override
    public void add(Change change) throws IOException {
        segment.add(change);
    }

    /// Before the first base, no time can be restored anyway.
    @Override
    public boolean needsCopies() {
        return !index.bases().isEmpty() || bases.needsLog();
    }

    @Override
    public void copied(SlotSet slots, long sinceMs, long untilMs) {
        if (needsCopies() && sinceMs < untilMs) {
            index = index.withGap(new ArchiveIndex.Interval(sinceMs, untilMs));
            notices.info(
                    "warning: the times from "
                            + Instant.ofEpochMilli(sinceMs)
                            + " to "
                            + Instant.ofEpochMilli(untilMs)
                            + " cannot be restored");
        }
    }

    @Override
    public void flush(FeedRules rules, boolean marked) throws IOException {
        if (System.nanoTime() - closedNs < SEGMENT_PERIOD.toNanos()
                && segment.bytes() < SEGMENT_BYTES) {
            return;
        }
        closedNs = System.nanoTime();
        long completeMs = rules.everComplete().equals(SlotSet.ALL) ? rules.timeMs(SlotSet.ALL) : 0;
        index =
                bases.update(
                        index.next(
                                previousSum, completeMs, Cursor.text(rules.cursors(SlotSet.ALL))),
                        rules);
        byte[] object = segment.finish(index);
        upload(object);
        previousSum = Segment.sum(object);
        stored = index;
        bases.onStored(index);
        segment = new Segment();
    }

    private void upload(byte[] object) throws IOException {
        long beganNs = System.nanoTime();
        while (true) {
            try {
                log.write(index.sequence(), object);
                return;
            } catch (IOException e) {
                Parallel.giveWay();
                if (e instanceof InterruptedIOException
                        || isTaken()
                        || System.nanoTime() - beganNs > RETRY_TIME_MAX.toNanos()) {
                    throw e;
                }
                notices.warn(e);
            }
            Parallel.pause(RETRY_PAUSE);
        }
    }

    /// {@return whether the segment is in the store} Another archiver has written it, or the reply to this one was lost.
    private boolean isTaken() {
        try {
            return log.newest() >= index.sequence();
        } catch (IOException _) {
            // The store is down, which the caller reports.
            return false;
        }
    }
}
