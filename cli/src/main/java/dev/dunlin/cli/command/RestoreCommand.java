// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.HeldBackups;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.archive.ArchiveLog;
import dev.dunlin.backup.archive.PointInTime;
import dev.dunlin.backup.archive.RestoreTime;
import dev.dunlin.backup.archive.WriteSearch;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.model.ChosenSlots;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.Guess;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.options.PlaceOptions;
import dev.dunlin.cli.command.options.ReplayOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.DataOptions;
import dev.dunlin.cli.command.transfer.FilterOptions;
import dev.dunlin.cli.command.transfer.RestoreConfigurationOptions;
import dev.dunlin.cli.command.transfer.TargetOptions;
import dev.dunlin.cli.command.transfer.UndoOptions;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.LoadSource;
import dev.dunlin.cli.data.Preview;
import dev.dunlin.cli.data.Results;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl restore`.
@Command(
        name = "restore",
        description = "Check a backup, then write it into a cluster of any size.",
        footer = {
            "",
            "It first shows which keys it adds, overwrites and deletes.",
            "Slots that are replaced answer LOADING until they are complete. With --merge,",
            "clients keep working. They never see an archive's log being replayed.",
            "",
            "Exit status: 0 only if the copy is whole and exact, but for what you --accept;",
            "4 if the target has keys or too little memory, the archive lacks the time, or",
            "an omission is known before the copy; 5 if the backup or the archive is",
            "damaged, or the copy is inexact.",
            "",
            "It also exits with 4 instead of guessing: if a pattern matches no key (--accept",
            "unmatched-patterns), or if it would take the newest backup while an older one",
            "is held (--accept held-backup). An undo with --merge names the keys that were",
            "written after the mistake, and overwrites them only with --accept later-writes.",
            "",
            "Without a terminal, it needs --yes to delete or overwrite keys, or to mix two",
            "clusters (exit 10).",
            "With -o json, .preview contains the counts of the preview.",
            "",
            "An archive needs --to-time, or the name of a base backup as PLACE/NAME.",
            "",
            "The nodes' user needs ~* +@all -@admin. It also needs +cluster|durability",
            "+changefeed|apply to record the load, to hold slots and to replay a log in",
            "them, and +storedconfig|get to keep the target's stored libraries.",
            "",
            "Examples:",
            "  clusterctl restore backups           the newest, into an empty cluster",
            "  clusterctl restore backups/20260301T020000.123Z --flush",
            "  clusterctl restore backups --with-config --except olduser",
            "  clusterctl restore backups --exclude 'session:*' --exclude 'queue:*'",
            "  clusterctl restore archive --to-time 2026-03-01T10:15:00Z --flush",
            "  clusterctl restore archive --to-time TIME --match 'order:*' --only-missing",
            "  clusterctl restore archive --to-time TIME --slots 0-5460 --dry-run",
            "  clusterctl restore s3://bucket/shop --seed 10.0.0.5:6379"
        })
final class RestoreCommand implements Callable<Integer> {
    private final Session session;

    @Mixin PlaceOptions place = new PlaceOptions();

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "Point-in-time recovery: restore the data as it was at this time,"
                            + " from the archive in PLACE. RFC 3339 with a zone, Unix seconds, or latest.")
    @Nullable String time;

    @Option(
            names = "--or-earlier",
            description = "If the archive lacks that time, restore the last one before it.")
    boolean orEarlier;

    @Mixin FilterOptions filter = new FilterOptions();

    @Option(
            names = "--slots",
            paramLabel = "RANGES",
            description =
                    "Replace only the keys of these slots, such as 0-99,5461, and no functions. The other slots keep serving.")
    @Nullable String slots;

    @Option(
            names = "--only-missing",
            description =
                    "Add only the keys and function libraries that the target lacks. Nothing is overwritten or deleted.")
    boolean onlyMissing;

    @Mixin UndoOptions undone = new UndoOptions();

    @Mixin ReplayOptions replay = new ReplayOptions();

    @Mixin TargetOptions target = new TargetOptions();

    @Mixin NodeOptions node = new NodeOptions();

    @Mixin RestoreConfigurationOptions configuration = new RestoreConfigurationOptions();

    @Mixin DataOptions cluster = new DataOptions();

    RestoreCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        configuration.requireValid(target);
        replay.requireValid();
        if (onlyMissing && configuration.only) {
            throw CliException.usage(
                    "--only-config writes no data, so it excludes --only-missing", "leave one out");
        }
        if (filter.excludes() && configuration.only) {
            throw CliException.usage(
                    "--exclude is for keys, and --only-config writes none",
                    "--except NAME leaves out a setting or a user");
        }
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private Results.Result work(DataRun run) throws IOException {
        Instant instant = time == null || time.equals("latest") ? null : RestoreTime.parse(time);
        ChosenSlots chosen = slots == null ? ChosenSlots.ALL : ChosenSlots.parse(slots);
        KeyFilter keys = filter.filter();
        PointInTime.Undo undo = undone.undo(instant, keys, target, onlyMissing);
        if (orEarlier && (time == null || undo != null)) {
            throw CliException.usage(
                    "--or-earlier needs --to-time, and excludes --undo-until",
                    clusterctl("restore --help"));
        }
        Load load =
                target.load(
                        session,
                        cluster,
                        undo == null ? keys : undo.writes().keys(),
                        chosen,
                        onlyMissing,
                        node.staging(session.environment(), replay.memoryMb, run),
                        run);
        Store store = place.store(session.environment(), run);
        if (time == null && !configuration.only) {
            requireNoArchive(store, run);
        }
        if (time != null && !configuration.only) {
            // Before the log is fetched, which may take long.
            load.requireTarget();
        }
        PointInTime point = time == null ? null : open(store, instant, undo, run);
        if (point != null && !configuration.only) {
            checkUndo(point, load, run);
        }
        StoredBackup backup = point == null ? new Catalog(store).chosenWhole() : point.backup();
        run.progress()
                .note("reading " + backup.address() + " (" + Words.bytes(backup.bytes()) + ")");
        if (configuration.isWanted()) {
            // The plan for settings and users comes before the preview.
            backup.otherClusterWarning(ClusterTag.of(cluster.servers(session, run)))
                    .ifPresent(warning -> run.progress().note("warning: " + warning));
        }

        String missing = configuration.only ? "" : chosen.among(backup.missingSlots());

        if (slots != null && !missing.isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the backup " + backup.address() + " is partial: it lacks the slots " + missing,
                    Advice.of(
                            "name another one as PLACE/NAME; ",
                            clusterctl("backup PLACE --list"),
                            " shows all"));
        }
        if (!missing.isEmpty()) {
            load.omit(OmissionKind.MISSING_SLOTS, missing);
        }
        if (point == null) {
            new Catalog(store)
                    .requireUnambiguous(
                            backup,
                            ClusterTag.ofSeeds(cluster.servers(session, run), run.progress()))
                    .ifPresent(warning -> run.progress().note("warning: " + warning));
        }
        if (point == null && !configuration.only) {
            new HeldBackups(store, run.progress()).requireNonePassedOver(backup, load.accepted());
        }
        if (!configuration.isWanted()) {
            Results.Result result = data(load, backup, point, run);
            run.progress()
                    .note(
                            backup.hasConfiguration()
                                    ? "note: settings and users are not restored without --with-config; --only-config restores them alone"
                                    : "note: this backup has no settings and users, so --with-config cannot restore any");
            return result;
        }
        byte[] content = RestoreConfigurationOptions.content(backup);
        if (configuration.only) {
            return Results.configured(backup, target.dryRun, restore(content, backup, run));
        }
        // The settings come first, because they decide whether the data fits.
        load.requireTarget();
        backup.verify(run.progress());
        load.requireChosenKeys(backup.inputs(), point == null ? List.of() : List.of(point));
        Plan plan = restore(content, backup, run);
        if (!target.dryRun && plan.getStepsCount() > 0) {
            target.stateBefore = "settings and users are restored, and no data was changed";
        }
        return Results.withConfiguration(data(load, backup, point, run), plan);
    }

    /// @param instant null for the latest time
    private PointInTime open(
            Store store, @Nullable Instant instant, PointInTime.@Nullable Undo undo, DataRun run)
            throws IOException {
        Path scratch = session.environment().scratch();
        return orEarlier && instant != null
                ? PointInTime.openOrEarlier(store, instant, scratch, run.open(), run.progress())
                : PointInTime.open(store, instant, undo, scratch, run.open(), run.progress());
    }

    private static void checkUndo(PointInTime point, Load load, DataRun run) throws IOException {
        WriteSearch.Summary writes = point.undone().orElse(null);
        if (writes == null) {
            return;
        }
        if (!writes.changesKeys()) {
            new Guess(
                            OmissionKind.UNMATCHED_PATTERNS,
                            "no write to a key matches from --to-time to --undo-until",
                            "check the times, --undo-command and the patterns with "
                                    + commandName("history"))
                    .requireAccepted(load.accepted(), run.progress());
        }
        run.progress()
                .note(
                        "note: each key is restored as it was just before its first undone write or transaction, which may be after --to-time");
        writes.partialUndo().ifPresent(warning -> run.progress().note("warning: " + warning));
    }

    /// No time is safe as a default: a base backup lacks the later writes, and the latest time includes the mistake that is to be undone.
    private static void requireNoArchive(Store store, DataRun run) throws IOException {
        if (new ArchiveLog(store).newest() < 0) {
            return;
        }
        String latest;
        try {
            latest =
                    PointInTime.latest(store, run.progress())
                            .map(time -> "its log ends at " + time)
                            .orElse("it can restore no time yet");
        } catch (BackupException e) {
            latest = "its log cannot be read: " + e.getMessage();
        }
        throw new BackupException(
                BackupException.Kind.PRECONDITION,
                store.address("") + " is an archive, so you must choose a time; " + latest,
                Advice.of(
                        "--to-time TIME restores the data as it was before a mistake; --to-time latest restores all archived writes, including any mistake;"
                                + " PLACE/NAME restores one backup without the log; ",
                        clusterctl("backup PLACE --list"),
                        " shows the times and the names"));
    }

    /// @param point null to restore the backup alone
    private Results.Result data(
            Load load, StoredBackup backup, @Nullable PointInTime point, DataRun run)
            throws IOException {
        var source = LoadSource.of(backup, Optional.ofNullable(point).map(PointInTime::time));
        Preview preview = target.preview(source, session, cluster, run);
        LoadCounts tally =
                load.restore(backup.inputs(), point == null ? List.of() : List.of(point), preview);
        CopyVerdict verdict = load.verdict(tally);
        run.conclude(verdict);
        if (verdict.passes()
                && load.takesWholeSlots()
                && (point == null || !point.undoesWrites())) {
            source.reportLoaded(
                    cluster.servers(session, run),
                    load.slotsOf(backup.slots()),
                    tally,
                    run.progress());
        }
        return preview.addTo(
                Results.loaded(
                        "Restore",
                        point == null
                                ? List.of(backup.address())
                                : List.of(backup.address(), "the log up to " + point.time()),
                        target.dryRun,
                        tally,
                        run.seconds()));
    }

    private Plan restore(byte[] content, StoredBackup backup, DataRun run) {
        try (Connection connection = cluster.controlPlane(session, run)) {
            return run.ask(() ->
                    configuration.run(
                            session, connection, content, target, "restore of " + backup.name()));
        }
    }
}
