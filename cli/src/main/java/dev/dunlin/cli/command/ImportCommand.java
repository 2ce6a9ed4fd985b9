// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.live.Cutover;
import dev.dunlin.backup.load.live.LiveImport;
import dev.dunlin.backup.load.model.ChosenSlots;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.replay.FileInput;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.options.ReplayOptions;
import dev.dunlin.cli.command.options.SourceOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.DataOptions;
import dev.dunlin.cli.command.transfer.FilterOptions;
import dev.dunlin.cli.command.transfer.TargetOptions;
import dev.dunlin.cli.data.CheckReport;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.ImportCheck;
import dev.dunlin.cli.data.LoadSource;
import dev.dunlin.cli.data.Preview;
import dev.dunlin.cli.data.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl import`.
@Command(
        name = "import",
        description = "Import data from Redis or Valkey: from files or a running server.",
        footer = {
            "",
            "A temporary node replays an append-only file, and the target gets the result.",
            "$TMPDIR needs room for that, or for the snapshots of --from.",
            "",
            "The source's user needs:",
            "  +ping +info +cluster|nodes +cluster|info +replconf +psync",
            "With --scan, it needs these instead:",
            "  ~* +ping +info +scan +dump +pttl +pexpiretime +select +function|dump",
            "  +cluster|nodes +cluster|info +command|info +memory|usage +client|no-touch",
            "The last two protect the source's memory and its LRU order. Without them, the",
            "import warns and continues. Redis before 7.2 does not know the last one.",
            "The target's user needs the same rights as for restore.",
            "",
            "With --follow, --match and --exclude need --scan.",
            "",
            "Exit status: 0 only if the copy is whole and exact, but for what you --accept;",
            "4 if the target has keys or too little memory, or an omission is known before",
            "the copy; 5 if a file is damaged, or the copy is inexact, for example because",
            "clients have written to the source meanwhile, or when --follow ends.",
            "",
            "Examples:",
            "  clusterctl import --check --from 10.0.0.9:6379",
            "  clusterctl import --check dump.rdb --config redis.conf",
            "  clusterctl import dump.rdb",
            "  clusterctl import dump.rdb --match 'shop:*' --exclude 'shop:session:*'",
            "  clusterctl import a/appendonlydir b/appendonlydir c/appendonlydir",
            "  clusterctl import --from 10.0.0.9:6379 --follow",
            "  clusterctl import --from 10.0.0.9:6379 --scan --follow"
        })
final class ImportCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "An RDB file, an append-only file or its directory. For a cluster, give one per shard.")
    List<Path> files = new ArrayList<>();

    @Option(
            names = "--check",
            description =
                    "List what would not carry over, and the memory needed. Needs no target, and changes nothing. Exits with 5 if there is an obstacle.")
    boolean check;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "With --check: the source's redis.conf.")
    @Nullable Path configuration;

    @Mixin NodeOptions node = new NodeOptions();
    @Mixin ReplayOptions replay = new ReplayOptions();
    @Mixin SourceOptions source = new SourceOptions();

    @Mixin FilterOptions filter = new FilterOptions();

    @Mixin TargetOptions target = new TargetOptions();

    @Option(
            names = "--release-times",
            description = "Only restore the TTLs of the keys that a failed import has left.")
    boolean releaseTimes;

    @Mixin DataOptions cluster = new DataOptions();

    ImportCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        replay.requireValid();
        if (source.scan && source.address == null) {
            throw CliException.usage(
                    "only a running server can be scanned",
                    clusterctl("import --from HOST:PORT --scan"));
        }
        if (filter.isGiven()) {
            requireFilterable();
        }
        if (check) {
            return check();
        }
        if (configuration != null) {
            throw CliException.usage(
                    "--config is only checked, not imported",
                    clusterctl("import --check --config FILE"));
        }
        if (Collections.frequency(
                        List.of(!files.isEmpty(), source.address != null, releaseTimes), true)
                != 1) {
            throw CliException.usage(
                    "name either files, or --from HOST:PORT, or --release-times",
                    clusterctl("import dump.rdb"));
        }
        if (source.follows() && source.address == null) {
            throw CliException.usage(
                    "only a running server can be followed",
                    clusterctl("import --from HOST:PORT --follow"));
        }
        if (releaseTimes && target.dryRun) {
            throw CliException.usage(
                    "--release-times has no dry run", clusterctl("import --release-times"));
        }
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private void requireFilterable() {
        if (check) {
            throw CliException.usage(
                    "--check examines all keys, so it takes no --match or --exclude",
                    "--dry-run checks the chosen keys against a target");
        }
        if (releaseTimes) {
            throw CliException.usage(
                    "--release-times restores the TTLs of all keys, so it takes no --match or --exclude",
                    clusterctl("import --release-times"));
        }
        if (source.address != null && source.follows() && !source.scan) {
            throw CliException.usage(
                    "a replication stream cannot be filtered, because a write such as RENAME may need a key that was left out",
                    "add --scan, which copies whole keys; or copy a snapshot, without following");
        }
    }

    private int check() {
        boolean hasData = !files.isEmpty() || source.address != null;
        if (releaseTimes
                || (!files.isEmpty() && source.address != null)
                || (!hasData && configuration == null)) {
            throw CliException.usage(
                    "name either files or --from HOST:PORT, or at least --config FILE",
                    clusterctl("import --check --from HOST:PORT"));
        }
        List<CheckReport> reports = new ArrayList<>();
        int status =
                new DataRun(session.terminal())
                        .run(
                                cluster.output,
                                run -> {
                                    reports.add(check(run));
                                    return reports.getFirst().result();
                                });
        return status == 0 && !reports.getFirst().obstacles().isEmpty()
                ? ExitCode.FINDINGS.status()
                : status;
    }

    private CheckReport check(DataRun run) throws IOException {
        var environment = session.environment();
        var checker =
                new ImportCheck(
                        node.command(environment),
                        environment.workingDirectory(),
                        environment.scratch(),
                        target.acceptsNewerVersions(),
                        run);
        List<String> checked = new ArrayList<>(sources());
        if (configuration != null) {
            checker.configurationFile(environment.workingDirectory().resolve(configuration));
            checked.add(configuration.toString());
        }
        if (source.address != null) {
            checker.server(sourceServers(run), source.scan, source.follows());
        } else if (!files.isEmpty()) {
            checker.files(open(run));
        }
        return checker.report(checked);
    }

    private List<String> sources() {
        return source.address != null
                ? DataOptions.addresses(source.address)
                : files.stream().map(Path::toString).toList();
    }

    private Results.Result work(DataRun run) throws IOException {
        Load load =
                target.load(
                        session,
                        cluster,
                        filter.filter(),
                        ChosenSlots.ALL,
                        false,
                        node.staging(session.environment(), replay.memoryMb, run),
                        run);
        if (releaseTimes) {
            load.releaseTimes();
            return Results.timesReleased();
        }
        Servers from = source.address == null ? null : sourceServers(run);
        Preview preview = target.preview(describe(from, run), session, cluster, run);
        LoadCounts tally =
                from != null ? fromServer(from, load, preview, run) : load.run(open(run), preview);
        run.conclude(load.verdict(tally));
        return preview.addTo(
                Results.loaded("Import", sources(), target.dryRun, tally, run.seconds()));
    }

    private LoadSource describe(@Nullable Servers from, DataRun run) throws IOException {
        String name = String.join(", ", sources());
        return from == null
                ? LoadSource.ofFiles(name)
                : new LoadSource(
                        source.follows() ? LoadSource.Kind.FOLLOWED_SERVER : LoadSource.Kind.SERVER,
                        name,
                        ClusterTag.ofSeeds(from, run.progress()),
                        Optional.of(Instant.now()));
    }

    private List<FileInput> open(DataRun run) throws IOException {
        List<FileInput> inputs = new ArrayList<>();
        for (Path file : files) {
            inputs.add(
                    new FileInput(
                            session.environment().workingDirectory().resolve(file),
                            run.open(),
                            run.progress()));
        }
        return inputs;
    }

    private Servers sourceServers(DataRun run) throws IOException {
        NodeLogin login = source.login.login(session.environment());
        return cluster.servers(
                        sources(),
                        login,
                        session.leads(sources(), source.login.context(session.environment())),
                        run)
                .asSecondCluster()
                .requiring(source.name.names(source.login));
    }

    private LoadCounts fromServer(Servers from, Load load, Preview preview, DataRun run)
            throws IOException {
        var live =
                new LiveImport(
                        from, load, preview, session.environment().scratch(), run.progress());
        boolean follows = source.follows() && !target.dryRun;
        if (source.scan) {
            return follows ? live.scanAndFollow(cutover(run)) : live.scan();
        }
        return follows ? live.follow(cutover(run)) : live.copy();
    }

    private Cutover cutover(DataRun run) {
        var end =
                new Cutover(
                        source.quietSeconds == null
                                ? null
                                : Duration.ofSeconds(source.quietSeconds));
        run.onSignal(end::request);
        return end;
    }
}
