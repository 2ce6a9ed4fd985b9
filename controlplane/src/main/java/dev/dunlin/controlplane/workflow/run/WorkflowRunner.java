// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.workflow.context.Pacer;
import dev.dunlin.controlplane.workflow.context.ProgressMeter;
import dev.dunlin.controlplane.workflow.context.RetryPolicy;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.journal.Progress;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import dev.dunlin.controlplane.workflow.migration.SlotMigration;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.RetryRules;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.controlplane.workflow.plan.WarmNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs workflows, one at a time, and records each step before the next begins. Only a change of the
/// stored configuration may run beside another workflow.
///
/// [#resume] continues the workflows that were running, according to the journal, when the control
/// plane stopped. Closing stops their threads without a record in the journal, so for a workflow it
/// is the same as a crash.
///
/// Thread: any; each running workflow has a virtual thread.
public final class WorkflowRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkflowRunner.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final WorkflowStore store;
    private final NodeClient client;
    private final KnownNodes known;
    private final Pacer pacer;
    private final RetryPolicy retry;
    private final ThreadFactory threadFactory;
    private final TreeMap<String, Workflow> workflows = new TreeMap<>();
    private final Map<String, Thread> threads = new HashMap<>();

    /// The unfinished workflows of the journal that were not resumed yet.
    private final Set<String> interrupted = new TreeSet<>();

    private long lastNumber;
    private boolean closed;
    private Consumer<Workflow.Status> listener = _ -> {};

    /// Reads the journals. Nothing runs until [#resume] or [#start], and then on threads of
    /// `threadFactory`.
    public WorkflowRunner(
            WorkflowStore store,
            NodeClient client,
            KnownNodes known,
            Pacer pacer,
            RetryPolicy retry,
            ThreadFactory threadFactory)
            throws IOException {
        this.store = store;
        this.client = client;
        this.known = known;
        this.pacer = pacer;
        this.retry = retry;
        this.threadFactory = threadFactory;
        for (var journal : store.load().entrySet()) {
            lastNumber = Math.max(lastNumber, WorkflowStore.number(journal.getKey()));
            workflows.put(journal.getKey(), replay(journal.getKey(), journal.getValue()));
        }
        running().forEach(status -> interrupted.add(status.id()));
    }

    private Workflow replay(String id, List<WorkflowStore.Entry> entries) throws IOException {
        if (!(entries.getFirst() instanceof WorkflowStore.Entry.Started started)) {
            throw new IOException("the journal of " + id + " does not begin with its plan");
        }
        Plan plan = started.plan();
        var workflow = new Workflow(id, plan, started.order(), started.atMs());
        for (var entry : entries.subList(1, entries.size())) {
            switch (entry) {
                case WorkflowStore.Entry.Limited(int limit, long _) -> workflow.limit(limit);
                case WorkflowStore.Entry.Paused(boolean paused, long _) -> workflow.pause(paused);
                case WorkflowStore.Entry.StepDone(int step, long _) -> workflow.stepDone(step + 1);
                case WorkflowStore.Entry.StateChanged(
                                Workflow.State state,
                                Failure failure,
                                long changedMs) -> {
                    if (state == Workflow.State.CANCELLED
                            && workflow.status().state() == Workflow.State.RUNNING) {
                        // An older journal may lack the record of the cancel request, if a step
                        // ended at the same moment.
                        workflow.moveTo(Workflow.State.CANCELLING, null, changedMs);
                    }
                    workflow.moveTo(state, failure, changedMs);
                }
                case WorkflowStore.Entry.Started _ ->
                        throw new IOException("the journal of " + id + " begins twice");
            }
        }
        workflow.progress(Progress.idle(plan, workflow.status().stepsDone(), store.moved(id)));
        return workflow;
    }

    /// Calls `changed` whenever a workflow starts or changes its state. It must return quickly, and must not call the runner.
    public synchronized void onChange(Consumer<Workflow.Status> changed) {
        listener = changed;
    }

    /// Resumes every workflow that had not ended.
    public synchronized void resume() {
        List.copyOf(interrupted).forEach(this::resume);
    }

    /// Resumes one workflow, unless it runs or has ended.
    public synchronized void resume(String id) {
        Workflow workflow = workflows.get(id);
        if (workflow != null && !closed && interrupted.remove(id)) {
            LOG.info(
                    "workflow resumed id={} kind={} steps_done={}",
                    id,
                    workflow.status().plan().kind(),
                    workflow.status().stepsDone());
            run(workflow, true);
        }
    }

    /// Resumes nothing. Each unfinished workflow shows how to continue it.
    public synchronized void leaveInterrupted() {
        for (String id : interrupted) {
            Workflow workflow = Objects.requireNonNull(workflows.get(id));
            meterOf(workflow, workflow::progress)
                    .stalled("it was interrupted; " + howToContinue(id).text());
        }
    }

    private static Advice howToContinue(String id) {
        return Advice.of(
                clusterctl("workflow resume", id), " (or ", clusterctl("workflow cancel", id), ")");
    }

    /// {@return the workflow that runs this plan, already under way}
    ///
    /// If the id of the request was seen before, this is the workflow that it started then. Throws [Refused]
    /// while another one is running.
    public synchronized Workflow start(Plan plan, Order order) throws Refused, IOException {
        String requestId = order.requestId();
        if (!requestId.isEmpty()) {
            for (Workflow workflow : workflows.values()) {
                if (workflow.status().requestId().equals(requestId)) {
                    return workflow;
                }
            }
        }
        requireLimit(order.slotsPerSecondMax());
        requireRoomFor(plan.kind());
        String id = WorkflowStore.id(++lastNumber);
        long nowMs = pacer.nowMs();
        store.append(
                id,
                new WorkflowStore.Entry.Started(
                        plan,
                        requestId,
                        order.reason(),
                        order.slotsPerSecondMax(),
                        nowMs,
                        order.caller(),
                        order.backoff(),
                        order.noWaitWarmUp()));
        var workflow = new Workflow(id, plan, order, nowMs);
        workflows.put(id, workflow);
        forgetOldest();
        LOG.info("workflow started id={} kind={} plan={}", id, plan.kind(), plan.id());
        listener.accept(workflow.status());
        run(workflow, false);
        return workflow;
    }

    private static void requireLimit(int slotsPerSecondMax) throws Refused {
        if (slotsPerSecondMax < 0) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the limit must be 0 (none) or a number of slots per second",
                    clusterctl("workflow --help"));
        }
    }

    /// Limits the rate of slot migration, at once and for a later retry as well; 0 lifts the limit.
    public synchronized Workflow limit(String id, int slotsPerSecondMax)
            throws Refused, IOException {
        requireLimit(slotsPerSecondMax);
        Workflow workflow = require(id);
        if (workflow.status().slotsPerSecondMax() != slotsPerSecondMax) {
            store.append(id, new WorkflowStore.Entry.Limited(slotsPerSecondMax, pacer.nowMs()));
            workflow.limit(slotsPerSecondMax);
        }
        return workflow;
    }

    /// Pauses a running workflow, or resumes it if `paused` is false. A pause lasts through a restart of the control plane.
    public synchronized Workflow pause(String id, boolean paused) throws Refused, IOException {
        Workflow workflow = require(id);
        Workflow.Status status = workflow.status();
        if (status.state() != Workflow.State.RUNNING) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "workflow "
                            + id
                            + " is "
                            + status.state()
                            + "; only a running workflow can be paused or resumed",
                    clusterctl(
                            status.state() == Workflow.State.FAILED
                                            || status.state() == Workflow.State.CANCELLED
                                    ? "workflow retry"
                                    : "workflow show",
                            id));
        }
        if (status.paused() != paused) {
            store.append(id, new WorkflowStore.Entry.Paused(paused, pacer.nowMs()));
            workflow.pause(paused);
        }
        return workflow;
    }

    /// {@return the workflow with this id}
    public synchronized Optional<Workflow> find(String id) {
        return Optional.ofNullable(workflows.get(id));
    }

    /// {@return the newest `limit` workflows, newest first}
    public synchronized List<Workflow.Status> list(int limit) {
        return workflows.descendingMap().values().stream()
                .limit(limit)
                .map(Workflow::status)
                .toList();
    }

    /// {@return the workflows that have not ended}
    public synchronized List<Workflow.Status> running() {
        return workflows.values().stream()
                .map(Workflow::status)
                .filter(status -> !status.state().ended())
                .toList();
    }

    /// Asks a workflow to stop. It ends soon, and leaves no slot open if it can. A workflow that
    /// has ended stays as it is.
    public synchronized Workflow cancel(String id) throws Refused, IOException {
        Workflow workflow = require(id);
        if (workflow.status().state() == Workflow.State.RUNNING) {
            change(workflow, Workflow.State.CANCELLING, null);
        }
        return workflow;
    }

    /// Runs the rest of a workflow that failed or was cancelled.
    public synchronized Workflow retry(String id) throws Refused, IOException {
        Workflow workflow = requireRetryable(id);
        change(workflow, Workflow.State.RUNNING, null);
        run(workflow, true);
        return workflow;
    }

    /// {@return the workflow; throws [Refused] if the journal forbids a retry now}
    public synchronized Workflow requireRetryable(String id) throws Refused {
        Workflow workflow = require(id);
        var state = workflow.status().state();
        if (state != Workflow.State.FAILED && state != Workflow.State.CANCELLED) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "workflow "
                            + id
                            + " is "
                            + state
                            + "; only a failed or cancelled workflow can be retried",
                    clusterctl("workflow show", id));
        }
        Optional<String> later = supersededBy(workflow.status());
        if (later.isPresent()) {
            throw RetryRules.stale(id, later.get() + " was started after it");
        }
        requireRoomFor(workflow.status().plan().kind());
        return workflow;
    }

    /// {@return the first later workflow that has made this failed or cancelled one stale}
    public synchronized Optional<String> supersededBy(Workflow.Status status) {
        if (!status.state().ended() || status.state() == Workflow.State.SUCCEEDED) {
            return Optional.empty();
        }
        return workflows.tailMap(status.id(), false).values().stream()
                .map(Workflow::status)
                .filter(later -> RetryRules.supersedes(later.plan(), status.plan()))
                .map(Workflow.Status::id)
                .findFirst();
    }

    public synchronized Workflow require(String id) throws Refused {
        Workflow workflow = workflows.get(id);
        if (workflow == null) {
            throw new Refused(
                    Refused.Code.NOT_FOUND,
                    "there is no workflow " + id,
                    clusterctl("workflow list"));
        }
        return workflow;
    }

    /// Throws [Refused] while a workflow is running: the next change has to be planned for the
    /// cluster that this one leaves.
    public synchronized void requireIdle() throws Refused {
        requireNone(running());
    }

    /// Throws [Refused] unless a plan of this kind may start now. The stored configuration does not depend on the layout, and a user must
    /// be revocable at any time. So its changes wait only for each other.
    public synchronized void requireRoomFor(Plan.Kind kind) throws Refused {
        requireNone(
                running().stream()
                        .filter(other ->
                                kind != Plan.Kind.CHANGE_CONFIGURATION
                                        || (other.plan().kind() == kind && !other.paused()))
                        .toList());
    }

    private void requireNone(List<Workflow.Status> running) throws Refused {
        if (closed) {
            throw new Refused(
                    Refused.Code.BUSY, "the control plane is stopping", clusterctl("status"));
        }
        if (!running.isEmpty()) {
            String id = running.getFirst().id();
            boolean paused = running.getFirst().paused();
            boolean stopped = interrupted.contains(id);
            throw new Refused(
                    Refused.Code.BUSY,
                    "workflow "
                            + id
                            + " ("
                            + running.getFirst().plan().kind()
                            + (paused
                                    ? ") is paused"
                                    : stopped ? ") was interrupted" : ") is running")
                            + "; only one change runs at a time",
                    paused || stopped ? howToContinue(id) : clusterctl("workflow watch", id));
        }
    }

    private void forgetOldest() throws IOException {
        var ended = new ArrayList<String>();
        workflows.forEach((id, workflow) -> {
            if (workflow.status().state().ended()) {
                ended.add(id);
            }
        });
        for (int i = 0; i < ended.size() - WorkflowStore.ENDED_MAX; i++) {
            store.delete(ended.get(i));
            workflows.remove(ended.get(i));
        }
    }

    private void change(Workflow workflow, Workflow.State state, @Nullable Failure failure)
            throws IOException {
        long nowMs = pacer.nowMs();
        store.append(
                workflow.status().id(),
                new WorkflowStore.Entry.StateChanged(state, failure, nowMs));
        workflow.moveTo(state, failure, nowMs);
        listener.accept(workflow.status());
        LOG.info(
                "workflow changed id={} state={}{}",
                workflow.status().id(),
                state,
                failure == null ? "" : " code=" + failure.code() + " text=" + failure.text());
    }

    /// @param stored whether it was started earlier, so that the nodes may be another cluster by now
    private void run(Workflow workflow, boolean stored) {
        String id = workflow.status().id();
        if (workflow.status().state() == Workflow.State.CANCELLING) {
            workflow.cancelled().countDown();
        }
        var thread =
                threadFactory.newThread(() -> {
                    try {
                        runSteps(workflow, stored);
                    } finally {
                        ended(id);
                    }
                });
        thread.setName(id);
        threads.put(id, thread);
        thread.start();
    }

    private synchronized void ended(String id) {
        threads.remove(id);
    }

    private static ProgressMeter meterOf(Workflow workflow, Consumer<Progress> publish) {
        var status = workflow.status();
        var plan = status.plan();
        var meter =
                new ProgressMeter(
                        status.stepsDone(), plan.steps().size(), plan.slotsToMove(), publish);
        meter.restore(status.progress().moved(), plan.slotsBefore(status.stepsDone()));
        return meter;
    }

    private void runSteps(Workflow workflow, boolean stored) {
        var status = workflow.status();
        var plan = status.plan();
        var saver = new ProgressSaver(store, pacer, workflow);
        ProgressMeter meter = meterOf(workflow, saver::publish);
        var context =
                new StepContext(
                        client,
                        known,
                        store,
                        pacer,
                        retry,
                        status.order().backoff(),
                        meter,
                        workflow.cancelled(),
                        () -> workflow.status().slotsPerSecondMax(),
                        () -> workflow.status().paused(),
                        null,
                        Set.of());
        boolean waits = !status.order().noWaitWarmUp();
        try {
            for (int i = status.stepsDone(); i < plan.steps().size(); i++) {
                Step step = plan.steps().get(i);
                boolean continues = stored && i == status.stepsDone();
                if (continues && step instanceof Step.MigrateSlots move) {
                    // A workflow that is paused or cancelled gets no further than the next line.
                    SlotMigration.recount(context, move);
                }
                context.awaitResumed();
                if (continues) {
                    requireSameCluster(context, plan);
                    MaintenanceSteps.keepRoles(context, plan.keepingRolesAt(i), true);
                }
                meter.stepStarted(step.text());
                WarmUpWait.beforeStep(context, waits ? WarmNodes.before(plan, i) : List.of());
                StepRunner.run(context, step, plan.lostBefore(i));
                WarmUpWait.afterStep(context, waits ? WarmNodes.after(plan, i) : List.of());
                saver.flush();
                store.append(status.id(), new WorkflowStore.Entry.StepDone(i, pacer.nowMs()));
                meter.stepDone();
                workflow.stepDone(i + 1);
            }
            end(workflow, Workflow.State.SUCCEEDED, null);
        } catch (Failure.StepCancelled _) {
            giveUp(workflow, context, saver);
            end(workflow, Workflow.State.CANCELLED, null);
        } catch (Failure.StepFailed e) {
            giveUp(workflow, context, saver);
            end(workflow, Workflow.State.FAILED, e.failure().of(status.id()));
        } catch (InterruptedException _) {
            saver.flushAfterInterrupt();
            LOG.info("workflow interrupted, it resumes at the next start id={}", status.id());
        } catch (IOException e) {
            LOG.error("workflow stopped: journal cannot be written id={}", status.id(), e);
        } catch (RuntimeException e) {
            LOG.error("workflow failed with an internal error id={}", status.id(), e);
            end(
                    workflow,
                    Workflow.State.FAILED,
                    new Failure(
                            "INTERNAL",
                            e.toString(),
                            "unknown; the steps done so far are in the journal",
                            clusterctl("check")));
        }
    }

    /// A workflow that ends early may never be retried, so it leaves no directive changed that it had set only for its own duration.
    private static void giveUp(Workflow workflow, StepContext context, ProgressSaver saver) {
        saver.flush();
        Workflow.Status status = workflow.status();
        MaintenanceSteps.keepRoles(
                context, status.plan().keepingRolesAt(status.stepsDone()), false);
    }

    private static void requireSameCluster(StepContext context, Plan plan)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        if (plan.cluster() == null) {
            return;
        }
        context.await(
                "find the cluster of this workflow",
                () -> {
                    Optional<String> mismatch = plan.otherClusterIn(context.snapshot());
                    if (mismatch.isPresent()) {
                        throw new Failure.StepFailed(
                                "OTHER_CLUSTER",
                                mismatch.get(),
                                "this cluster was not changed",
                                Advice.of(
                                        clusterctl("check").forUnknownCluster(),
                                        ", on the cluster that the plan was made for"));
                    }
                    return null;
                });
    }

    private synchronized void end(
            Workflow workflow, Workflow.State state, @Nullable Failure failure) {
        try {
            change(workflow, state, failure);
        } catch (IOException e) {
            LOG.error(
                    "cannot write the workflow's result to the journal id={}",
                    workflow.status().id(),
                    e);
        }
    }

    /// Stops the threads. Workflows that were running are resumed at the next start.
    @Override
    public void close() {
        List<Thread> running;
        synchronized (this) {
            closed = true;
            running = List.copyOf(threads.values());
        }
        for (Thread thread : running) {
            thread.interrupt();
        }
        for (Thread thread : running) {
            try {
                boolean ended = thread.join(STOP_TIMEOUT);
                if (!ended) {
                    LOG.warn("workflow thread did not stop in time name={}", thread.getName());
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    public Pacer pacer() {
        return pacer;
    }

    public WorkflowStore store() {
        return store;
    }
}
