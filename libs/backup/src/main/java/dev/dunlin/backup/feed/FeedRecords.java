// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.log.LogRecord;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes the records of one feed to the rules, and what they let through to the sink.
///
/// Thread: the follower's.
final class FeedRecords {
    /// A mark that is further in the future would keep the time of its slots there, long after the node's clock is right again.
    private static final long CLOCK_AHEAD_MS_MAX = 60_000;

    private final String id;
    private final FeedRules rules;
    private final Sink sink;
    private final Notices notices;
    private final long connectedMs;
    private int database;

    /// The slots that the shard has no complete copy of, if it is a standby. Those of other shards are among them.
    private SlotSet incomplete;

    /// @param primary what it has said before the connection. That holds at a later snapshot, unless a mark changes it
    FeedRecords(FeedReport primary, FeedRules rules, Sink sink, Notices notices) {
        this.id = primary.state().id();
        this.rules = rules;
        this.sink = sink;
        this.notices = notices;
        connectedMs = primary.timeMs();
        database = requireNonNull(rules.position(id)).database();
        incomplete =
                isStandby(primary.state())
                        ? primary.position().incomplete(SlotSet.ALL)
                        : SlotSet.EMPTY;
    }

    private static boolean isStandby(FeedState state) {
        return state.pairing().role() == Pairing.Role.STANDBY;
    }

    /// {@return the state that a record announces, or null}
    static @Nullable FeedState stateOf(LogRecord record) {
        String text = FeedMarks.textOf(FeedMarks.STATE, markOf(record));
        return text == null ? null : FeedState.parse(text);
    }

    private static String markOf(LogRecord record) {
        return record.transaction() ? "" : markOf(record.commands().getFirst());
    }

    private static String markOf(List<byte[]> words) {
        return ReceiptWrites.isMark(words) ? new String(words.get(2), ISO_8859_1) : "";
    }

    void onState(LogRecord record, FeedState state) {
        rules.onState(id, record.endOffset(), state);
        // After a promotion, the keys that a shard has are all that there are.
        if (!isStandby(state)) {
            onIncomplete(SlotSet.EMPTY);
        }
    }

    /// These slots are about to get the keys of a snapshot at the feed's position.
    void beginLoad(SlotSet slots) {
        rules.onSnapshot(id, plausible(connectedMs));
        rules.beginCopy(id, slots);
    }

    /// These slots now have what the shard has at the feed's position.
    ///
    /// @param sinceMs up to when they had all writes before
    void onCopied(SlotSet slots, long sinceMs) {
        rules.endCopy(id, slots);
        sink.copied(slots, sinceMs, timeMs());
        onIncomplete(incomplete);
    }

    /// The role need not be known. A shard that is no standby logs a position only right before a state, which ends
    /// the gap at the time at which it has begun.
    private void onMark(String mark) {
        String position = FeedMarks.textOf(FeedMarks.POSITION, mark);
        if (position != null) {
            onIncomplete(StandbyPosition.parse(position).incomplete(SlotSet.ALL));
        }
    }

    private void onIncomplete(SlotSet slots) {
        incomplete = slots;
        for (IncompleteSlots ended : rules.onIncomplete(id, slots)) {
            if (ended.sinceMs() < timeMs()) {
                sink.copied(ended.slots(), ended.sinceMs(), timeMs());
            }
        }
    }

    private long timeMs() {
        return requireNonNull(rules.position(id)).timeMs();
    }

    /// Takes any record but a state.
    void accept(LogRecord record) throws IOException {
        String mark = markOf(record);
        String written = FeedMarks.textOf(FeedMarks.TIME, mark);
        String time = written != null ? written : FeedMarks.textOf(FeedMarks.IDLE, mark);
        if (time != null) {
            rules.onTime(
                    id,
                    record.endOffset(),
                    database,
                    plausible(Long.parseLong(time)),
                    written != null);
            return;
        }
        List<Write> writes = new ArrayList<>(record.commands().size());
        boolean selects = false;
        for (List<byte[]> words : record.commands()) {
            selects = words.size() == 2 && CommandText.name(words).equals("SELECT");
            if (selects) {
                database = Integer.parseInt(CommandText.word(words, 1));
            } else {
                Write write =
                        sink.takesReceipts() && ReceiptWrites.isMark(words)
                                ? ReceiptWrites.of(words)
                                : Write.of(database, words);
                if (write != null) {
                    writes.add(write);
                } else {
                    onMark(markOf(words));
                }
            }
        }
        // A SELECT counts with the record after it, which may be a mark that others wait for.
        if (!selects || record.transaction()) {
            Change change =
                    rules.onWrites(id, record.endOffset(), database, writes, !writes.isEmpty());
            if (change != null) {
                sink.add(change);
            }
        }
    }

    private long plausible(long timeMs) {
        long latestMs = System.currentTimeMillis() + CLOCK_AHEAD_MS_MAX;
        if (timeMs > latestMs) {
            notices.repeated(
                    "warning: the clock of a primary is more than a minute ahead of this machine's, so the times of its writes are not exact. Next: set both clocks");
        }
        return Math.min(timeMs, latestMs);
    }
}
