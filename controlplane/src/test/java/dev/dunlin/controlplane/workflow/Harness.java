// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.ClusterReader;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.workflow.context.Pacer;
import dev.dunlin.controlplane.workflow.context.RetryPolicy;
import dev.dunlin.controlplane.workflow.journal.BackoffLimits;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import dev.dunlin.controlplane.workflow.plan.DurabilityChoice;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.PlanCache;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// A control plane without sockets: real runner and journal, fake nodes, virtual time.
public final class Harness implements AutoCloseable {
    private static final long WAIT_MS = 120_000;

    static final RetryPolicy RETRY =
            new RetryPolicy(
                    8,
                    Duration.ofMillis(100),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(30),
                    Duration.ofMillis(100));

    final WorkflowStore store;
    public final WorkflowRunner runner;
    public final Changes changes;
    public final KnownNodes known;
    public final Pacer pacer;
    public final CountDownLatch crashed = new CountDownLatch(1);

    /// Gets a permit when the thread of a workflow ends. A wait for each change would wake up for each slot.
    private final Semaphore ended = new Semaphore(0);

    /// A control plane whose calls all succeed.
    public Harness(Path directory, FakeCluster cluster) throws IOException {
        this(directory, cluster, new FakeNodeClient(cluster));
    }

    public Harness(Path directory, FakeCluster cluster, NodeClient client) throws IOException {
        this(directory, cluster, client, () -> {}, () -> {});
    }

    Harness(
            Path directory,
            FakeCluster cluster,
            NodeClient client,
            Runnable beforeAppend,
            Runnable afterAppend)
            throws IOException {
        store = new WorkflowStore(directory, beforeAppend, afterAppend);
        Collection<HostPort> seeds = List.copyOf(cluster.nodes.keySet());
        pacer = new VirtualTime(cluster);
        known = new KnownNodes(directory, seeds, new ClusterReader(client, SameThread::new));
        runner = new WorkflowRunner(store, client, known, pacer, RETRY, this::newThread);
        changes = new Changes(client, known, new PlanCache(), runner);
    }

    private Thread newThread(Runnable task) {
        return Thread.ofVirtual()
                .uncaughtExceptionHandler((_, _) -> {
                    crashed.countDown();
                    ended.release();
                })
                .unstarted(() -> {
                    task.run();
                    ended.release();
                });
    }

    /// Starts a plan as a request does, and waits for its end.
    public Workflow.Status run(Plan plan) throws Refused, InterruptedException {
        return run(plan, "");
    }

    public Workflow.Status run(Plan plan, String reason) throws Refused, InterruptedException {
        return await(
                changes.start(
                        plan, new Order("", reason, "a user", 0, BackoffLimits.DEFAULT, false)));
    }

    /// The same for a plan that must succeed.
    void complete(Plan plan) throws Refused, InterruptedException {
        Workflow.Status status = run(plan);
        assertThat(status.state()).as("%s", status).isEqualTo(Workflow.State.SUCCEEDED);
    }

    /// Like a resumed workflow, this plan is not compared with the cluster first.
    public Workflow.Status runUnchecked(Plan plan) throws Exception {
        return await(runner.start(plan, Order.own("", "", 0)));
    }

    Workflow.Status retry(String id) throws Exception {
        return await(new Retries(changes).retry(id));
    }

    public void awaitRunning() throws InterruptedException {
        for (Workflow.Status running : runner.running()) {
            await(running.id());
        }
    }

    Workflow.Status await(String id) throws InterruptedException {
        return await(runner.find(id).orElseThrow());
    }

    /// {@return the workflow once it has ended, or as it was when the control plane crashed}
    public Workflow.Status await(Workflow workflow) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS);
        var status = workflow.status();
        while (!status.state().ended()
                && crashed.getCount() > 0
                && System.nanoTime() < deadlineNs) {
            var _ = ended.tryAcquire(20, TimeUnit.MILLISECONDS);
            status = workflow.status();
        }
        if (!status.state().ended() && crashed.getCount() > 0) {
            throw new AssertionError("still running: " + status);
        }
        return status;
    }

    @Override
    public void close() throws IOException {
        runner.close();
        store.close();
    }

    /// Time passes only while a workflow waits, and gossip is exchanged then.
    private static final class VirtualTime implements Pacer {
        private final AtomicLong nowNs = new AtomicLong(1);
        private final FakeCluster cluster;

        VirtualTime(FakeCluster cluster) {
            this.cluster = cluster;
        }

        @Override
        public long nowNs() {
            return nowNs.addAndGet(1_000);
        }

        @Override
        public long nowMs() {
            return TimeUnit.NANOSECONDS.toMillis(nowNs());
        }

        @Override
        public void pause(Duration duration, CountDownLatch wake) {
            nowNs.addAndGet(duration.toNanos());
            cluster.gossip();
        }
    }

    /// Runs each task at once, so that calls come in the same order every time.
    public static final class SameThread extends AbstractExecutorService {
        private boolean shutdown;

        @Override
        public void execute(Runnable command) {
            command.run();
        }

        @Override
        public void shutdown() {
            shutdown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown = true;
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return shutdown;
        }

        @Override
        public boolean isTerminated() {
            return shutdown;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }

    /// Plans a cluster as `clusterctl create` does without options.
    public Plan create(List<HostPort> addresses, int replicas) throws Refused {
        return new Creations(changes)
                .create(addresses, replicas, false, new DurabilityChoice.Request(null, false));
    }
}
