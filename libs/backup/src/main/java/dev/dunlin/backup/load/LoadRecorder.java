// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.load.model.Approval;
import dev.dunlin.backup.load.model.KeyChanges;
import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.base.cluster.LoadReport.Action;
import dev.dunlin.base.cluster.LoadReport.State;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports the start and the end of a load to nodes of its target, where the control plane finds them (ADR 119).
///
/// A report that no node accepts causes a warning, and never fails the load.
///
/// Thread: the load's.
public final class LoadRecorder {
    /// Enough to outlast the loss of some nodes. More would only make the INFO of a large cluster longer.
    private static final int NODES_MAX = 7;

    /// An interrupted command has 20 s to end.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private record Running(
            String id, LoadReport.Subject subject, KeyChanges changes, List<HostPort> nodes) {}

    /// @param problem empty if the node has accepted the report
    private record Answer(String problem, boolean isOtherServer) {}

    private final Servers servers;
    private final Progress progress;
    private @Nullable Running running;
    private LoadCounts counts = new LoadCounts();
    private boolean undoes;
    private boolean inexact;
    private boolean warned;

    LoadRecorder(Servers servers, Progress progress) {
        this.servers = servers;
        this.progress = progress;
    }

    /// {@return the result} If the work calls [#start], its end is reported, however it ends.
    public <T> T record(Servers.Attempt<T> work) throws IOException {
        State end = State.FAILED;
        try {
            T result = work.run();
            end = inexact ? State.FAILED : State.SUCCEEDED;
            return result;
        } catch (InterruptedIOException | ClosedByInterruptException e) {
            end = e instanceof SocketTimeoutException ? State.FAILED : State.INTERRUPTED;
            throw e;
        } finally {
            end(end);
        }
    }

    /// Marks the load as an undo. Its inputs do not show that any more once they are staged.
    void undoes() {
        undoes = true;
    }

    /// Marks the load as failed although it runs to its end, as its exit status does.
    void markInexact() {
        inexact = true;
    }

    /// Call it before the first write. A server outside a cluster has no events.
    void start(Approval.Source source, Target target, KeyChanges changes)
            throws InterruptedIOException {
        if (!target.isCluster()) {
            return;
        }
        var load =
                new Running(
                        HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()),
                        new LoadReport.Subject(
                                action(source.command()),
                                source.caller(),
                                source.name(),
                                source.time().map(Instant::toEpochMilli).orElse(0L),
                                target.taken(SlotSet.ALL).toString(),
                                changes.replaces()),
                        changes,
                        nodesOf(target));
        running = load;
        report(load, State.STARTED);
    }

    private Action action(Approval.Command command) {
        return switch (command) {
            case RESTORE -> undoes ? Action.UNDO : Action.RESTORE;
            case IMPORT -> Action.IMPORT;
            case MERGE -> Action.MERGE;
        };
    }

    /// {@return the same counts} The report of the end has them.
    LoadCounts counting(LoadCounts written) {
        counts = written;
        return written;
    }

    /// The primaries come first, because the load needs them anyway.
    private List<HostPort> nodesOf(Target target) throws InterruptedIOException {
        Stream<HostPort> members;
        try {
            members = servers.members().stream();
        } catch (IOException e) {
            if (e instanceof InterruptedIOException interrupt
                    && !(e instanceof SocketTimeoutException)) {
                throw interrupt;
            }
            // If the primaries do not answer either, the report warns of it.
            members = Stream.of();
        }
        return Stream.concat(target.shards().stream().map(Shard::address), members)
                .distinct()
                .limit(NODES_MAX)
                .toList();
    }

    private void end(State state) {
        Running load = running;
        if (load == null) {
            return;
        }
        running = null;
        boolean interrupted = Thread.interrupted();
        try {
            report(load, interrupted && state == State.FAILED ? State.INTERRUPTED : state);
        } catch (InterruptedIOException _) {
            interrupted = true;
            warn(state, "it was interrupted");
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void report(Running load, State state) throws InterruptedIOException {
        String text = new LoadReport(load.id, state, load.subject, counts(load.changes)).encode();
        try (Servers impatient = servers.impatient(SILENCE_MAX)) {
            List<Answer> answers =
                    Parallel.map(load.nodes, NODES_MAX, node -> send(impatient, node, text));
            if (answers.stream().noneMatch(answer -> answer.problem.isEmpty())) {
                answers.stream()
                        .filter(answer -> !answer.isOtherServer)
                        .findFirst()
                        .ifPresent(answer -> warn(state, answer.problem));
            }
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            warn(state, String.valueOf(e.getMessage()));
        }
    }

    private static Answer send(Servers servers, HostPort node, String text) {
        try (Link link = servers.connect(node)) {
            if (link.info("server").text("dunlin_version").isEmpty()) {
                return new Answer(node + " is no Dunlin node", true);
            }
            if (link.attempt("CLUSTER", "DURABILITY", LoadReport.OPTION, text)
                    instanceof Link.Refusal refusal) {
                return new Answer(
                        refusal.text().startsWith("NOPERM")
                                ? "the user " + servers.user() + " lacks +cluster|durability"
                                : node + " answers " + refusal.text(),
                        false);
            }
            return new Answer("", false);
        } catch (IOException e) {
            return new Answer(String.valueOf(e.getMessage()), false);
        }
    }

    private LoadReport.Counts counts(KeyChanges changes) {
        KeyCount overwritten = changes.keys().overwritten();
        KeyCount deleted = changes.keys().deleted();
        return new LoadReport.Counts(
                counts.keys().sum(),
                counts.commands().sum(),
                counts.kept().sum(),
                known(overwritten),
                known(deleted),
                Stream.of(overwritten, deleted)
                        .anyMatch(keys -> keys.accuracy() == KeyCount.Accuracy.ESTIMATE));
    }

    private static long known(KeyCount keys) {
        return keys.accuracy() == KeyCount.Accuracy.UNKNOWN ? -1 : keys.count();
    }

    private void warn(State state, String problem) {
        if (!warned) {
            warned = true;
            String what = state == State.STARTED ? "this load" : "how this load has ended";
            progress.note("warning: the cluster's events will not show " + what + ": " + problem);
        }
    }
}
