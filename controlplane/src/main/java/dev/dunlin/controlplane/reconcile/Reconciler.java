// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.ConfigurationChanges;
import dev.dunlin.controlplane.workflow.Creations;
import dev.dunlin.controlplane.workflow.Recoveries;
import dev.dunlin.controlplane.workflow.context.Pacer;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a cluster in the state that its [Layout] describes: it observes the cluster, decides on
/// one change, carries it out, and repeats.
///
/// It holds no state that matters: the [WorkflowRunner] resumes a change that was interrupted, and
/// this class cancels it if the layout has changed in the meantime.
///
/// Thread: its own; [#status] may be called from any.
public final class Reconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
    private static final Duration PAUSE_BUSY = Duration.ofMillis(500);
    private static final Duration PAUSE_IDLE = Duration.ofSeconds(2);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(2);
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /// The pause after an observation, as a multiple of its duration. Even in a large cluster,
    /// observing takes at most a tenth of the time.
    private static final int PAUSE_PER_OBSERVATION = 9;

    private final Layout layout;
    private final NodeClient client;
    private final Observer observer;
    private final Changes changes;
    private final WorkflowRunner runner;
    private final Platform platform;
    private final Pacer pacer;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private volatile Advice status = Advice.of("reading the cluster's state for the first time");
    private int failures;

    /// When a running workflow was last compared with the state of the cluster, or was started.
    private long watchedNs;

    /// Whether a slot migration was refused for lack of memory since the cluster was last as
    /// wanted.
    private boolean lacksRoom;

    /// The id of the workflow that this reconciler started last, empty once its end was seen.
    private String started = "";

    public Reconciler(
            Layout layout,
            NodeClient client,
            KnownNodes known,
            Changes changes,
            WorkflowRunner runner,
            Platform platform,
            Pacer pacer,
            Supplier<ExecutorService> threads) {
        this.layout = layout;
        this.client = client;
        this.observer = new Observer(client, known, threads);
        // A shard that is short of replicas only waits for them, unless the layout has fewer.
        this.changes = changes.withLayout(layout.defaultCopies() == 1);
        this.runner = runner;
        this.platform = platform;
        this.pacer = pacer;
        this.watchedNs = pacer.nowNs();
        this.thread = Thread.ofVirtual().name("reconciler").unstarted(this::run);
    }

    /// Starts the thread.
    public void start() {
        thread.start();
    }

    /// {@return what it does at the moment, or why it waits}
    public Advice advice() {
        return status;
    }

    /// {@return the same as plain text}
    public String status() {
        return status.text();
    }

    private void run() {
        try {
            while (closed.getCount() > 0) {
                long beganNs = pacer.nowNs();
                Duration pause = turn();
                long observedNs = pacer.nowNs() - beganNs;
                pacer.pause(
                        pause.compareTo(PAUSE_BUSY) <= 0
                                ? pause
                                : longer(
                                        pause,
                                        Duration.ofNanos(observedNs * PAUSE_PER_OBSERVATION)),
                        closed);
            }
        } catch (InterruptedException _) {
            LOG.info("reconciler stopped");
        }
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    /// {@return how long to wait before the next observation}
    Duration turn() {
        try {
            Optional<Workflow.Status> running = runner.running().stream().findFirst();
            if (running.isPresent()) {
                watch(running.get());
                return PAUSE_BUSY;
            }
            if (hasFailed()) {
                return backOff();
            }
            Decision decision = decide();
            carryOut(decision);
            if (decision instanceof Decision.Converged) {
                failures = 0;
                lacksRoom = false;
                return PAUSE_IDLE;
            }
            return PAUSE_BUSY;
        } catch (Refused e) {
            if (e.code() == Refused.Code.NO_ROOM) {
                lacksRoom = true;
                report(
                        true,
                        "NoRoom",
                        e.text() + "; raise the nodes' memory, delete keys, or keep more shards");
            } else {
                report(false, "Waiting", "not now: " + e.text());
            }
            return PAUSE_IDLE;
        } catch (NodeException e) {
            report(false, "Waiting", "a request to a node failed: " + e.text());
            return PAUSE_IDLE;
        } catch (Platform.NotNow e) {
            report(false, "Waiting", String.valueOf(e.getMessage()));
            return PAUSE_IDLE;
        } catch (IOException e) {
            report(true, "PlatformFailed", String.valueOf(e.getMessage()));
            return backOff();
        } catch (RuntimeException e) {
            // One failed turn must not end the reconciler.
            LOG.error("reconciler failed", e);
            return backOff();
        }
    }

    private Duration backOff() {
        long millis = PAUSE_IDLE.toMillis() << Math.min(failures++, 10);
        return Duration.ofMillis(Math.min(millis, PAUSE_MAX.toMillis()));
    }

    /// {@return whether the last change failed; true only once for each failure}
    private boolean hasFailed() {
        Optional<Workflow.Status> last = runner.find(started).map(Workflow::status);
        started = "";
        if (last.isEmpty() || last.get().state() != Workflow.State.FAILED) {
            return false;
        }
        Failure failure = last.get().failure();
        lacksRoom |= failure != null && failure.code().equals(NodeException.Reason.NO_ROOM.name());
        report(
                true,
                "ChangeFailed",
                "will be retried: " + (failure == null ? "no reason given" : failure.text()));
        return true;
    }

    private void start(Plan plan, boolean awaitsWarmUp) throws Refused, IOException {
        for (Advice warning : plan.typedWarnings()) {
            if (plan.kind() == Plan.Kind.CREATE_CLUSTER) {
                report(true, "FormedWithWarning", warning);
            } else {
                LOG.warn("reconcile plan={} warning={}", plan.id(), warning.text());
            }
        }
        Order order = Order.own("", reason(), 0);
        started =
                changes.start(plan, awaitsWarmUp ? order : order.withoutWaitForWarmUp())
                        .status()
                        .id();
        watchedNs = pacer.nowNs();
    }

    /// A repair never waits: its node is needed, and the next repair would wait too. That includes a cluster that is formed again.
    private boolean awaitsWarmUp(Decision decision) {
        return switch (decision) {
            case Decision.Form _, Decision.FinishShards _ ->
                    runner.list(Integer.MAX_VALUE).stream()
                            .noneMatch(earlier -> earlier.state() == Workflow.State.SUCCEEDED);
            case Decision.JoinPrimary join -> join.gone().isEmpty();
            default -> false;
        };
    }

    /// Resumes the last change of this reconciler if it has failed. While a failed migration has
    /// slots open, new plans are refused.
    ///
    /// {@return whether there was one to resume}
    private boolean goOn() throws Refused, IOException {
        var last = runner.list(1);
        if (last.isEmpty()
                || last.getFirst().state() != Workflow.State.FAILED
                || last.getFirst().plan().kind() == Plan.Kind.SET_DURABILITY
                || !last.getFirst().order().isOwn()) {
            return false;
        }
        started = runner.retry(last.getFirst().id()).status().id();
        return true;
    }

    private void watch(Workflow.Status running) throws Refused, IOException, NodeException {
        if (running.order().isOwn()
                && !running.reason().equals(reason())
                && running.state() == Workflow.State.RUNNING) {
            report(false, "Cancelled", "no longer wanted: " + running.plan().kind());
            runner.cancel(running.id());
        } else if (!running.order().isOwn()) {
            status = Advice.of("waiting for workflow " + running.id() + ", which a user started");
        } else if (running.plan().kind() == Plan.Kind.CREATE_CLUSTER
                && running.state() == Workflow.State.RUNNING
                && !running.plan().stepsOf(Step.SetDurability.class).isEmpty()) {
            // No shard serves while the workflow waits for a node. The rules go on without it.
            Optional<HostPort> silent = observer.silent(placesOfShards(running.plan()));
            if (silent.isPresent()) {
                report(
                        false,
                        "Cancelled",
                        silent.get() + " stopped answering while the cluster formed");
                runner.cancel(running.id());
            }
        } else if (running.state() == Workflow.State.RUNNING && blocksRecovery(running.plan())) {
            report(
                    false,
                    "Cancelled",
                    "the cluster is down, so this cannot end: " + running.plan().kind());
            runner.cancel(running.id());
        }
    }

    /// A creation and a takeover end an outage themselves. A slot migration fails by itself, and must be resumed to close its slots.
    private boolean blocksRecovery(Plan plan) throws NodeException {
        if (plan.kind() == Plan.Kind.CREATE_CLUSTER
                || plan.kind() == Plan.Kind.RECOVER
                || plan.stepsOf(Step.Promote.class).stream().anyMatch(Step.Promote::force)
                || !plan.moves().isEmpty()
                || pacer.nowNs() - watchedNs < WATCH_INTERVAL.toNanos()) {
            return false;
        }
        watchedNs = pacer.nowNs();
        return observer.needsRecovery();
    }

    private static List<HostPort> placesOfShards(Plan creation) {
        return Stream.concat(
                        creation.stepsOf(Step.AssignSlots.class).stream()
                                .map(Step.AssignSlots::node),
                        creation.stepsOf(Step.AttachReplica.class).stream()
                                .map(Step.AttachReplica::replica))
                .map(Step.Member::address)
                .toList();
    }

    /// It also says for which layout a workflow was started.
    private String reason() {
        return "keep " + layout.text();
    }

    private boolean migrationInterrupted() {
        return runner.list(Integer.MAX_VALUE).stream()
                .filter(workflow -> workflow.plan().kind() == Plan.Kind.REBALANCE_SLOTS)
                .filter(workflow -> workflow.order().isOwn())
                .findFirst()
                .filter(workflow -> workflow.state() != Workflow.State.SUCCEEDED)
                .isPresent();
    }

    /// {@return the versions of the stored configuration that reconcilers have made, as far as the journal goes back}
    private Set<Long> ownVersions() {
        return runner.list(Integer.MAX_VALUE).stream()
                .filter(workflow -> workflow.order().isOwn())
                .flatMap(
                        workflow -> workflow.plan().stepsOf(Step.StoreConfiguration.class).stream())
                .map(Step.StoreConfiguration::version)
                .collect(Collectors.toSet());
    }

    private Decision decide() throws IOException {
        ClusterObservation observation =
                observer.observe(layout, platform, migrationInterrupted(), ownVersions());
        for (String warning : observation.platform().warnings()) {
            report(true, "Trouble", warning);
        }
        Decision decision = Rules.decide(layout, observation);
        return lacksRoom && decision instanceof Decision.Rebalance
                ? Rules.restartBefore(decision, layout, observation)
                : decision;
    }

    private void carryOut(Decision decision) throws Refused, IOException, NodeException {
        switch (decision) {
            case Decision.Converged _ -> report(false, "AsWanted", decision.text());
            case Decision.Wait wait -> report(false, "Waiting", wait.advice());
            case Decision.RefuseUpgrade _ -> report(true, "UpgradeRefused", decision.text());
            case Decision.Reset reset -> reset(reset);
            case Decision.Restart restart -> {
                platform.restart(restart.place());
                report(false, "Restarting", decision.text());
            }
            case Decision.DropShard drop -> {
                report(false, "ScalingIn", decision.text());
                platform.drop(drop.surplus());
            }
            default -> {
                Plan plan;
                try {
                    plan = plan(decision);
                } catch (Refused e) {
                    if (e.code() != Refused.Code.NO_ROOM && goOn()) {
                        return;
                    }
                    throw e;
                }
                if (!plan.steps().isEmpty()) {
                    report(false, "Changing", decision.text());
                    start(plan, awaitsWarmUp(decision));
                }
            }
        }
    }

    /// A refusal, as at the limit for data that is set aside, needs an operator.
    private void reset(Decision.Reset reset) throws NodeException {
        try {
            client.resetHard(reset.place());
            report(false, "Changing", reset.text());
        } catch (NodeException e) {
            if (e.reason() != NodeException.Reason.OTHER) {
                throw e;
            }
            report(true, "ResetRefused", "waiting, because the reset is refused by " + e.text());
        }
    }

    private Plan plan(Decision decision) throws Refused {
        return switch (decision) {
            case Decision.Form form ->
                    new Creations(changes).ofShards(form.shards(), layout.durability());
            case Decision.FinishShards finish ->
                    new Creations(changes)
                            .finish(
                                    finish.shards(),
                                    finish.wanted(),
                                    layout.shards().getFirst().size());
            case Decision.Declare declare ->
                    new ConfigurationChanges(changes).set(Map.of(), declare.declarations());
            case Decision.StoreDirectives store ->
                    new ConfigurationChanges(changes).setSettings(store.values());
            case Decision.RemoveDirectives remove ->
                    new ConfigurationChanges(changes)
                            .remove(ConfigItem.Kind.SETTING, remove.names());
            case Decision.JoinReplica join ->
                    changes.fillPlace(join.place(), Optional.of(join.primary()), join.gone());
            case Decision.JoinPrimary join ->
                    changes.fillPlace(join.place(), Optional.empty(), join.gone());
            case Decision.TakeOver take -> changes.takeOver(take.place(), take.lost());
            case Decision.Recover recover -> new Recoveries(changes).without(recover.gone());
            case Decision.Attach attach -> changes.attach(attach.replica(), attach.primary());
            case Decision.Remove remove -> changes.removeNode(remove.member().value());
            case Decision.Promote promote -> changes.failover(promote.replica().value(), false);
            case Decision.SetDurability(Durability wanted) ->
                    wanted.lossless()
                            ? changes.losslessWhereComplete(wanted.copiesMin())
                            : changes.async();
            case Decision.RaiseCopies _ -> changes.raiseCopies();
            case Decision.Rebalance(Map<NodeId, Double> weights, String _) -> {
                var byName = new HashMap<String, Double>();
                weights.forEach((id, weight) -> byName.put(id.value(), weight));
                yield changes.rebalance(byName, Changes.THRESHOLD_DEFAULT, false);
            }
            default -> throw new IllegalStateException("no plan for " + decision);
        };
    }

    /// Reports `text` to the log and to the platform, but not again while it stays the same.
    private void report(boolean warning, String reason, String text) {
        report(warning, reason, Advice.of(text));
    }

    private void report(boolean warning, String reason, Advice advice) {
        if (advice.equals(status)) {
            return;
        }
        status = advice;
        String text = advice.text();
        if (warning) {
            LOG.warn("reconcile reason={} text={}", reason, text);
        } else {
            LOG.info("reconcile reason={} text={}", reason, text);
        }
        try {
            platform.report(new Platform.Notice(warning, reason, text));
        } catch (IOException e) {
            LOG.warn(
                    "cannot report an event to the platform reason={} failure={}",
                    reason,
                    e.toString());
        }
    }

    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
        try {
            if (thread.isAlive() && !thread.join(STOP_TIMEOUT)) {
                LOG.warn("reconciler did not stop in time");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        platform.close();
    }
}
