// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.log.CommandText;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
    /// @param onlyDeletes whether they and the rest of their transactions do nothing to the chosen keys but delete them
    /// @param otherKey one that they or the rest of their transactions change, and that the filter leaves out; escaped
    public record Summary(
            long firstMs,
            long lastMs,
            boolean changesKeys,
            boolean onlyDeletes,
            Optional<String> otherKey) {
        /// {@return a warning if an undo takes back only a part of a command or a transaction}
        public Optional<String> partialUndo() {
            return otherKey.map(key ->
                    "the same commands, scripts or transactions also changed keys that the patterns leave out, such as "
                            + key
                            + ", and those stay as they are");
        }
    }

    private final Query query;
    private final Queue<Found> newest = new PriorityQueue<>(BY_TIME);
    private long matches;
    private long firstMs = Long.MAX_VALUE;
    private long lastMs;
    private boolean changesKeys;
    private boolean onlyDeletes = true;
    private Optional<String> otherKey = Optional.empty();

    public WriteSearch(Query query) {
        this.query = query;
    }

    void accept(Change change) {
        if (!query.filter.matches(change)) {
            return;
        }
        for (Write write : change.writes()) {
            summarize(write);
            if (query.filter.matches(write)) {
                accept(change.timeMs(), CommandText.name(write.words()), write);
            }
        }
    }

    /// Takes any write that an undo of the matches takes back.
    private void summarize(Write write) {
        boolean deletes = DELETIONS.contains(CommandText.name(write.words()));
        if (!query.filter.keysOf(write).isEmpty() || (write instanceof Write.OnSlots && deletes)) {
            changesKeys = true;
            onlyDeletes &= deletes;
        }
        otherKey =
                otherKey.or(() ->
                        query.filter
                                .otherKeyOf(write)
                                .map(key -> CommandText.escaped(key, WORD_BYTES_MAX)));
    }

    private void accept(long timeMs, String command, Write write) {
        List<byte[]> keys = query.filter.keysOf(write);
        firstMs = Math.min(firstMs, timeMs);
        lastMs = Math.max(lastMs, timeMs);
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
        return new Summary(firstMs, lastMs, changesKeys, onlyDeletes, otherKey);
    }

    public long matches() {
        return matches;
    }

    /// {@return the newest matches, the oldest of them first}
    public List<Found> found() {
        return newest.stream().sorted(BY_TIME).toList();
    }
}
