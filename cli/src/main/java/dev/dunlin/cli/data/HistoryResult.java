// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.backup.archive.WriteSearch;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What `clusterctl history` prints.
///
/// @param pattern that of the keys; null for all
/// @param values whether the words are all arguments, or only keys
/// @param restorable whether the archive has a time
public record HistoryResult(
        String place, @Nullable String pattern, boolean values, Predicate<Instant> restorable) {
    public Results.Result of(WriteSearch search, Instant since) {
        List<WriteSearch.Found> found = search.found();
        Map<String, Object> document =
                new LinkedHashMap<>(
                        Document.list("History", found.stream().map(this::item).toList()));
        document.put("since", since.toString());
        document.put("matches", search.matches());
        if (found.isEmpty()) {
            return new Results.Result("No write since " + since + " matches\n", document);
        }
        var table = new Table("TIME", "DB", "SLOTS", "COMMAND", values ? "ARGUMENTS" : "KEYS");
        found.forEach(write ->
                table.row(
                        Instant.ofEpochMilli(write.timeMs()),
                        write.database(),
                        write.slots(),
                        write.command(),
                        String.join(" ", write.words())));
        String count =
                Words.count(search.matches(), "matching write")
                        + " since "
                        + since
                        + (search.matches() > found.size()
                                ? "; these are the newest, and --until shows earlier ones"
                                : "");
        return new Results.Result(
                table.render() + "\n" + count + "\n" + advice(found.getFirst()), document);
    }

    private Map<String, Object> item(WriteSearch.Found write) {
        return Document.map(
                "time",
                Instant.ofEpochMilli(write.timeMs()).toString(),
                "database",
                write.database(),
                "slots",
                write.slots(),
                "command",
                write.command(),
                values ? "arguments" : "keys",
                write.words(),
                "restoreArguments",
                restoreBefore(write));
    }

    /// {@return no words if the archive lacks that time}
    private List<String> restoreBefore(WriteSearch.Found write) {
        Instant before = Instant.ofEpochMilli(write.timeMs() - 1);
        if (!restorable.test(before)) {
            return List.of();
        }
        List<String> words =
                new ArrayList<>(
                        List.of("clusterctl", "restore", place, "--to-time", before.toString()));
        words.addAll(
                pattern == null ? List.of("--flush") : List.of("--match=" + pattern, "--merge"));
        words.add("--dry-run");
        return words;
    }

    private String advice(WriteSearch.Found first) {
        List<String> restore = restoreBefore(first);
        if (restore.isEmpty()) {
            return "The time before the first row cannot be restored; clusterctl backup PLACE --list shows those that can\n";
        }
        return "To go back to just before the first row, add your cluster's --seed to:\n  "
                + restore.stream().map(HistoryResult::quoted).collect(Collectors.joining(" "))
                + "\n"
                + (pattern == null
                        ? "That loses every later write, to all keys. Stop the clients first.\n"
                        : "That loses every later write to the keys that matched then. Keys that were created later stay.\n")
                + "Keys that have expired since do not come back.\n";
    }

    private static String quoted(String word) {
        return word.matches("[\\w./=:,+-]+")
                ? word
                : "'" + Words.printable(word).replace("'", "'\\''") + "'";
    }
}
