// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.archive.WriteSearch;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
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
        document.put("undoArguments", arguments(undo(all.firstMs(), all)));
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
        return new Results.Result(
                Advice.of(table.render() + "\n" + count + "\n", advice(all)), document);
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
                arguments(pattern == null ? rollback(write.timeMs()) : undo(write.timeMs(), all)));
    }

    private static Object arguments(Optional<AdvisedCommand> command) {
        return command.isPresent() ? command.get() : List.of();
    }

    /// {@return the command that undoes the matches from a time on}
    private Optional<AdvisedCommand> undo(long firstMs, WriteSearch.Summary all) {
        if (!all.changesKeys()) {
            return Optional.empty();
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

    private Optional<AdvisedCommand> rollback(long firstMs) {
        return restoreBefore(firstMs, List.of("--flush"));
    }

    /// {@return empty if the archive lacks that time}
    private Optional<AdvisedCommand> restoreBefore(long timeMs, List<String> options) {
        Instant before = Instant.ofEpochMilli(timeMs - 1);
        if (!restorable.test(before)) {
            return Optional.empty();
        }
        return Optional.of(
                clusterctl("restore", place.toArray())
                        .with("--to-time", before)
                        .with(options.toArray())
                        .with("--dry-run"));
    }

    private Advice advice(WriteSearch.Summary all) {
        Optional<AdvisedCommand> rollback = rollback(all.firstMs());
        if (rollback.isEmpty()) {
            return Advice.of(
                    "The time before the first match cannot be restored; a later --since leaves that match out\n");
        }
        var text = new Advice.Builder();
        if (all.changesKeys()) {
            text.append(
                            "To undo all matching writes, with the rest of their scripts and transactions:\n  ")
                    .append(undo(all.firstMs(), all).orElseThrow())
                    .append(
                            all.onlyDeletes()
                                    ? "\nA key that exists again stays as it is; --merge instead of --only-missing overwrites it.\n"
                                    : "\nThat deletes the keys that they have created. It names the keys with later writes, and changes those only with --accept later-writes.\n");
            all.partialUndo().ifPresent(warning -> text.append("warning: " + warning + "\n"));
        }
        if (pattern == null) {
            text.append("To take all data back to just before the first match:\n  ")
                    .append(rollback.get())
                    .append(
                            "\nThat loses every later write, to all keys. Stop the clients first.\n");
        }
        return text.append(
                        "Keys that have expired since do not come back. Without --context or --seed, the target is the local cluster.\n")
                .build();
    }
}
