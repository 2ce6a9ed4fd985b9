// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.log.LogRecord;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.LogPosition;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Reads one feed from whichever node is its primary, and copies its stale slots.
///
/// A snapshot replaces the stale slots exactly at its offset. So the log rests while the snapshot is downloaded, is read up to that offset,
/// and rests again while the keys are written. It is received all the while.
///
/// Thread: the follower's.
final class FeedInput implements Closeable {
    /// How long a mark waits for a feed that makes no progress. Its slots are copied then.
    private static final Duration HANDOVER_WAIT_MAX = Duration.ofSeconds(30);

    private static final Duration COPY_PAUSE = Duration.ofSeconds(2);
    private static final Duration REFUSED_COPY_PAUSE = Duration.ofMinutes(5);

    private final String id;
    private final Follower follower;
    private final FeedRules rules;
    private final Sink sink;
    private final Notices notices;

    private @Nullable LogTail tail;
    private @Nullable FeedRecords records;
    private @Nullable SlotCopy copy;

    /// The slots whose keys are being written, and up to when they had all writes before.
    private SlotSet loading = SlotSet.EMPTY;

    private long loadingSinceMs;

    /// Only what a primary has said after this time may explain the end of the last connection.
    private long disconnectedNs = System.nanoTime() - Duration.ofSeconds(1).toNanos();

    private long nextCopyNs = System.nanoTime();
    private long progressNs = System.nanoTime();

    /// Since when the next record has waited for another feed; empty if it does not.
    private OptionalLong waitingNs = OptionalLong.empty();

    /// Whether slots may be stale. They become so only at a connection, a mark or a copy.
    private boolean mayBeStale = true;

    FeedInput(String id, Follower follower) {
        this.id = id;
        this.follower = follower;
        this.rules = follower.rules();
        this.sink = follower.sink();
        this.notices = follower.notices();
    }

    boolean isLoading() {
        return !loading.isEmpty();
    }

    boolean isIdle() {
        return tail == null && copy == null;
    }

    /// {@return when it has last read a record, or now while it copies}
    long progressNs() {
        return copy != null ? System.nanoTime() : progressNs;
    }

    boolean takeMarked() {
        return records != null && records.takeMarked();
    }

    /// Does the next piece of work.
    ///
    /// @param primary null if no node has the feed at present
    /// @return whether more is ready
    boolean advance(@Nullable NodeReport primary) throws IOException {
        if (isLoading()) {
            return load(requireNonNull(copy));
        }
        if (tail == null && primary != null && primary.askedNs() - disconnectedNs > 0) {
            connect(primary);
        }
        LogTail open = tail;
        if (open == null) {
            return false;
        }
        FeedPosition position = position();
        // What an old primary has sent after the election counts for nothing.
        boolean replaced =
                primary != null
                        && primary.feed().serves()
                        && !primary.state().history().equals(position.history());
        long limit =
                primary != null && replaced
                        ? primary.state().endOf(position.history())
                        : Long.MAX_VALUE;
        if (copy == null && !replaced && primary != null && primary.feed().serves()) {
            copyIfStale(primary);
        }
        if (copy != null) {
            LogPosition taken = snapshotPosition(copy);
            if (taken == null && copy != null && !replaced) {
                return false;
            }
            if (taken != null && taken.offset() == position.offset()) {
                return beginLoad(requireNonNull(copy));
            }
            limit = Math.min(limit, taken == null ? limit : taken.offset());
        }
        boolean atLimit = read(open, limit);
        IOException end = open.end();
        if (end != null || (replaced && (atLimit || !open.hasMore()))) {
            disconnect(end);
        }
        return tail != null && waitingNs.isEmpty() && (open.hasMore() || atLimit);
    }

    private FeedPosition position() {
        return requireNonNull(rules.position(id));
    }

    private void connect(NodeReport primary) throws IOException {
        FeedRules.Start start = rules.connect(primary.feed());
        if (start == null) {
            return;
        }
        if (start.restart() == FeedRules.Restart.GAP) {
            notices.info(
                    "warning: "
                            + primary.address()
                            + " no longer has the next writes of its log, so its slots are copied again. A larger change-feed-backlog-size makes that rarer");
        } else if (start.restart() == FeedRules.Restart.FORK) {
            notices.info(
                    "warning: "
                            + primary.address()
                            + " may lack writes of its shard's former primary, so its slots need a new copy");
        }
        tail =
                new LogTail(
                        follower.servers(),
                        primary.address(),
                        start.from(),
                        follower.scratch(),
                        follower::wake);
        records = new FeedRecords(id, rules, sink, notices);
        mayBeStale = true;
    }

    private void disconnect(@Nullable IOException cause) throws IOException {
        if (cause != null) {
            notices.warn(cause);
        }
        close();
        disconnectedNs = System.nanoTime();
        waitingNs = OptionalLong.empty();
    }

