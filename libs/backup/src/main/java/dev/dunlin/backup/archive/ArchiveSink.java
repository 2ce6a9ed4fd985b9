// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.Sink;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;

/// Writes a segment every second.
///
/// Thread: the follower's.  Any thread may call [#stored].
final class ArchiveSink implements Sink {
    private static final Duration SEGMENT_PERIOD = Duration.ofSeconds(1);
    private static final int SEGMENT_BYTES = 8 << 20;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    /// Meanwhile the logs of the source are spooled. After that the archiver starts over, and they may have a gap.
    private static final Duration RETRY_TIME_MAX = Duration.ofMinutes(30);

    /// Another archiver and its retention cannot have passed this one in less time.
    private static final Duration LONG_PAUSE = Duration.ofSeconds(5);

    private final SegmentWriter writer;
    private final Bases bases;
    private final ArchiveRetention retention;
    private final SelfCheck check;
    private final Notices notices;
    private Segment segment = new Segment();
    private ArchiveIndex index;
    private long closedNs = System.nanoTime();
    private volatile ArchiveIndex stored;

    ArchiveSink(
            SegmentWriter writer,
            Bases bases,
            ArchiveRetention retention,
            SelfCheck check,
            Notices notices)
            throws IOException {
        this.writer = writer;
        this.bases = bases;
        this.retention = retention;
        this.check = check;
        this.notices = notices;
        index = writer.index();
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
        long previousNs = closedNs;
        closedNs = System.nanoTime();
        long nowMs = System.currentTimeMillis();
        if (!rules.incompleteInSource().isEmpty()) {
            notices.blocked(
                    Advice.of(
                            "this cluster is a standby whose copy of some slots has not ended,"
                                    + " so these times cannot be restored. Next: ",
                            clusterctl("standby status")));
        }
        long completeMs = rules.everComplete().equals(SlotSet.ALL) ? rules.timeMs(SlotSet.ALL) : 0;
        index = index.next(writer.sum(), completeMs, Cursor.text(rules.cursors(SlotSet.ALL)));
        index = check.update(index, nowMs);
        index = bases.update(index, rules, nowMs);
        index = retention.update(index, nowMs);
        upload(segment.finish(index), previousNs);
        stored = index;
        segment = new Segment();
        bases.onStored(index);
        retention.onStored(index, nowMs);
        check.onStored(index, nowMs);
    }

    /// @param previousNs when the segment before it was closed
    private void upload(byte[] object, long previousNs) throws IOException {
        while (true) {
            try {
                if (System.nanoTime() - previousNs > LONG_PAUSE.toNanos()) {
                    writer.requireAtEnd();
                }
                writer.append(index, object);
                return;
            } catch (InterruptedIOException | DisplacedException e) {
                throw e;
            } catch (IOException e) {
                Parallel.giveWay();
                if (System.nanoTime() - closedNs > RETRY_TIME_MAX.toNanos()) {
                    throw e;
                }
                notices.warn(e);
            }
            Parallel.pause(RETRY_PAUSE);
        }
    }
}
