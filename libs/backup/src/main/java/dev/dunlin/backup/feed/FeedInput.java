// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.log.LogRecord;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedState;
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
/// | From | To | When |
/// |---|---|---|
/// | Disconnected | Tailing | a primary has answered since the last connection ended |
/// | Tailing | Downloading | slots are stale, and the sink lets them be replaced |
/// | Downloading | Loading | the log is read up to the snapshot, and no other feed loads |
/// | Downloading | Tailing | the download fails, or the snapshot is refused or of no use |
/// | Loading | Tailing | all keys are written |
/// | Tailing, Downloading | Disconnected | the connection has ended, or the primary was replaced |
///
/// Thread: the follower's.
final class FeedInput implements Closeable {
    /// How long a mark waits for a feed that makes no progress. Its slots are copied then.
    private static final Duration HANDOVER_WAIT_MAX = Duration.ofSeconds(30);

    private static final Duration COPY_PAUSE = Duration.ofSeconds(2);
    private static final Duration REFUSED_COPY_PAUSE = Duration.ofMinutes(5);

    private record Connection(LogTail tail, FeedRecords records) {}

    private sealed interface State {}

    /// @param sinceNs only what a primary has said after this time may explain the end of the last connection
    private record Disconnected(long sinceNs) implements State {}

    private record Tailing(Connection log) implements State {}

    private record Downloading(Connection log, StaleSlotCopy copy) implements State {}

    /// @param slots those whose keys are being written
    /// @param sinceMs up to when they had all writes before
    private record Loading(Connection log, StaleSlotCopy copy, SlotSet slots, long sinceMs)
            implements State {}

    private final String id;
    private final Follower follower;
    private final FeedRules rules;
    private final Sink sink;
    private final Notices notices;

