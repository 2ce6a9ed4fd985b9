// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.checker.Expectations;
import dev.dunlin.chaos.checker.Item;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.nemesis.Clusterctl.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Changes the cluster with clusterctl during one round, as a person would: one change at a time, and again if it was refused.
/// It notes what it was told, so that the end of the round can check that.
///
/// Thread: one fault at a time, which holds [#TURN].
public final class Operator implements AutoCloseable {
    /// The reservation of the fault that may use the operator. The control plane runs one workflow at a time.
    static final String TURN = "clusterctl/";

    private static final int ATTEMPTS_MAX = 3;
    private static final int RETRIES_MAX = 2;

    /// A workflow that takes longer is cancelled. Another fault may have made it wait for something that never comes.
    private static final String WORKFLOW_SECONDS = "20";

    private static final String CANCEL_SECONDS = "120";
    private static final long CALM_WAIT_MS = 6000;

    final Clusterctl clusterctl;
    private final Cluster cluster;
    private final Expectations expected;
    private final Deadline end;
    private final Map<String, Integer> succeeded = new TreeMap<>();

    /// @param length how long faults begin from now on
    /// @param reportDir gets the logs of clusterctl and the control plane
    public Operator(Cluster cluster, Expectations expected, Duration length, Path reportDir) {
        this.cluster = cluster;
        this.expected = expected;
        this.end = Deadline.in(length.toMillis());
        this.clusterctl = new Clusterctl(cluster, reportDir);
    }

    /// {@return how often each command has succeeded}
    public synchronized Map<String, Integer> succeeded() {
        return new TreeMap<>(succeeded);
    }

    /// Makes a fault wait for its turn. It is skipped if the faults are over by then.
    void takeTurn(FaultContext context) {
        clusterctl.home();
        try {
            context.reserve(TURN);
        } catch (NotInjectedException busy) {
            // A series of commands often takes longer than one wait for a reservation.
            if (isOver()) {
                throw busy;
            }
            context.reserve(TURN);
        }
        NotInjectedException.require(!isOver(), "the faults are over");
    }

    private boolean isOver() {
        return end.remainingMs() == 0;
    }

    /// Runs a command once, and does not look after its workflow.
    Result once(ClusterctlCommand command, String... arguments) {
        return count(command, clusterctl.run(command, List.of(arguments), () -> {}));
    }

    /// Runs a command, and sees its workflow to an end. A command that is refused is tried again, unless the faults are over.
    Result attempt(ClusterctlCommand command, String... arguments) {
        return attempt(() -> {}, command, arguments);
    }

    /// @param meanwhile is called again and again while the command runs
    Result attempt(Runnable meanwhile, ClusterctlCommand command, String... arguments) {
        Result result = complete(meanwhile, command, arguments);
        for (int attempt = 1;
                attempt < ATTEMPTS_MAX && result.isRefused() && !isOver();
                attempt++) {
            awaitCalm();
            result = complete(meanwhile, command, arguments);
        }
        return result;
    }

    private Result complete(Runnable meanwhile, ClusterctlCommand command, String... arguments) {
        List<String> all = new ArrayList<>();
        if (command.hasPlan) {
            all.addAll(List.of("--yes", "--timeout", WORKFLOW_SECONDS));
        }
        all.addAll(List.of(arguments));
        Result result = clusterctl.run(command, all, meanwhile);
        // Only `restart` itself can go on with its workflow.
        return count(
                command, settle(result, command == ClusterctlCommand.RESTART ? 0 : RETRIES_MAX));
    }

    /// Runs a verb of `workflow` that follows the workflow, and sees that to an end.
    Result follow(ClusterctlCommand verb, String workflow) {
        return settle(once(verb, workflow, "--timeout", WORKFLOW_SECONDS), RETRIES_MAX);
    }

    /// Retries a workflow that has failed, and cancels one that still runs.
    private Result settle(Result first, int retries) {
        Optional<String> workflow = first.workflow();
        if (workflow.isEmpty()) {
            return first;
        }
        Result result = first;
        for (int retry = 0; retry < retries && result.exitCode() == Result.FAILED; retry++) {
            awaitCalm();
            Result again =
                    once(
                            ClusterctlCommand.WORKFLOW_RETRY,
                            workflow.get(),
                            "--timeout",
                            WORKFLOW_SECONDS);
            // A retry that is refused does not undo what the workflow has done.
            result = again.isRefused() ? result : again;
        }
        if (result.exitCode() == Result.TIMED_OUT) {
            cancel(workflow.get());
        }
        return result;
    }

    /// Returns when the workflow has ended, in whatever state.
    void cancel(String workflow) {
        Result result =
                once(ClusterctlCommand.WORKFLOW_CANCEL, workflow, "--timeout", CANCEL_SECONDS);
        if (result.exitCode() == Result.TIMED_OUT) {
            throw new NotHealedException("a cancelled workflow does not end: " + result.summary());
        }
    }

    /// Notes what a command has said about an item. {@return whether it has succeeded}
    boolean note(Result result, Item item, String value) {
        if (result.isDone()) {
            expected.set(item, value);
        } else if (!result.isRefused()) {
            expected.maybe(item, value);
        }
        return result.isDone();
    }

    /// Notes a change that is not promised to last, whatever the command says.
    void noteUnsure(Item item, String value) {
        expected.maybe(item, value);
    }

    /// Waits a little for a moment in which all nodes answer and see each other. Most plans are refused at other times.
    void awaitCalm() {
        Cluster.await(
                Duration.ofMillis(CALM_WAIT_MS),
                Duration.ofMillis(300),
                () -> cluster.nodes().stream().allMatch(this::seesAllWell));
    }

    private boolean seesAllWell(ChaosNode node) {
        try (NodeProbe probe = cluster.probe(node)) {
            List<NodeLine> view = probe.nodes();
            return !view.isEmpty() && view.stream().allMatch(NodeLine::isHealthy);
        }
    }

    private synchronized Result count(ClusterctlCommand command, Result result) {
        if (result.isDone()) {
            succeeded.merge(command.words, 1, Integer::sum);
        }
        return result;
    }

    @Override
    public void close() {
        clusterctl.close();
    }
}
