// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.log.CommandText;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/// Collects the newest writes of a log that match a query. Its memory does not depend on the length of the log or of a command.
///
/// Pure. Thread: one.
public final class WriteSearch {
    private static final Set<String> DELETIONS = Set.of("DEL", "UNLINK", "FLUSHALL", "FLUSHDB");
    private static final int WORDS_MAX = 16;
    private static final int WORD_BYTES_MAX = 256;
    private static final Comparator<Found> BY_TIME =
            Comparator.comparingLong(Found::timeMs).thenComparingLong(Found::number);

    /// @param values whether to keep all arguments, or only the keys
    public record Query(WriteFilter filter, boolean values, int limit) {}

    /// @param number its place among all matches, in the order of the log
    /// @param timeMs the write was at this Unix time, or less than a step of the log later
    /// @param words escaped and shortened
    public record Found(
            long number,
            long timeMs,
            int database,
            String slots,
            String command,
            List<String> words) {}

    /// What is true of all matches, also of those beyond the limit. The times are those of [Found].
    ///
    /// @param changesKeys false if there are only commands such as FUNCTION and SWAPDB
    /// @param onlyDeletes whether each of them deletes whole keys
    public record Summary(long firstMs, long lastMs, boolean changesKeys, boolean onlyDeletes) {}

    private final Query query;
    private final Queue<Found> newest = new PriorityQueue<>(BY_TIME);
    private long matches;
    private long firstMs = Long.MAX_VALUE;
    private long lastMs;
    private boolean changesKeys;
    private boolean onlyDeletes = true;

    public WriteSearch(Query query) {
        this.query = query;
    }

    void accept(Change change) {
        for (Write write : change.writes()) {
            if (query.filter.matches(write)) {
                accept(change.timeMs(), CommandText.name(write.words()), write);
            }
        }
    }

    private void accept(long timeMs, String command, Write write) {
        List<byte[]> keys = query.filter.keysOf(write);
        firstMs = Math.min(firstMs, timeMs);
        lastMs = Math.max(lastMs, timeMs);
        changesKeys |= !keys.isEmpty() || DELETIONS.contains(command);
        onlyDeletes &= DELETIONS.contains(command);
        String slots =
                switch (write) {
                    case Write.OnKeys onKeys -> Integer.toString(onKeys.slot());
                    case Write.OnSlots onSlots -> onSlots.slots().toString();
                };
        List<byte[]> words = query.values ? write.words().subList(1, write.words().size()) : keys;
        newest.add(
                new Found(matches++, timeMs, write.database(), slots, command, shortened(words)));
        if (newest.size() > query.limit) {
            newest.remove();
        }
    }

    private static List<String> shortened(List<byte[]> words) {
        return Stream.concat(
                        words.stream()
                                .limit(WORDS_MAX)
                                .map(word -> CommandText.escaped(word, WORD_BYTES_MAX)),
                        words.size() > WORDS_MAX
                                ? Stream.of("(" + (words.size() - WORDS_MAX) + " more)")
                                : Stream.empty())
                .toList();
    }

    public Summary summary() {
        return new Summary(firstMs, lastMs, changesKeys, onlyDeletes);
    }

    public long matches() {
        return matches;
    }

    /// {@return the newest matches, the oldest of them first}
    public List<Found> found() {
        return newest.stream().sorted(BY_TIME).toList();
    }
}
