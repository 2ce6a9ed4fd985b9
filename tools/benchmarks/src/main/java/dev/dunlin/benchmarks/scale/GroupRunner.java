// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale;

import dev.dunlin.benchmarks.scale.pod.Sandbox;
import dev.dunlin.benchmarks.scale.scenario.Group;
import dev.dunlin.benchmarks.scale.scenario.Measurement;
import dev.dunlin.benchmarks.scale.scenario.Scenario;
import dev.dunlin.benchmarks.scale.scenario.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs the scenarios of one group in one variant. They share a cluster, which is replaced after a failure.
///
/// Thread: the main thread. It watches the nodes and the time, while each scenario runs in a thread of its own.
final class GroupRunner {
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(100);
    private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(30);
    private static final Duration INTERRUPT_MAX = Duration.ofSeconds(2);

    interface Sandboxes {
        Sandbox create() throws IOException;
    }

    private final Group group;
    private final Variant variant;
    private final Sandboxes sandboxes;
    private final Duration timeout;
    private final Consumer<String> progress;
    private long peakResidentBytes;

    /// @param timeout for the set-up, and for each scenario
    GroupRunner(
            Group group,
            Variant variant,
            Sandboxes sandboxes,
            Duration timeout,
            Consumer<String> progress) {
        this.group = group;
        this.variant = variant;
        this.sandboxes = sandboxes;
        this.timeout = timeout;
        this.progress = progress;
    }

    void run(List<Scenario> scenarios, ScaleReport report)
            throws IOException, InterruptedException {
        List<Scenario> left = new ArrayList<>(scenarios);
        while (!left.isEmpty()) {
            Sandbox sandbox = sandboxes.create();
            var onSignal = new Thread(() -> destroy(sandbox));
            Runtime.getRuntime().addShutdownHook(onSignal);
            try {
                runUntilFailure(sandbox, left, report);
            } finally {
                destroy(sandbox);
                Runtime.getRuntime().removeShutdownHook(onSignal);
            }
        }
    }

    private void runUntilFailure(Sandbox sandbox, List<Scenario> left, ScaleReport report)
            throws IOException, InterruptedException {
        progress.accept(group.name() + " (" + variant.label() + "): starting and filling nodes");
        long limitBytes = sandbox.deployment().settings().limitBytes();
        var setUp = new FutureTask<>(() -> group.setUp().create(sandbox, variant.size()));
        String failure = watch(sandbox, setUp, () -> group.name() + ": filling");
        if (!failure.isEmpty()) {
            while (!left.isEmpty()) {
                Scenario scenario = left.removeFirst();
                report.add(
                        new Outcome(
                                group.nameOf(scenario),
                                scenario.rule(),
                                variant,
                                0,
                                0,
                                peakResidentBytes,
                                limitBytes,
                                new Measurement().end(),
                                "set-up: " + failure));
            }
        }
        while (failure.isEmpty() && !left.isEmpty()) {
            Testbed bed = setUp.resultNow();
            Scenario scenario = left.removeFirst();
            var measurement = new Measurement();
            var work =
                    new FutureTask<>(() -> {
                        scenario.work().run(bed, measurement);
                        return true;
                    });
            failure =
                    watch(sandbox, work, () -> group.nameOf(scenario) + ": " + measurement.phase());
            report.add(
                    new Outcome(
                            group.nameOf(scenario),
                            scenario.rule(),
                            variant,
                            bed.items(),
                            bed.usedBytes(),
                            peakResidentBytes,
                            limitBytes,
                            measurement.end(),
                            failure));
        }
    }

    /// Runs a task until it ends, a node dies, or the time is over.
    ///
    /// @return why it failed; empty if it did not
    private String watch(Sandbox sandbox, FutureTask<?> task, Supplier<String> phase)
            throws InterruptedException {
        Thread thread = Thread.ofPlatform().daemon().name("scenario").start(task);
        long deadline = System.nanoTime() + timeout.toNanos();
        long reportedNanos = System.nanoTime();
        peakResidentBytes = 0;
        try {
            while (System.nanoTime() - deadline < 0) {
                boolean ended = thread.join(SAMPLE_PERIOD);
                peakResidentBytes = Math.max(peakResidentBytes, sandbox.residentBytes());
                sandbox.checkAlive();
                if (ended) {
                    String failure = failureOf(task);
                    return failure.isEmpty() ? "" : failure + " (" + phase.get() + ")";
                }
                if (System.nanoTime() - reportedNanos > PROGRESS_PERIOD.toNanos()) {
                    reportedNanos = System.nanoTime();
                    progress.accept(
                            phase.get() + ", up to " + (peakResidentBytes >> 20) + " MB resident");
                }
            }
        } catch (IOException nodeEnded) {
            return describe(nodeEnded) + " (" + phase.get() + ")";
        } finally {
            thread.interrupt();
            thread.join(INTERRUPT_MAX);
        }
        return ("timed out after "
                        + timeout.toSeconds()
                        + " s ("
                        + phase.get()
                        + ") "
                        + failureOf(task))
                .strip();
    }

    private static String failureOf(Future<?> task) {
        return task.state() == Future.State.FAILED ? describe(task.exceptionNow()) : "";
    }

    private static String describe(Throwable failure) {
        String message = failure.getMessage();
        if (failure instanceof InterruptedException) {
            return Objects.requireNonNullElse(message, "");
        }
        return failure.getClass() == IOException.class && message != null
                ? message
                : failure.toString();
    }

    private void destroy(Sandbox sandbox) {
        try {
            sandbox.destroy();
        } catch (IOException | InterruptedException e) {
            progress.accept("could not clean up " + sandbox.directory() + ": " + e);
        }
    }
}
