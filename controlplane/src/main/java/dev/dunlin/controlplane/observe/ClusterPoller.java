// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.observe;

import dev.dunlin.controlplane.events.EventRecorder;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Findings;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.ClusterObservation;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls the cluster every few seconds, so that a scrape never waits for a node, and frequent
/// scrapes put no load on the nodes. Events are found in these polls too.
///
/// Thread: polls on its own thread; any thread may read the result.
public final class ClusterPoller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterPoller.class);
    private static final long STOP_SECONDS = 2;
    private static final long INTERVAL_SECONDS = 5;

    /// Enough for the other nodes to notice that a process has ended, and to show when.
    private static final long AFTER_LOSS_MS = 400;

    /// @param snapshot null when no node answered
    /// @param unixMs 0 before the first poll
    public record Poll(@Nullable ClusterSnapshot snapshot, List<Finding> findings, long unixMs) {}

    private final Changes changes;
    private final WorkflowRunner runner;
    private final EventRecorder events;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("cluster-poller").factory());
    private final AtomicBoolean lossPending = new AtomicBoolean();
    private volatile boolean started;
    private volatile Consumer<Poll> listener = _ -> {};
    private volatile Poll last = new Poll(null, List.of(), 0);

    public ClusterPoller(Changes changes, WorkflowRunner runner, EventRecorder events) {
        this.events = events;
        this.changes = changes;
        this.runner = runner;
    }

    /// Starts polling.
    public void start() {
        started = true;
        var _ = timer.scheduleWithFixedDelay(this::poll, 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /// Lets `listener` see the result of each poll, on the thread that polled. There is only one listener.
    public void onPoll(Consumer<Poll> listener) {
        this.listener = listener;
    }

    public Poll last() {
        return last;
    }

    /// Polls once more without waiting for it, unless polling has not started or has ended.
    public void pollSoon() {
        schedule(this::poll, 0);
    }

    /// Polls a moment after a node has closed a connection. If all nodes were killed, nobody else knows when.
    public void connectionLost() {
        if (started && !lossPending.getAndSet(true)) {
            schedule(
                    () -> {
                        lossPending.set(false);
                        poll();
                    },
                    AFTER_LOSS_MS);
        }
    }

    private void schedule(Runnable task, long delayMs) {
        try {
            if (started) {
                var _ = timer.schedule(task, delayMs, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException _) {
            // The control plane is stopping.
        }
    }

    /// Polls at once, and returns when that is done.
    public synchronized void poll() {
        try {
            boolean moving = !runner.running().isEmpty();
            ClusterSnapshot snapshot = changes.promptSnapshot();
            moving |= !runner.running().isEmpty();
            last = new Poll(snapshot, examine(snapshot, moving), System.currentTimeMillis());
        } catch (Refused | RuntimeException e) {
            boolean news = last.snapshot() != null || last.unixMs() == 0;
            if (news && !timer.isShutdown()) {
                LOG.warn("cannot read the cluster's state reason=\"{}\"", e.getMessage());
            }
            if (isUnanswered(e) && !timer.isShutdown()) {
                events.unanswered();
            }
            last = new Poll(null, List.of(), System.currentTimeMillis());
        }
        try {
            listener.accept(last);
        } catch (RuntimeException e) {
            // An exception would end the schedule of polls.
            if (!timer.isShutdown()) {
                LOG.error("cannot pass a poll on to the console", e);
            }
        }
    }

    /// A node that is only late may be slow, which is no outage.
    private static boolean isUnanswered(Exception e) {
        return e instanceof Refused refused
                && refused.code() == Refused.Code.UNREACHABLE
                && !NodeException.isLate(e);
    }

    private List<Finding> examine(ClusterSnapshot snapshot, boolean moving) {
        var findings = new Findings();
        findings.run("events", () -> events.polled(snapshot, moving));
        ClusterObservation.of(changes, snapshot, moving).findings().forEach(findings::add);
        return findings.list();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        try {
            // A poll writes files, and the next control plane may use the directory.
            if (!timer.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the last poll of the cluster did not stop in time");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
