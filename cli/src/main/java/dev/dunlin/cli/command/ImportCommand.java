// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.backup.load.Cutover;
import dev.dunlin.backup.load.FileInput;
import dev.dunlin.backup.load.LiveImport;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.LoadCounts;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.CliException;
import dev.dunlin.cli.command.options.DataOptions;
import dev.dunlin.cli.command.options.SourceOptions;
import dev.dunlin.cli.command.options.TargetOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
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
            "Examples:",
            "  clusterctl import dump.rdb",
            "  clusterctl import a/appendonlydir b/appendonlydir c/appendonlydir",
            "  clusterctl import --from 10.0.0.9:6379 --follow"
        })
final class ImportCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "An RDB file, an append-only file or its directory. For a cluster, give one per shard.")
    List<Path> files = new ArrayList<>();

    @Mixin SourceOptions source = new SourceOptions();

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
        if (Collections.frequency(
                        List.of(!files.isEmpty(), source.address != null, releaseTimes), true)
                != 1) {
            throw CliException.usage(
                    "name either files, or --from HOST:PORT, or --release-times",
                    "clusterctl import dump.rdb");
        }
        if (source.follows() && source.address == null) {
            throw CliException.usage(
                    "only a running server can be followed",
                    "clusterctl import --from HOST:PORT --follow");
        }
        if (releaseTimes && target.dryRun) {
            throw CliException.usage(
                    "--release-times has no dry run", "clusterctl import --release-times");
        }
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private Results.Result work(DataRun run) throws IOException {
        Load load = target.load(session, cluster, run);
        if (releaseTimes) {
            load.releaseTimes();
            return Results.timesReleased();
        }
        List<String> sources =
                source.address != null
                        ? List.of(source.address)
                        : files.stream().map(Path::toString).toList();
        LoadCounts tally =
                source.address != null ? fromServer(sources, load, run) : fromFiles(load, run);
        return Results.loaded("Import", sources, target.dryRun, tally, run.seconds());
    }

    private LoadCounts fromFiles(Load load, DataRun run) throws IOException {
        List<FileInput> inputs = new ArrayList<>();
        for (Path file : files) {
            inputs.add(
                    new FileInput(
                            session.environment().workingDirectory().resolve(file),
                            run.open(),
                            run.progress()));
        }
        return load.run(inputs);
    }

    private LoadCounts fromServer(List<String> seeds, Load load, DataRun run) throws IOException {
        var environment = session.environment();
        NodeLogin login = source.login(environment);
        login.warning().ifPresent(text -> run.progress().note("warning: " + text));
        var live =
                new LiveImport(
                        cluster.servers(seeds, login, run),
                        load,
                        DataOptions.scratch(environment),
                        run.progress());
        if (!source.follows() || target.dryRun) {
            return live.copy();
        }
        var end =
                new Cutover(
                        source.quietSeconds == null
                                ? null
                                : Duration.ofSeconds(source.quietSeconds));
        run.onSignal(end::request);
        return live.follow(end);
    }
}
