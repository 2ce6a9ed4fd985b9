// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import java.util.Arrays;
import java.util.PriorityQueue;
import java.util.Queue;

/// The ids to which a stream's pending entries and idempotent ids refer. No command creates those for an entry that was deleted or
/// trimmed, so [ValueCommands] adds a placeholder for each such entry, and removes it at the end. A file has these ids after the
/// entries, so the stream must be read twice, and [#note] gets the first reading.
///
/// Thread: one reader. Memory: 16 bytes for each id, and again for each placeholder between entries.
public final class StreamPlaceholders {
    /// Receives ids.
    @FunctionalInterface
    interface Visitor<E extends Exception> {
        void id(long ms, long seq) throws E;
    }

    /// Ascending ids, of two longs each.
    private static final class Run {
        final long[] ids;
        int next;

        Run(long[] ids) {
            this.ids = ids;
        }

        int compareTo(long ms, long seq) {
            return ValueCommands.compare(ids[next], ids[next + 1], ms, seq);
        }
    }

    private final Queue<Run> runs =
            new PriorityQueue<>((left, right) ->
                    left.compareTo(right.ids[right.next], right.ids[right.next + 1]));

    /// The last id that was taken. No entry can have the id 0-0.
    private long takenMs;

    private long takenSeq;
    private long[] betweenEntries = {};
    private int betweenCount;

    /// Takes a part of the first reading.
    public void note(StreamPart part) {
        if (part instanceof StreamPart.Pending pending && pending.ids().length > 0) {
            runs.add(new Run(pending.ids()));
        } else if (part instanceof StreamPart.IdempotentId id) {
            runs.add(new Run(new long[] {id.ms(), id.seq()}));
        }
    }

    /// Takes all ids up to this one, and passes on each of them once, in ascending order.
    ///
    /// @param exists whether an entry has this id, so that it is not passed on
    <E extends Exception> void takeUpTo(long ms, long seq, boolean exists, Visitor<E> missing)
            throws E {
        while (!runs.isEmpty() && runs.element().compareTo(ms, seq) <= 0) {
            Run run = runs.remove();
            if (run.compareTo(takenMs, takenSeq) > 0 && !(exists && run.compareTo(ms, seq) == 0)) {
                takenMs = run.ids[run.next];
                takenSeq = run.ids[run.next + 1];
                missing.id(takenMs, takenSeq);
            }
            run.next += 2;
            if (run.next < run.ids.length) {
                runs.add(run);
            }
        }
    }

    /// Remembers a placeholder that follows the stream's first entry.
    void addBetweenEntries(long ms, long seq) {
        if (betweenCount == betweenEntries.length) {
            betweenEntries = Arrays.copyOf(betweenEntries, Math.max(16, 2 * betweenCount));
        }
        betweenEntries[betweenCount++] = ms;
        betweenEntries[betweenCount++] = seq;
    }

    <E extends Exception> void forEachBetweenEntries(Visitor<E> visitor) throws E {
        for (int i = 0; i < betweenCount; i += 2) {
            visitor.id(betweenEntries[i], betweenEntries[i + 1]);
        }
    }
}