    /// {@return whether the next record would pass `limit`}
    private boolean read(LogTail open, long limit) throws IOException {
        FeedRecords out = requireNonNull(records);
        ArrayDeque<LogRecord> ready = open.records();
        for (LogRecord record = ready.peek(); record != null; record = ready.peek()) {
            if (record.endOffset() > limit) {
                return true;
            }
            FeedState state = FeedRecords.stateOf(record);
            if (state != null && mustWait(state)) {
                return false;
            }
            ready.remove();
            progressNs = System.nanoTime();
            if (state == null) {
                out.accept(record);
            } else {
                out.onState(record, state);
                mayBeStale = true;
                follower.wake();
            }
        }
        return position().offset() >= limit;
    }

    private boolean mustWait(FeedState mark) {
        String awaited = rules.awaitedFeed(id, mark);
        long sinceNs = waitingNs.orElseGet(System::nanoTime);
        boolean waits =
                awaited != null && follower.mayProgress(awaited, sinceNs, HANDOVER_WAIT_MAX);
        waitingNs = waits ? OptionalLong.of(sinceNs) : OptionalLong.empty();
        return waits;
    }

    // ---- Copies ----

    /// Another feed's copy may take slots away, as long as two primaries claim them.
    void slotsCopiedElsewhere() {
        mayBeStale = true;
    }

    private void copyIfStale(NodeReport primary) throws IOException {
        mayBeStale = mayBeStale && !rules.stale(id).isEmpty();
        SlotSet stale = mayBeStale ? replaceable() : SlotSet.EMPTY;
        if (stale.isEmpty()) {
            return;
        }
        if (!sink.needsCopies()) {
            long sinceMs = rules.timeMs(stale);
            rules.beginCopy(id, stale);
            rules.endCopy(id, stale);
            sink.copied(stale, sinceMs, position().timeMs());
        } else if (System.nanoTime() - nextCopyNs >= 0) {
            notices.info("copying the slots " + stale + " from " + primary.address());
            copy = new SlotCopy(follower.servers(), primary.address(), follower.scratch(), notices);
        }
    }

    private SlotSet replaceable() throws IOException {
        return sink.replaceable(rules, id, follower.source());
    }

    /// {@return where the snapshot was taken; null while it is downloaded, and if it is given up}
    private @Nullable LogPosition snapshotPosition(SlotCopy open) throws IOException {
        try {
            LogPosition taken = open.position();
            if (taken == null
                    || (taken.history().equals(position().history())
                            && taken.offset() >= position().offset())) {
                return taken;
            }
        } catch (BackupException e) {
            notices.warn(e);
        }
        endCopy(COPY_PAUSE);
        return null;
    }

    /// Only one feed loads at a time, because two may claim the same slots.
    private boolean beginLoad(SlotCopy open) throws IOException {
        if (follower.isLoading()) {
            return false;
        }
        SlotSet stale = replaceable();
        String refusal =
                stale.isEmpty() ? null : sink.refusesCopy(rules, stale, open.keysIn(stale));
        if (refusal != null) {
            notices.info("warning: " + refusal);
        }
        if (stale.isEmpty() || refusal != null) {
            endCopy(refusal == null ? COPY_PAUSE : REFUSED_COPY_PAUSE);
            return true;
        }
        List<Write> first = new ArrayList<>(List.of(Write.OnSlots.clear(stale)));
        if (rules.everComplete().isEmpty()) {
            first.add(new Write.OnSlots(0, SlotSet.ALL, ValueCommands.words("FUNCTION", "FLUSH")));
        }
        loading = stale;
        loadingSinceMs = rules.timeMs(stale);
        rules.beginCopy(id, stale);
        add(first);
        open.read(stale, follower::wake);
        return true;
    }

    private boolean load(SlotCopy open) throws IOException {
        List<Write> writes = open.poll();
        if (writes != null) {
            add(writes);
            return true;
        }
        if (!open.isRead()) {
            return false;
        }
        rules.endCopy(id, loading);
        sink.copied(loading, loadingSinceMs, position().timeMs());
        notices.info("copied " + open.keysIn(loading) + " keys of the slots " + loading);
        follower.copied();
        endCopy(COPY_PAUSE);
        return true;
    }

    private void add(List<Write> writes) throws IOException {
        FeedPosition position = position();
        sink.add(new Change(id, position.offset(), position.timeMs(), writes));
    }

    private void endCopy(Duration pause) throws IOException {
        SlotCopy ended = copy;
        copy = null;
        loading = SlotSet.EMPTY;
        nextCopyNs = System.nanoTime() + pause.toNanos();
        if (ended != null) {
            ended.close();
        }
    }

    @Override
    public void close() throws IOException {
        try (LogTail _ = tail) {
            tail = null;
            if (copy != null) {
                endCopy(Duration.ZERO);
            }
        }
    }
}
