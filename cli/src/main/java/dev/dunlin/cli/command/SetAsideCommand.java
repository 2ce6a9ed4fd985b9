// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.KeyChanges;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.setaside.CopyHolder;
import dev.dunlin.backup.setaside.CopyMerge;
import dev.dunlin.backup.setaside.CopySearch;
import dev.dunlin.backup.setaside.ListedCopy;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.AcceptOptions;
import dev.dunlin.cli.command.transfer.DataOptions;
import dev.dunlin.cli.command.transfer.FilterOptions;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.LoadSource;
import dev.dunlin.cli.data.Preview;
import dev.dunlin.cli.data.Results;
import dev.dunlin.cli.data.SetAsideResults;
import dev.dunlin.cli.output.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl set-aside`.
@Command(
        name = "set-aside",
        description = {
            "List, merge or delete data that nodes have set aside.",
            "A node keeps data that may be the only copy before a repair, a reset or a recovery replaces it.",
            "",
            "list    Show the copies, and lost nodes that still run with their data.",
            "merge   Add the keys of a copy that the cluster lacks. The copy stays.",
            "delete  Delete a copy for good."
        },
        footer = {
            "",
            "merge brings back keys that were deleted on purpose since the copy was made, so",
            "try it with --dry-run, and choose keys with --match and --exclude. Like restore,",
            "it exits with 4 if an omission is known before, and 5 if its copy is inexact.",
            "",
            "For list, the nodes' user needs +info +cluster|nodes +cluster|info. merge and",
            "delete also need +setaside, and merge needs the rights of restore.",
            "",
            "Examples:",
            "  clusterctl set-aside list",
            "  clusterctl set-aside merge host:6379 lost-20260301-101500 --dry-run",
            "  clusterctl set-aside merge host:6379 lost-20260301-101500 --match 'order:*'",
            "  clusterctl set-aside merge host:6379 damaged-20260301-101500 --to fetched",
            "  clusterctl set-aside delete host:6379 lost-20260301-101500"
        })
final class SetAsideCommand implements Callable<Integer> {
    private final Session session;

    /// What to do.
    enum Verb {
        list,
        merge,
        delete
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "VERB",
            description = "${COMPLETION-CANDIDATES}. Default: list.")
    Verb verb = Verb.list;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "HOST:PORT",
            description = "The node that has the copy. For list: ask only this node.")
    @Nullable String holder;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "COPY",
            description = "Its name. Without one, merge takes the memory of a lost node.")
    @Nullable String name;

    @Mixin FilterOptions filter = new FilterOptions();

    @Option(
            names = "--replace",
            description = "Also replace keys that the cluster has. Their values are lost.")
    boolean replace;

    @Option(
            names = "--to",
            paramLabel = "DIRECTORY",
            description = "Merge nothing, but fetch the files of the copy into this new directory.")
    @Nullable Path fetchTo;

    @Option(
            names = "--file",
            paramLabel = "PATH",
            description = "Merge this dump file or AOF instead of a node's copy.")
    @Nullable Path file;

    @Option(
            names = "--skip-memory-check",
            description = "Merge even if the keys seem not to fit under maxmemory.")
    boolean skipMemoryCheck;

    @Option(names = "--dry-run", description = "Show what would happen, and change nothing.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    boolean yes;

    @Mixin AcceptOptions accept = new AcceptOptions();

    @Mixin NodeOptions node = new NodeOptions();

    @Mixin DataOptions cluster = new DataOptions();

    SetAsideCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        boolean choosesKeys = filter.isGiven() || replace || !accept.kinds().isEmpty();
        require(
                verb == Verb.merge || !(choosesKeys || fetchTo != null || file != null),
                "only merge takes --match, --exclude, --replace, --accept, --to and --file");
        require(
                fetchTo == null || !(choosesKeys || file != null),
                "--to fetches a whole copy, so it takes no --match, --exclude, --replace, --accept or --file");
        require(verb != Verb.list || name == null, "list takes no copy");
        require(
                verb != Verb.merge || (holder == null) != (file == null),
                "name either a node, or --file PATH");
        require(verb != Verb.delete || name != null, "name the node and the copy");
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private static void require(boolean valid, String mistake) {
        if (!valid) {
            throw CliException.usage(mistake, clusterctl("set-aside --help"));
        }
    }

    private Results.Result work(DataRun run) throws IOException {
        Servers servers = cluster.servers(session, run);
        if (holder == null) {
            return file == null
                    ? SetAsideResults.list(CopySearch.run(servers))
                    : merge(servers, resolve(file), LoadSource.ofFetchedCopy(file.toString()), run)
                            .result;
        }
        var source = new CopyHolder(servers, holder, run.progress());
        if (verb == Verb.list) {
            return SetAsideResults.list(new CopySearch.Result(source.copies(), List.of()));
        }
        ListedCopy copy = source.find(Objects.requireNonNullElse(name, ListedCopy.MEMORY));
        if (verb == Verb.delete) {
            return delete(source, copy, run);
        }
        return fetchTo == null
                ? merge(servers, source, copy, run)
                : fetch(source, copy, resolve(fetchTo), run);
    }

    private Path resolve(Path path) {
        return session.environment().workingDirectory().resolve(path);
    }

    private Results.Result delete(CopyHolder source, ListedCopy copy, DataRun run)
            throws IOException {
        if (copy.isMemory()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the memory of a lost node is not set aside yet",
                    "send it CLUSTER RESET HARD, then delete the copy that this makes");
        }
        run.progress()
                .note(
                        "warning: a copy can have writes that the cluster lacks, even after a merge, which keeps the cluster's value of each key that both have");
        if (!dryRun) {
            confirm("Delete " + SetAsideResults.text(copy) + " for good", run);
            run.stateNow("the copy may be deleted in part");
            source.delete(copy);
        }
        return SetAsideResults.done(
                "SetAsideDeletion", dryRun ? "Would delete" : "Deleted", copy, "", dryRun);
    }

    private Results.Result fetch(CopyHolder source, ListedCopy wanted, Path directory, DataRun run)
            throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    directory + " exists already",
                    "name a new directory");
        }
        if (dryRun) {
            return SetAsideResults.fetched(wanted, directory, true);
        }
        ListedCopy copy = wanted.isMemory() ? source.saveMemory() : wanted;
        Files.createDirectory(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        run.stateNow(directory + " is incomplete; delete it");
        source.fetch(copy, directory);
        return SetAsideResults.fetched(copy, directory, false);
    }

    private Results.Result merge(Servers servers, CopyHolder source, ListedCopy wanted, DataRun run)
            throws IOException {
        if (wanted.isMemory() && dryRun) {
            Preview preview = preview(describe(source, wanted), servers, run);
            preview.show(KeyChanges.UNKNOWN);
            return preview.addTo(
                    SetAsideResults.done(
                            "SetAsideMerge",
                            "Would set",
                            wanted,
                            " aside, and merge that copy. Without --dry-run and --yes, it counts the keys and asks before it writes any",
                            true));
        }
        run.stateNow("no key was written");
        ListedCopy copy = wanted.isMemory() ? source.saveMemory() : wanted;
        Path fetched = CopyMerge.temporaryDirectory(session.environment().scratch(), run.open());
        source.fetch(copy, fetched);
        source.warnOfEarlierMerge(copy);
        LoadSource described = describe(source, copy);
        Merged merged = merge(servers, fetched, described, run);
        boolean whole = merged.passes && filter.takesAllKeys();
        if (!dryRun) {
            source.noteMerge(copy, whole);
        }
        if (!dryRun && whole) {
            described.reportLoaded(servers, copy.chosenSlots(), merged.counts, run.progress());
        }
        return merged.result;
    }

    private static LoadSource describe(CopyHolder holder, ListedCopy copy) throws IOException {
        return new LoadSource(
                LoadSource.Kind.SET_ASIDE,
                Words.printable(copy.name()) + " of " + copy.node(),
                holder.cluster(),
                copy.dataMs() > 0
                        ? Optional.of(Instant.ofEpochMilli(copy.dataMs()))
                        : Optional.empty());
    }

    private Preview preview(LoadSource source, Servers target, DataRun run) throws IOException {
        return new Preview(
                source,
                target,
                dryRun,
                new Preview.Question(
                        session.terminal(),
                        Preview.Rule.BEFORE_ANY_WRITE,
                        yes,
                        "no key was written"),
                run);
    }

    private record Merged(LoadCounts counts, boolean passes, Results.Result result) {}

    private Merged merge(Servers servers, Path files, LoadSource source, DataRun run)
            throws IOException {
        LoadOptions options =
                LoadOptions.ofAll(
                                replace ? LoadOptions.Existing.MERGE : LoadOptions.Existing.KEEP,
                                skipMemoryCheck)
                        .accepting(accept.kinds());
        if (filter.isGiven() || replace) {
            KeyFilter keys = Objects.requireNonNullElse(filter.filter(), KeyFilter.ALL);
            // --replace overwrites only keys, and no libraries.
            options = options.withKeys(replace ? keys.withoutFunctions() : keys);
        }
        var merge =
                new CopyMerge(
                        servers,
                        files,
                        dryRun ? options.asDryRun() : options,
                        node.staging(session.environment(), null, run),
                        run.open(),
                        run.progress());
        run.stateNow(() ->
                merge.hasBegun()
                        ? "some keys may have been written; the same command writes the rest"
                        : "no key was written");
        Preview preview = preview(source, servers, run);
        LoadCounts counts = merge.run(preview);
        CopyVerdict verdict = merge.verdict(counts);
        run.conclude(verdict);
        return new Merged(
                counts,
                verdict.passes(),
                preview.addTo(SetAsideResults.merged(source.name(), counts, dryRun)));
    }

    private void confirm(String action, DataRun run) {
        var terminal = session.terminal();
        if (!yes && !(terminal.interactive() && confirmed(action + "?", run))) {
            throw new CliException(
                    ExitCode.NEEDS_APPROVAL,
                    (terminal.interactive() ? "not confirmed: " : "confirmation is needed: ")
                            + action,
                    "nothing was changed",
                    terminal.interactive() ? "" : "the same with --yes");
        }
    }

    private boolean confirmed(String question, DataRun run) {
        var label = cluster.label(session, run);
        return run.ask(() -> session.terminal().confirm(label, question));
    }
}
