// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.load.KeyPattern;
import dev.dunlin.backup.log.ChangedKeys;
import dev.dunlin.backup.log.CommandText;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the newest writes of a log that match a query. Its memory does not depend on the length of the log or of a command.
///
/// Pure. Thread: one.
public final class WriteSearch {
    private static final int WORDS_MAX = 16;
    private static final int WORD_BYTES_MAX = 256;
    private static final Comparator<Found> BY_TIME =
            Comparator.comparingLong(Found::timeMs).thenComparingLong(Found::number);

    /// @param keys null for all. FLUSHALL and FLUSHDB match every pattern
    /// @param commands names in upper case; none for all
    /// @param values whether to keep all arguments, or only the keys
    public record Query(
            @Nullable KeyPattern keys, Set<String> commands, boolean values, int limit) {}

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

    private final Query query;
    private final Queue<Found> newest = new PriorityQueue<>(BY_TIME);
    private long matches;

    public WriteSearch(Query query) {
        this.query = query;
    }

    void accept(Change change) {
        for (Write write : change.writes()) {
            String command = CommandText.name(write.words());
            if (query.commands.isEmpty() || query.commands.contains(command)) {
                accept(change.timeMs(), command, write);
            }
        }
    }

    private void accept(long timeMs, String command, Write write) {
        KeyPattern pattern = query.keys;
        List<byte[]> changed =
                write instanceof Write.OnKeys ? ChangedKeys.of(write.words()) : List.of();
        List<byte[]> keys =
                changed.stream().filter(key -> pattern == null || pattern.matches(key)).toList();
        if (pattern != null
                && keys.isEmpty()
                && !(write instanceof Write.OnSlots whole && whole.clears())) {
            return;
        }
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

    public long matches() {
        return matches;
    }

    /// {@return the newest matches, the oldest of them first}
    public List<Found> found() {
        return newest.stream().sorted(BY_TIME).toList();
    }
}
