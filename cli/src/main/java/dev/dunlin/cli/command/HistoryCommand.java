// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.backup.archive.ArchiveHistory;
import dev.dunlin.backup.archive.RestoreTime;
import dev.dunlin.backup.archive.WriteFilter;
import dev.dunlin.backup.archive.WriteSearch;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.command.options.OutputOptions;
import dev.dunlin.cli.command.options.PlaceOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.KeyPatterns;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.HistoryResult;
import dev.dunlin.cli.data.Results;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `clusterctl history`.
@Command(
        name = "history",
        description = {
            "Find writes in the log of an archive.",
            "It prints their times, and the command that undoes them."
                    + " Commands appear as they were replicated:"
                    + " a script as its writes, and an expiry as DEL or UNLINK."
        },
        footer = {
            "",
            "With -o json, undoArguments contains the command that undoes all matches,",
            "including those beyond --limit. Add your --seed or --context to it.",
            "",
            "Examples:",
            "  clusterctl history archive --command flushall,flushdb",
            "  clusterctl history archive --key 'order:*' --command del,unlink",
            "  clusterctl history archive --key balance --since 2026-03-01T10:00Z --values"
        })
final class HistoryCommand implements Callable<Integer> {
    private static final int LIMIT_MAX = 10_000;

    private final Session session;

    @Spec @Nullable CommandSpec spec;

    @Mixin PlaceOptions place = new PlaceOptions();

    @Option(
            names = "--key",
            paramLabel = "PATTERN",
            description =
                    "Only writes to keys that match this pattern, as in SCAN. A flush always matches.")
    @Nullable String key;

    @Option(
            names = "--command",
            paramLabel = "NAME",
            split = ",",
            description = "Only these commands.")
    List<String> commands = new ArrayList<>();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "RFC 3339 with a zone, or Unix seconds. Default: an hour before --until.")
    @Nullable String since;

    @Option(names = "--until", paramLabel = "TIME", description = "Default: the end of the log.")
    @Nullable String until;

    @Option(names = "--values", description = "Print all arguments, not only the keys.")
    boolean values;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "Print the newest N matches. Default: ${DEFAULT-VALUE}.")
    int limit;

    @Mixin OutputOptions format = new OutputOptions();

    HistoryCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw CliException.usage(
                    "--limit must be from 1 to " + LIMIT_MAX,
                    "for earlier writes, add --until TIME");
        }
        return new DataRun(session.terminal()).run(format.output, this::work);
    }

    private List<String> placeArguments() {
        List<String> words = new ArrayList<>(List.of(place.place));
        for (OptionSpec option :
                Objects.requireNonNull(spec).commandLine().getParseResult().matchedOptions()) {
            if (option.longestName().startsWith("--s3-")) {
                words.add(option.longestName() + "=" + option.originalStringValues().getLast());
            }
        }
        return words;
    }

    private Results.Result work(DataRun run) throws IOException {
        Instant first = since == null ? null : RestoreTime.parse(since);
        Instant last = until == null ? null : RestoreTime.parse(until);
        if (first != null && last != null && first.isAfter(last)) {
            throw CliException.usage("--since is later than --until", "swap the two times");
        }
        var search =
                new WriteSearch(
                        new WriteSearch.Query(
                                new WriteFilter(
                                        key == null ? null : KeyFilter.of(KeyPatterns.parse(key)),
                                        Set.copyOf(commands)),
                                values,
                                limit));
        var history = new ArchiveHistory(place.store(session.environment(), run), run.progress());
        Instant searchedSince = history.search(first, last, search);
        return new HistoryResult(placeArguments(), key, commands, values, history::canRestore)
                .of(search, searchedSince);
    }
}
