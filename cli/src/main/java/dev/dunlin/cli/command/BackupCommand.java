// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.Backup;
import dev.dunlin.backup.BackupReport;
import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.NodeIncidents;
import dev.dunlin.backup.Pruner;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.archive.ArchiveIndex;
import dev.dunlin.backup.archive.ArchiveLog;
import dev.dunlin.backup.archive.ArchiveSurvey;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.retention.ListedBackup;
import dev.dunlin.base.retention.Retention;
import dev.dunlin.base.retention.RetentionPlan;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.command.options.EncryptionOptions;
import dev.dunlin.cli.command.options.PlaceOptions;
import dev.dunlin.cli.command.options.RetentionOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.AcceptOptions;
import dev.dunlin.cli.command.transfer.DataOptions;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.Results;
import dev.dunlin.cli.data.RetentionView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl backup`.
@Command(
        name = "backup",
        description = "Back up a running cluster to a directory or an S3 bucket.",
        footer = {
            "",
            "The nodes' user needs:",
            "  +ping +info +cluster|nodes +cluster|info +replconf +psync",
            "For settings and users, it also needs +storedconfig|get +acl|list +config|get.",
            "Without these, --accept settings saves only the data. A partial backup of a",
            "standby also needs +changefeed|state.",
            "",
            "In S3, it needs s3:ListBucket, s3:GetObject and s3:PutObject. Retention and",
            "cleanup also need s3:DeleteObject, s3:ListBucketMultipartUploads and",
            "s3:AbortMultipartUpload. --s3-kms-key-id needs kms:GenerateDataKey and",
            "kms:Decrypt.",
            "",
            "Exit status: 0 only if the backup is whole and exact, but for what you --accept;",
            "3 if the backup or the bucket does not exist; 4 if nodes stay down or slots",
            "keep migrating for longer than --wait, or the user lacks rights for settings;",
            "5 if --verify finds damage, or the new backup is inexact. Then none is deleted.",
            "",
            "Examples:",
            "  clusterctl backup backups --keep 7   a new one, and at most six older ones",
            "  clusterctl backup backups --keep-daily 7 --keep-weekly 4 --dry-run",
            "  clusterctl backup backups --list",
            "  clusterctl backup backups --partial  what is left of a cluster that is down",
            "  clusterctl backup s3://bucket/shop --seed 10.0.0.5:6379"
        })
final class BackupCommand implements Callable<Integer> {
    private final Session session;

    @Mixin PlaceOptions place = new PlaceOptions();

    @Mixin EncryptionOptions encryption = new EncryptionOptions();

    @Mixin RetentionOptions keep = new RetentionOptions();

    @Option(
            names = "--dry-run",
            description = "Only show which backups would stay after a new one, and why.")
    boolean dryRun;

    @Option(
            names = "--release",
            paramLabel = "NAME",
            description = "Only end the hold of this backup, so that the next run may delete it.")
    @Nullable String release;

    @Option(
            names = "--partial",
            description =
                    "If the cluster is down, save the shards whose primaries answer. Such a backup is marked as partial, and replaces no other. Same as --accept missing-slots.")
    boolean partial;

    @Mixin AcceptOptions accept = new AcceptOptions();

    @Option(
            names = "--list",
            description =
                    "Only list the backups in PLACE, their holds, and the restore points of its archive.")
    boolean list;

    @Option(
            names = "--verify",
            description =
                    "Only verify the checksums of the newest backup, or of PLACE/NAME."
                            + " In an archive, verify all base backups and the log.")
    boolean verify;

    @Mixin DataOptions cluster = new DataOptions();

    BackupCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        partial |= accept.kinds().contains(OmissionKind.MISSING_SLOTS);
        boolean prunes = keep.retention().isPresent();
        if (Stream.of(list, verify, release != null, prunes).filter(given -> given).count() > 1) {
            throw CliException.usage(
                    "--list, --verify, --release and --keep are mutually exclusive",
                    clusterctl("backup --help"));
        }
        if (dryRun && !prunes) {
            throw CliException.usage(
                    "--dry-run needs one of the --keep options",
                    clusterctl("backup PLACE --keep 7 --dry-run"));
        }
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private Results.Result work(DataRun run) throws IOException {
        if (list) {
            return list(run);
        }
        if (release != null) {
            new Pruner(store(run), run.progress()).release(release);
            return Results.line(
                    "BackupRelease", "Released " + release + ": the next run may delete it");
        }
        if (dryRun) {
            return preview(run);
        }
        return verify ? verify(run) : make(run);
    }

    private Results.Result list(DataRun run) throws IOException {
        Store store = store(run);
        var states = new Catalog(store).states();
        return Results.withArchive(
                RetentionView.withHolds(
                        Results.list(states), new Pruner(store, run.progress()).ledgers(states)),
                new ArchiveLog(store).index(run.progress()).map(ArchiveIndex::restorable),
                false);
    }

    private Results.Result preview(DataRun run) throws IOException {
        Store store = store(run);
        requireNoArchive(store);
        Servers servers = cluster.servers(session, run);
        NodeIncidents incidents = NodeIncidents.read(servers);
        ListedBackup planned =
                Backup.planned(servers, partial, incidents.report().clockAheadMs(), run.progress());
        RetentionPlan plan =
                new Pruner(store, run.progress())
                        .preview(keep.retention().orElseThrow(), planned, incidents.report());
        List<Advice> warnings = new ArrayList<>(warn(run, incidents.warnings()));
        warnings.addAll(warn(run, RetentionView.warnings(plan)));
        return RetentionView.preview(plan, planned.name(), warnings);
    }

    private Results.Result verify(DataRun run) throws IOException {
        Store store = store(run);
        var catalog = new Catalog(store);
        ArchiveSurvey.Intact archive =
                new ArchiveSurvey(store, run.progress()).verify().orElse(null);
        if (archive == null) {
            StoredBackup backup = catalog.chosen();
            backup.verify(run.progress());
            return Results.verified(backup);
        }
        // A user's backup beside the archive may be the newest. A base that is being written is no
        // damage.
        StoredBackup newest =
                catalog.all().reversed().stream()
                        .filter(StoredBackup::isComplete)
                        .findFirst()
                        .orElse(archive.newestBase());
        if (!newest.name().equals(archive.newestBase().name())) {
            newest.verify(run.progress());
        }
        return Results.verified(newest, archive);
    }

    private Store store(DataRun run) throws IOException {
        return place.store(session.environment(), run, encryption.sse, encryption.kmsKeyId);
    }

    private Results.Result make(DataRun run) throws IOException {
        Set<OmissionKind> accepted = accept.kinds();
        if (partial) {
            accepted.add(OmissionKind.MISSING_SLOTS);
        }
        Store store;
        Backup.Made made;
        try {
            store = store(run);
            run.stateNow(() -> "no backup was made, and none was deleted");
            if (keep.retention().isPresent()) {
                requireNoArchive(store);
            }
            made = Backup.take(cluster.servers(session, run), store, accepted, run.progress());
        } catch (IOException e) {
            throw reported(e, run);
        }
        if (!made.stored().isNamedPartial()) {
            report(run).made(store.address(""), made);
        }
        var verdict = new CopyVerdict(made.omissions(), accepted);
        run.conclude(verdict);
        run.stateNow(() -> made.stored().address() + " is written, and older backups are left");
        List<Advice> warnings = new ArrayList<>();
        warnings.addAll(
                warn(
                        run,
                        new Catalog(store)
                                .sharingWarning(made.stored().cluster()).stream().toList()));
        NodeIncidents incidents = NodeIncidents.read(cluster.servers(session, run));
        warnings.addAll(warn(run, incidents.warnings()));
        Retention retention = keep.retention().orElse(null);
        // An inexact backup must not replace an exact one.
        if (retention == null || !verdict.passes()) {
            return Results.made(made, List.of(), warnings, run.seconds());
        }
        RetentionPlan plan =
                new Pruner(store, run.progress()).prune(retention, made, incidents.report());
        warnings.addAll(warn(run, RetentionView.warnings(plan)));
        return RetentionView.withHoldsInDocument(
                Results.made(made, plan.deleted(), warnings, run.seconds()),
                List.of(plan.ledger()));
    }

    /// @param found strings, or [Advice]
    private static List<Advice> warn(DataRun run, List<?> found) {
        List<Advice> warnings = found.stream().map(Advice::of).toList();
        warnings.forEach(warning -> run.progress().note(Advice.of("warning: ", warning)));
        return warnings;
    }

    private static void requireNoArchive(Store store) throws IOException {
        if (new ArchiveLog(store).newest() >= 0) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    store.address("") + " has an archive, whose base backups --keep would delete",
                    "leave out the --keep options, or use another location");
        }
    }

    private BackupReport report(DataRun run) throws IOException {
        return new BackupReport(cluster.servers(session, run), run.progress());
    }

    /// Tells the nodes of a failure, unless the user has caused it. {@return the error to show}
    private IOException reported(IOException failure, DataRun run) {
        BackupException.Kind kind =
                failure instanceof BackupException known
                        ? known.kind()
                        : BackupException.Kind.FAILED;
        if (kind != BackupException.Kind.USAGE && !run.isInterrupted()) {
            try {
                report(run).failed();
            } catch (IOException | CliException e) {
                // The nodes cannot be reached, and the backup will be reported as old instead.
                failure.addSuppressed(e);
            }
        }
        if (failure instanceof BackupException known
                && kind == BackupException.Kind.UNSETTLED
                && !partial) {
            return new BackupException(
                    kind,
                    String.valueOf(known.getMessage()),
                    Advice.of(known.advice(), "; if shards are down, --partial saves the others"));
        }
        return failure;
    }
}
