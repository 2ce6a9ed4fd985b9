// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.archive.PointInTime;
import dev.dunlin.backup.archive.Rehearsal;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.service.RehearsalReport;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.options.PlaceOptions;
import dev.dunlin.cli.command.options.ReplayOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.AcceptOptions;
import dev.dunlin.cli.command.transfer.DataOptions;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.Results;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Words;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `clusterctl rehearse`.
@Command(
        name = "rehearse",
        description = {
            "Test the restore of an archive, and measure how long it takes.",
            "It loads the newest restore point into a temporary node on this machine, part by part."
                    + " It changes no data. Only with a context, --seed or --dir, it reports the result to that cluster,"
                    + " and clusterctl check shows it."
        },
        footer = {
            "",
            "$TMPDIR needs room for the log since the newest base backup.",
            "",
            "Exit status: 4 when the archive is empty, is another cluster's, or has a",
            "slot that does not fit into memory; 5 when the archive is damaged, or its",
            "restore has omissions that you do not --accept.",
            "",
            "To report the result, the nodes' user needs +ping +cluster|nodes +replconf.",
            "",
            "Examples:",
            "  clusterctl rehearse archive",
            "  clusterctl rehearse s3://bucket/shop-archive --seed 10.0.0.5:6379",
            "  clusterctl rehearse archive --replay-memory 512 -o json"
        })
final class RehearseCommand implements Callable<Integer> {
    private final Session session;

    @Mixin PlaceOptions place = new PlaceOptions();

    @Mixin ReplayOptions replay = new ReplayOptions();

    @Mixin AcceptOptions accept = new AcceptOptions();

    @Mixin NodeOptions node = new NodeOptions();

    @Mixin DataOptions cluster = new DataOptions();

    RehearseCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        replay.requireValid();
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private Results.Result work(DataRun run) throws IOException {
        Set<OmissionKind> accepted = accept.kinds();
        Optional<Servers> servers =
                cluster.isNamed() ? Optional.of(cluster.servers(session, run)) : Optional.empty();
        servers.ifPresent(each -> each.discovery().askOnlyForNodes());
        Optional<RehearsalReport> report =
                servers.map(nodes -> new RehearsalReport(nodes, run.progress()));
        ClusterTag owner = servers.isPresent() ? identity(servers.get()) : ClusterTag.NONE;
        long beganNs = System.nanoTime();
        try {
            Rehearsal rehearsal = rehearse(owner, run);
            Duration took = Duration.ofNanos(System.nanoTime() - beganNs);
            var verdict = new CopyVerdict(rehearsal.replayed().omissions(), accepted);
            run.conclude(verdict);
            if (verdict.passes()) {
                report.ifPresent(
                        to -> to.passed(rehearsal.time(), took, rehearsal.replayed().keys()));
            } else {
                report.ifPresent(to -> to.failed(took, verdict.failure()));
            }
            return result(rehearsal, took.toMillis() / 1000.0);
        } catch (IOException | CliException | OutOfMemoryError e) {
            if (!run.isInterrupted()) {
                report.ifPresent(
                        to -> to.failed(Duration.ofNanos(System.nanoTime() - beganNs), cause(e)));
            }
            throw e;
        }
    }

    private static ClusterTag identity(Servers servers) throws IOException {
        try {
            return ClusterTag.of(servers);
        } catch (IOException e) {
            if (BackupException.of(e).kind() == BackupException.Kind.PRECONDITION) {
                // The context leads to another cluster.
                throw e;
            }
            // The archive can be rehearsed without its cluster. The report warns if no node takes
            // it.
            return ClusterTag.NONE;
        }
    }

    private static IOException cause(Throwable failure) {
        return failure instanceof IOException known
                ? known
                : new BackupException(
                        BackupException.Kind.FAILED,
                        String.valueOf(failure.getMessage()),
                        "read the output of " + commandName("rehearse"));
    }

    private Rehearsal rehearse(ClusterTag owner, DataRun run) throws IOException {
        Environment environment = session.environment();
        PointInTime newest =
                PointInTime.open(
                        place.store(environment, run),
                        null,
                        environment.scratch(),
                        run.open(),
                        run.progress());
        return Rehearsal.run(newest, owner, node.staging(environment, replay.memoryMb, run));
    }

    private static Results.Result result(Rehearsal rehearsal, double seconds) {
        Map<String, Object> document = Document.of("Rehearsal");
        document.put(
                "status",
                Document.map(
                        "time", rehearsal.time().toString(),
                        "base", rehearsal.base(),
                        "bytes", rehearsal.bytes(),
                        "keys", rehearsal.replayed().keys(),
                        "parts", rehearsal.replayed().parts(),
                        "seconds", seconds));
        return new Results.Result(
                "Restored %s into a temporary node in %s: %s in %s, from %s of base backup and log\n"
                        .formatted(
                                rehearsal.time(),
                                Words.duration(seconds),
                                Words.count(rehearsal.replayed().keys(), "key"),
                                Words.count(rehearsal.replayed().parts(), "part"),
                                Words.bytes(rehearsal.bytes())),
                document);
    }
}
