// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.backup.archive.WriteSearch;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.cli.remedy.ShellWords;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What `clusterctl history` prints.
///
/// @param place the arguments that name the archive
/// @param pattern that of the keys; null for all
/// @param commands those that were searched for; none for all
/// @param values whether the words are all arguments, or only keys
/// @param restorable whether the archive has a time
public record HistoryResult(
        List<String> place,
        @Nullable String pattern,
        List<String> commands,
        boolean values,
        Predicate<Instant> restorable) {
    private static final String COMMAND_HINT =
            """
            Check the spelling of --command, or search with --key alone. The log has commands as they were replicated:
            for example, EXPIRE as PEXPIREAT, GETDEL as DEL, and a script as its writes.
            """;

    public Results.Result of(WriteSearch search, Instant since) {
        List<WriteSearch.Found> found = search.found();
        WriteSearch.Summary all = search.summary();
        Map<String, Object> document =
                new LinkedHashMap<>(
                        Document.list(
                                "History", found.stream().map(write -> item(write, all)).toList()));
        document.put("since", since.toString());
        document.put("matches", search.matches());
        document.put("undoArguments", undo(all.firstMs(), all));
        if (found.isEmpty()) {
            return new Results.Result(
                    "No write since "
                            + since
                            + " matches\n"
                            + (commands.isEmpty() ? "" : COMMAND_HINT),
                    document);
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
        return new Results.Result(table.render() + "\n" + count + "\n" + advice(all), document);
    }

    private Map<String, Object> item(WriteSearch.Found write, WriteSearch.Summary all) {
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
                pattern == null ? rollback(write.timeMs()) : undo(write.timeMs(), all));
    }

    /// {@return the command that undoes the matches from a time on}
    private List<String> undo(long firstMs, WriteSearch.Summary all) {
        if (!all.changesKeys()) {
            return List.of();
        }
        List<String> options =
                new ArrayList<>(
                        List.of("--undo-until", Instant.ofEpochMilli(all.lastMs()).toString()));
        if (!commands.isEmpty()) {
            options.add("--undo-command=" + String.join(",", commands));
        }
        if (pattern != null) {
            options.add("--match=" + pattern);
        }
        options.add(all.onlyDeletes() ? "--only-missing" : "--merge");
        return restoreBefore(firstMs, options);
    }

    private List<String> rollback(long firstMs) {
        return restoreBefore(firstMs, List.of("--flush"));
    }

    /// {@return no words if the archive lacks that time}
    private List<String> restoreBefore(long timeMs, List<String> options) {
        Instant before = Instant.ofEpochMilli(timeMs - 1);
        if (!restorable.test(before)) {
            return List.of();
        }
        return Stream.of(
                        List.of("clusterctl", "restore"),
                        place,
                        List.of("--to-time", before.toString()),
                        options,
                        List.of("--dry-run"))
                .flatMap(List::stream)
                .toList();
    }

    private String advice(WriteSearch.Summary all) {
        List<String> rollback = rollback(all.firstMs());
        if (rollback.isEmpty()) {
            return "The time before the first match cannot be restored; a later --since leaves that match out\n";
        }
        var text = new StringBuilder();
        if (all.changesKeys()) {
            text.append("To undo all matching writes, and change no other key:\n  ")
                    .append(ShellWords.line(undo(all.firstMs(), all)))
                    .append(
                            all.onlyDeletes()
                                    ? "\nA key that exists again stays as it is; --merge instead of --only-missing overwrites it.\n"
                                    : "\nThat loses the later writes to their keys, and deletes the keys that they have created.\n");
        }
        if (pattern == null) {
            text.append("To take all data back to just before the first match:\n  ")
                    .append(ShellWords.line(rollback))
                    .append(
                            "\nThat loses every later write, to all keys. Stop the clients first.\n");
        }
        return text
                + "Keys that have expired since do not come back. Without --context or --seed, the target is the local cluster.\n";
    }
}