    private State state = new Disconnected(System.nanoTime() - Duration.ofSeconds(1).toNanos());
    private boolean marked;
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
        return state instanceof Loading;
    }

    boolean isIdle() {
        return state instanceof Disconnected;
    }

    /// {@return when it has last read a record, or now while it copies}
    long progressNs() {
        return state instanceof Downloading || isLoading() ? System.nanoTime() : progressNs;
    }

    /// {@return whether a mark has changed the feed's state since the last call}
    boolean takeMarked() {
        boolean was = marked;
        marked = false;
        return was;
    }

    /// Does the next piece of work.
    ///
    /// @param primary null if no node has the feed at present
    /// @return whether more is ready
    boolean advance(@Nullable NodeReport primary) throws IOException {
        return switch (state) {
            case Disconnected(long sinceNs) ->
                    primary != null
                            && primary.askedNs() - sinceNs > 0
                            && connect(primary)
                            && advance(primary);
            case Tailing(Connection log) -> tail(log, primary);
            case Downloading downloading -> download(downloading, primary);
            case Loading loading -> load(loading);
        };
    }

    private boolean tail(Connection log, @Nullable NodeReport primary) throws IOException {
        OptionalLong fork = forkOffset(primary);
        if (fork.isEmpty() && primary != null && primary.feed().serves()) {
            copyIfStale(log, primary);
        }
        return state instanceof Tailing && readUpTo(log, Long.MAX_VALUE, fork);
    }

    /// {@return where a new primary has left the history that is being read; empty if there is none}
    private OptionalLong forkOffset(@Nullable NodeReport primary) {
        String history = position().history();
        return primary != null
                        && primary.feed().serves()
                        && !primary.state().history().equals(history)
                ? OptionalLong.of(primary.state().endOf(history))
                : OptionalLong.empty();
    }

    /// {@return whether more is ready}
    ///
    /// @param fork what the old primary has sent after this offset counts for nothing
    private boolean readUpTo(Connection log, long limit, OptionalLong fork) throws IOException {
        boolean atLimit = read(log, Math.min(limit, fork.orElse(limit)));
        IOException end = log.tail().end();
        if (end != null) {
            notices.warn(end);
        }
        if (end != null || (fork.isPresent() && (atLimit || !log.tail().hasMore()))) {
            close();
            return false;
        }
        return waitingNs.isEmpty() && (log.tail().hasMore() || atLimit);
    }

    private FeedPosition position() {
        return requireNonNull(rules.position(id));
    }

    /// {@return false if this node may not be the real primary}
    private boolean connect(NodeReport primary) throws IOException {
        FeedRules.Start start = rules.connect(primary.feed());
        if (start == null) {
            return false;
        }
        if (start.restart() == FeedRules.Restart.GAP) {
            notices.info(
                    "warning: "
                            + primary.address()
                            + " no longer has the next writes of its log, so its slots are copied again. The node has restarted, or its log says which limit was reached");
        } else if (start.restart() == FeedRules.Restart.FORK) {
            notices.info(
                    "warning: "
                            + primary.address()
                            + " may lack writes of its shard's former primary, so its slots need a new copy");
        }
        var tail =
                new LogTail(
                        follower.servers(),
                        primary.address(),
                        start.from(),
                        follower.scratch(),
                        follower::wake);
        state =
                new Tailing(
                        new Connection(
                                tail, new FeedRecords(primary.feed(), rules, sink, notices)));
        mayBeStale = true;
        return true;
    }

    /// {@return whether the next record would pass `limit`}
    private boolean read(Connection log, long limit) throws IOException {
        FeedRecords out = log.records();
        ArrayDeque<LogRecord> ready = log.tail().records();
        for (LogRecord record = ready.peek(); record != null; record = ready.peek()) {
            if (record.endOffset() > limit) {
                return true;
            }
            FeedState mark = FeedRecords.stateOf(record);
            if (mark != null && mustWait(mark)) {
                return false;
            }
            ready.remove();
            progressNs = System.nanoTime();
            if (mark == null) {
                out.accept(record);
            } else {
                out.onState(record, mark);
                marked = true;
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

    private void copyIfStale(Connection log, NodeReport primary) throws IOException {
        mayBeStale = mayBeStale && !rules.stale(id).isEmpty();
        SlotSet stale = mayBeStale ? replaceable() : SlotSet.EMPTY;
        if (stale.isEmpty()) {
            return;
        }
        if (!sink.needsCopies()) {
            long sinceMs = rules.timeMs(stale);
            rules.beginCopy(id, stale);
            log.records().onCopied(stale, sinceMs);
        } else if (System.nanoTime() - nextCopyNs >= 0) {
            notices.info("copying the slots " + stale + " from " + primary.address());
            var copy =
                    new StaleSlotCopy(
                            follower.servers(),
                            primary.address(),
                            follower.scratch(),
                            sink.requestLimits(),
                            notices);
            state = new Downloading(log, copy);
        }
    }

    private SlotSet replaceable() throws IOException {
        return sink.replaceable(rules, id, follower.source());
    }

    private boolean download(Downloading now, @Nullable NodeReport primary) throws IOException {
        OptionalLong fork = forkOffset(primary);
        LogPosition taken;
        try {
            taken = now.copy().position();
        } catch (BackupException e) {
            notices.warn(e);
            endCopy(now.log(), now.copy(), COPY_PAUSE);
            return true;
        }
        if (taken == null) {
            return fork.isPresent() && readUpTo(now.log(), Long.MAX_VALUE, fork);
        }
        FeedPosition position = position();
        if (!taken.history().equals(position.history()) || taken.offset() < position.offset()) {
            endCopy(now.log(), now.copy(), COPY_PAUSE);
            return true;
        }
        return taken.offset() == position.offset()
                ? beginLoad(now.log(), now.copy())
                : readUpTo(now.log(), taken.offset(), fork);
    }

    /// Only one feed loads at a time, because two may claim the same slots.
    private boolean beginLoad(Connection log, StaleSlotCopy copy) throws IOException {
        if (follower.isLoading()) {
            return false;
        }
        SlotSet wanted = replaceable();
        // A slot with a key that cannot arrive keeps what it has. The others are copied.
        SlotSet stale = wanted.minus(copy.refusedSlots());
        Advice tooLong = copy.refusal(wanted);
        if (tooLong != null) {
            notices.warn(tooLong);
        }
        Advice refusal =
                stale.isEmpty() ? null : sink.refusesCopy(rules, stale, copy.keysIn(stale));
        if (refusal != null) {
            notices.warn(refusal);
        }
        if (stale.isEmpty() || refusal != null) {
            endCopy(
                    log,
                    copy,
                    refusal == null && tooLong == null ? COPY_PAUSE : REFUSED_COPY_PAUSE);
            return true;
        }
        List<Write> first = new ArrayList<>(List.of(Write.OnSlots.clear(stale)));
        if (rules.everComplete().isEmpty()) {
            first.add(new Write.OnSlots(0, SlotSet.ALL, ValueCommands.words("FUNCTION", "FLUSH")));
        }
        if (sink.takesReceipts()) {
            first.addAll(ReceiptWrites.beginCopy(stale, copy.horizonMs()));
        }
        state = new Loading(log, copy, stale, rules.timeMs(stale));
        log.records().beginLoad(stale);
        add(first);
        copy.read(stale, sink.takesReceipts(), follower::wake);
        return true;
    }

    private boolean load(Loading now) throws IOException {
        List<Write> writes = now.copy().poll();
        if (writes != null) {
            add(writes);
            return true;
        }
        if (!now.copy().isRead()) {
            return false;
        }
        now.log().records().onCopied(now.slots(), now.sinceMs());
        notices.info(
                "copied " + now.copy().keysIn(now.slots()) + " keys of the slots " + now.slots());
        follower.copied();
        endCopy(now.log(), now.copy(), COPY_PAUSE);
        return true;
    }

    private void add(List<Write> writes) throws IOException {
        FeedPosition position = position();
        sink.add(new Change(id, position.offset(), position.timeMs(), writes));
    }

    private void endCopy(Connection log, StaleSlotCopy copy, Duration pause) throws IOException {
        state = new Tailing(log);
        nextCopyNs = System.nanoTime() + pause.toNanos();
        copy.close();
    }

    /// Ends the connection and the copy. The next [#advance] may connect again.
    @Override
    public void close() throws IOException {
        State ended = state;
        state = new Disconnected(System.nanoTime());
        waitingNs = OptionalLong.empty();
        switch (ended) {
            case Disconnected _ -> {}
            case Tailing(Connection log) -> log.tail().close();
            case Downloading(Connection log, StaleSlotCopy copy) -> close(log, copy);
            case Loading loading -> close(loading.log(), loading.copy());
        }
    }

    private static void close(Connection log, StaleSlotCopy copy) throws IOException {
        try (LogTail _ = log.tail()) {
            copy.close();
        }
    }
}
