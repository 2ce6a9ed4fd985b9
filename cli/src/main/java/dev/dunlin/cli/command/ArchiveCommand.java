// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.archive.Archiver;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.service.FollowerService;
import dev.dunlin.backup.store.Store;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.command.options.EncryptionOptions;
import dev.dunlin.cli.command.options.ServiceOptions;
import dev.dunlin.cli.command.options.StoreOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.DataOptions;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.Results;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl archive`.
@Command(
        name = "archive",
        description = {
            "Archive every write of a cluster, for point-in-time recovery.",
            "It runs until it is stopped, and writes base backups and a log. After a restart it continues where it ended."
        },
        footer = {
            "",
            "It needs the rights of backup, and the nodes' user also needs:",
            "  +changefeed|state +changefeed|on +changefeed|archived",
            "",
            "Examples:",
            "  clusterctl archive archive --keep-days 7",
            "  clusterctl archive s3://bucket/shop --seed 10.0.0.5:6379",
            "  clusterctl backup archive --list     the restore points",
            "  clusterctl restore archive --to-time 2026-03-01T10:15:00Z",
            "  clusterctl archive --end             this cluster has no archive any more"
        })
final class ArchiveCommand implements Callable<Integer> {
    private static final double DAYS_MAX = 36_500;

    private final Session session;

    @Parameters(
            paramLabel = "PLACE",
            arity = "0..1",
            description = "The archive's location: s3://BUCKET/PREFIX, or a directory.")
    @Nullable String place;

    @Option(
            names = "--keep-days",
            paramLabel = "N",
            defaultValue = "7",
            description = "How long restore points are kept. Default: ${DEFAULT-VALUE}.")
    double keepDays;

    @Option(
            names = "--base-hours",
            paramLabel = "N",
            defaultValue = "6",
            description =
                    "The time between two base backups. A restore replays at most that much of the log. Default: ${DEFAULT-VALUE}.")
    double baseHours;

    @Option(
            names = "--verify-hours",
            paramLabel = "N",
            defaultValue = "24",
            description =
                    "How often all objects of the archive are read and checked. Default: ${DEFAULT-VALUE}.")
    double verifyHours;

    @Option(
            names = "--verify-rate",
            paramLabel = "MB",
            defaultValue = "32",
            description =
                    "The limit of that reading, in megabytes a second. Default: ${DEFAULT-VALUE}.")
    int verifyMegabytes;

    @Option(
            names = "--end",
            description =
                    "Only tell the nodes that the archive has ended, which ends its alert. Deletes nothing.")
    boolean end;

    @Mixin ServiceOptions service = new ServiceOptions();
    @Mixin StoreOptions store = new StoreOptions();

    @Mixin EncryptionOptions encryption = new EncryptionOptions();

    @Mixin DataOptions cluster = new DataOptions();

    ArchiveCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (end == (place != null)) {
            throw CliException.usage("name either a PLACE or --end", clusterctl("archive PLACE"));
        }
        if (end && service.isGiven()) {
            throw CliException.usage(
                    "--end does not take --http-port and --http-bind", clusterctl("archive --end"));
        }
        if (!(keepDays > 0
                && keepDays <= DAYS_MAX
                && baseHours > 0
                && baseHours <= 24 * DAYS_MAX)) {
            throw CliException.usage(
                    "--keep-days and --base-hours must be above 0, and at most 100 years",
                    clusterctl("archive PLACE --keep-days 7"));
        }
        if (!(verifyHours > 0 && verifyHours <= 24 * DAYS_MAX && verifyMegabytes > 0)) {
            throw CliException.usage(
                    "--verify-hours and --verify-rate must be above 0, and the hours at most 100 years",
                    clusterctl("archive PLACE --verify-hours 24 --verify-rate 32"));
        }
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private Results.Result work(DataRun run) throws IOException {
        Servers servers = cluster.servers(session, run);
        String named = place;
        if (named == null) {
            Archiver.end(servers, run.progress());
            FollowerService.endArchive(servers);
            return Results.line("Archive", "The cluster has no archive any more");
        }
        ServiceOptions.watch(
                session.environment(),
                session.context(),
                servers,
                "an archive belongs to one cluster",
                run);
        run.stateNow("the archive keeps what it has");
        return service.run(
                        run,
                        FollowerService.ofArchive(servers, run.progress()),
                        stop -> archive(named, servers, run, stop))
                .orElseGet(() -> Results.line("Archive", "Stopped archiving during an outage"));
    }

    private Results.Result archive(
            String named, Servers servers, DataRun run, Consumer<Runnable> stop)
            throws IOException {
        try (var open = new Resources()) {
            Store opened =
                    store.store(
                            named,
                            session.environment(),
                            open,
                            encryption.sse,
                            encryption.kmsKeyId);
            var archiver =
                    new Archiver(
                            servers,
                            opened,
                            new Archiver.Options(
                                    hours(24 * keepDays),
                                    hours(baseHours),
                                    new Archiver.Verification(
                                            hours(verifyHours), (long) verifyMegabytes << 20)),
                            session.environment().scratch(),
                            run.progress());
            stop.accept(archiver::stop);
            return Results.withArchive(
                    Results.line("Archive", "Stopped archiving to " + opened.address("")),
                    Optional.of(archiver.run()),
                    false);
        }
    }

    private static Duration hours(double count) {
        return Duration.ofMillis((long) (count * Duration.ofHours(1).toMillis()));
    }
}
