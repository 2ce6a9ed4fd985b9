// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.engine.machine.ClusterEngine;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.Pong;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One process of a simulated cluster: an engine, a disk, a place in the network, and a data node ([SimHost]).
public final class SimNode {
    private static final long FSYNC_MICROS_MAX = 3_000;
    private static final long WRITE_MICROS_MAX = 200;
    private static final long LOOKUP_MICROS_MAX = 50_000;

    public final int index;
    String ip;
    final Map<LinkId, SimNetwork.Connection> connections = new LinkedHashMap<>();

    final SimHost host;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final SimDisk disk;
    EngineConfig config;
    private ClusterEngine engine;
    private ClusterView view;

    /// Its own entry in `view`, which the invariants read at every step.
    private NodeView me;

    boolean running = true;
    boolean frozen;
    boolean powerless;

    /// No longer a member: the others are told to forget it.
    boolean retired;

    /// The nodes that an operator has declared lost at this one.
    final Set<NodeId> declaredLost = new HashSet<>();

    /// Another node has its address, so it never starts again.
    boolean addressTaken;

    int incarnation;

    /// How far the wall clock of this machine is ahead of the true time. It is set at any moment, forward and back.
    private long wallAheadMs;

    /// The same when the process started. It has read the wall clock once, and counts steadily from there, as
    /// [dev.dunlin.clusterbus.SteadyClock] does, so this is how far all its times are ahead.
    private long aheadMs;

    /// The event that is being processed, and when that began, in true time.
    @Nullable Event handling;

    long handledAtMs;

    /// Until when an operator's FORCE or TAKEOVER can make it a primary, in true time.
    private long forcedUntilMs;

    /// Whether its primary has nominated it since that restarted.
    boolean nominated;

    /// When each node last answered this process, in true time.
    private final Map<NodeId, Long> answeredMs = new HashMap<>();

    /// Events that wait because the process is frozen or busy.
    private final ArrayDeque<Event> pending = new ArrayDeque<>();

    /// Whether the bus loop is in the middle of an effect.
    private boolean busy;

    /// The save that is running, and whether it waits for the end of a pause of the disk.
    private Effect.@Nullable Persist saving;

    private boolean saveHangs;

    /// Whether that save is a test, which changes nothing.
    private boolean testsDisk;

    /// The messages that wait in the engine, and were checked when it composed them.
    private final Set<Effect.Send> composed = Collections.newSetFromMap(new IdentityHashMap<>());

    /// Whether a command, and not an election, has led to the next promotion.
    boolean promotedByCommand;

    private boolean drainScheduled;

    /// If not negative, the process dies after this many more effects.
    int effectsUntilCrash = -1;

    private long writesPausedUntilMs;
    private long startedAtMs;

    private long nextToken = 1;

    /// What to do with the answers to commands that run in the background, by token.
    private final Map<Long, Consumer<CommandResult>> requests = new HashMap<>();

    private @Nullable CommandResult lastResult;

    SimNode(
            SimCluster cluster,
            int index,
            String ip,
            EngineConfig config,
            PersistedState state,
            SplittableRandom random) {
        this.cluster = cluster;
        this.index = index;
        this.ip = ip;
        this.config = config;
        this.random = random;
        this.disk = new SimDisk(state);
        this.host = new SimHost(cluster, this, random.split());
        this.startedAtMs = cluster.nowMs();
        this.engine = new ClusterEngine(config, state, random.split(), nowMs());
        this.view = engine.view();
        this.me = view.me();
    }

    /// {@return the time as this process counts it}
    long nowMs() {
        return cluster.clock.nowMs() + aheadMs;
    }

    /// {@return the true time at which this process counts `processMs`}
    long trueMs(long processMs) {
        return processMs - aheadMs;
    }

    /// Somebody sets the wall clock of this machine.
    void stepClock(long byMs) {
        wallAheadMs += byMs;
    }

    public NodeId id() {
        return engine.id();
    }

    /// {@return what the node published last}
    public ClusterView view() {
        return view;
    }

    /// {@return the same, or what it may publish after the save that is running}
    ClusterView newestView() {
        return saving == null ? view : engine.view();
    }

    public boolean running() {
        return running;
    }

    public boolean frozen() {
        return frozen;
    }

    long offset() {
        return host.data.offset();
    }

    @Nullable ShardId shard() {
        return me.shardId();
    }

    /// {@return whether `other` has answered this process within the last node timeout}
    boolean hasHeard(SimNode other) {
        return cluster.nowMs() - answeredMs.getOrDefault(other.id(), 0L) < config.nodeTimeoutMs();
    }

    boolean isForced() {
        return cluster.nowMs() < forcedUntilMs;
    }

    /// {@return whether it would process an event at once}
    boolean isIdle() {
        return running && !frozen && !busy && saving == null && pending.isEmpty();
    }

    /// {@return for how long the process has run}
    long upMs() {
        return cluster.nowMs() - startedAtMs;
    }

    /// {@return whether it would answer reads and writes of its slots at this instant}
    public boolean serves() {
        return running
                && me.isPrimary()
                && view.health().ok()
                && view.lease().validAt(nowMs())
                && nowMs() >= view.writesPausedUntilMs()
                && host.inSync.mayLead();
    }

    /// {@return slots it would serve if it serves, without those it is handing over}
    public SlotSet slots() {
        return host.inSync.servable(host.held.isEmpty() ? me.slots() : me.slots().minus(host.held));
    }

    SimCluster cluster() {
        return cluster;
    }

    void start() {
        deliver(new Event.InSyncReported(host.inSync.status(), nowMs()));
        deliver(new Event.HostReported(host.status(), nowMs()));
        long phaseMicros = random.nextLong(config.tickIntervalMs() * 1000);
        int life = incarnation;
        cluster.clock.after(phaseMicros, () -> tick(life));
    }

    private void tick(int life) {
        if (!running || life != incarnation) {
            return;
        }
        if (!frozen) {
            host.tick();
            if (cluster.lossless.isOn) {
                deliver(new Event.InSyncReported(host.inSync.status(), nowMs()));
            }
            deliver(new Event.HostReported(host.status(), nowMs()));
            deliver(new Event.Tick(nowMs()));
        }
        long jitterMicros = random.nextLong(2_000);
        cluster.clock.after(config.tickIntervalMs() * 1000 + jitterMicros, () -> tick(life));
    }

    /// Hands the engine an event after the step that is under way.
    void deliverLater(Event event) {
        int life = incarnation;
        cluster.clock.after(
                100,
                () -> {
                    if (life == incarnation) {
                        deliver(event);
                    }
                });
    }

    /// Hands the engine an event now, or when the process can take it.
    void deliver(Event event) {
        if (!running) {
            return;
        }
        if (frozen || busy || !pending.isEmpty()) {
            if (event instanceof Event.Tick && frozen) {
                return;
            }
            pending.add(event);
            scheduleDrain();
        } else {
            step(event);
        }
    }

    private void scheduleDrain() {
        if (drainScheduled || frozen || busy || pending.isEmpty()) {
            return;
        }
        drainScheduled = true;
        int life = incarnation;
        cluster.clock.after(
                0,
                () -> {
                    if (life == incarnation) {
                        drainScheduled = false;
                        drain();
                    }
                });
    }

    private void drain() {
        while (running && !frozen && !busy && !pending.isEmpty()) {
            step(pending.removeFirst());
        }
    }

    private void step(Event event) {
        Event stamped = at(event, nowMs());
        handling = event;
        handledAtMs = cluster.nowMs();
        note(event);
        BusLoad load = cluster.network.load;
        List<Effect> effects =
                load == null ? engine.step(stamped) : load.timed(this, engine, stamped);
        cluster.trace.add(
                cluster.clock.nowMicros(),
                index,
                event.getClass().getSimpleName().hashCode(),
                effects.size());
        if (event instanceof Event.CommandIssued && !me.isPrimary()) {
            promotedByCommand = engine.view().isPrimary();
        }
        for (Effect.Send send : engine.heldMessages()) {
            if (composed.add(send)) {
                cluster.checkComposed(this, send);
            }
        }
        perform(effects);
    }

    private void note(Event event) {
        if (event instanceof Event.Received(LinkId link, BusMessage message, long _)) {
            if (message instanceof Pong pong && !link.inbound()) {
                answeredMs.put(pong.header().sender(), handledAtMs);
            } else if (message instanceof Fail fail
                    && fail.failed().equals(fail.header().sender())) {
                cluster.invariants.stepsDown(this, fail);
            }
        } else if (event
                        instanceof
                        Event.CommandIssued(long _, ClusterCommand.Failover(var mode), long _)
                && mode != ClusterCommand.FailoverMode.COORDINATED) {
            forcedUntilMs = handledAtMs + config.manualFailoverTimeoutMs() + 1000;
        } else if (event
                instanceof Event.CommandIssued(long _, ClusterCommand.AcceptLoss _, long _)) {
            forcedUntilMs = handledAtMs + 1000;
        }
    }

    /// {@return `event` with the time at which the process gets to see it}
    private static Event at(Event event, long nowMs) {
        return switch (event) {
            case Event.Tick _ -> new Event.Tick(nowMs);
            case Event.Received received ->
                    new Event.Received(received.link(), received.message(), nowMs);
            case Event.Accepted accepted ->
                    new Event.Accepted(
                            accepted.link(), accepted.peerIp(), accepted.localIp(), nowMs);
            case Event.Connected connected -> new Event.Connected(connected.link(), nowMs);
            case Event.ConnectFailed failed ->
                    new Event.ConnectFailed(failed.link(), failed.refused(), nowMs);
            case Event.LinkClosed closed ->
                    new Event.LinkClosed(closed.link(), closed.byPeer(), nowMs);
            case Event.HostReported report -> new Event.HostReported(report.status(), nowMs);
            case Event.InSyncReported report -> new Event.InSyncReported(report.status(), nowMs);
            case Event.ConfigurationStored stored ->
                    new Event.ConfigurationStored(stored.stamp(), nowMs);
            case Event.CommandIssued issued ->
                    new Event.CommandIssued(issued.token(), issued.command(), nowMs);
            case Event.WritesPaused paused -> new Event.WritesPaused(paused.offset(), nowMs);
            case Event.AddressesFound found ->
                    new Event.AddressesFound(found.node(), found.name(), found.ips(), nowMs);
            case Event.PublishRequested publish ->
                    new Event.PublishRequested(publish.sharded(), publish.body(), nowMs);
            case Event.KeysFound found -> new Event.KeysFound(found.slots(), nowMs);
            case Event.ConfigChanged changed -> new Event.ConfigChanged(changed.config(), nowMs);
            case Event.Saved _ -> new Event.Saved(nowMs);
            case Event.HostStalled _ -> new Event.HostStalled(nowMs);
            case Event.HostStuck _ -> new Event.HostStuck(nowMs);
            case Event.HostResumed _ -> new Event.HostResumed(nowMs);
        };
    }

    private void perform(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effectsUntilCrash == 0) {
                effectsUntilCrash = -1;
                cluster.kill(this);
                return;
            }
            if (effectsUntilCrash > 0) {
                effectsUntilCrash--;
            }
            perform(effect);
        }
        cluster.checkAfterStep(this);
    }

    /// A crash in the middle of a sync may leave the new state.
    private void save(Effect.Persist persist) {
        saving = persist;
        if (persist.fsync() && !testsDisk) {
            disk.write(persist.state(), false);
        }
        int life = incarnation;
        cluster.clock.after(
                1 + random.nextLong(persist.fsync() ? FSYNC_MICROS_MAX : WRITE_MICROS_MAX),
                () -> {
                    if (life != incarnation) {
                        return;
                    }
                    saveHangs = host.inSync.diskHangs && persist.fsync();
                    if (!saveHangs) {
                        saving = null;
                        if (!testsDisk) {
                            disk.write(persist.state(), persist.fsync());
                        }
                        testsDisk = false;
                        deliver(new Event.Saved(nowMs()));
                    }
                });
    }

    /// Syncs of all files hang from now on, or go on again.
    void pauseDisk(boolean paused) {
        if (paused != host.inSync.diskHangs) {
            cluster.trace.say(cluster.clock, "n" + index, "--- disk paused=" + paused);
        }
        host.inSync.diskHangs = paused;
        host.inSync.diskIsStuck = paused;
        if (!paused && saveHangs) {
            saveHangs = false;
            save(Objects.requireNonNull(saving));
        }
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Effect.Persist persist -> save(persist);
            case Effect.TestDisk() -> {
                testsDisk = true;
                save(new Effect.Persist(disk.synced(), true));
            }
            case Effect.Connect(LinkId link, NodeId _, String targetIp, int _) ->
                    cluster.connect(this, link, targetIp);
            case Effect.LookUp(NodeId node, String name) -> lookUp(node, name);
            case Effect.Disconnect(LinkId link) -> cluster.network.disconnect(this, link);
            case Effect.Send send -> {
                if (!composed.remove(send)) {
                    cluster.checkComposed(this, send);
                }
                cluster.checkBeforeSend(this, send, disk.synced());
                // If the link breaks, the engine hears of it after this step, as on a real bus.
                busy = true;
                cluster.network.send(this, send.link(), send.message());
                busy = false;
                scheduleDrain();
            }
            case Effect.PublishView(ClusterView published, boolean _) -> {
                cluster.checkBeforePublish(this, published, disk.synced());
                publish(published);
            }
            case Effect.ReplicateFrom(NodeId primary, var _, boolean fullSync) ->
                    host.replicateFrom(primary, fullSync);
            case Effect.PromoteSelf(HistoryStamp stamp) -> {
                cluster.invariants.promoted(this);
                promotedByCommand = false;
                lead(stamp, false);
            }
            case Effect.BeginHistory(HistoryStamp stamp) -> {
                boolean restarted = !host.mayChange();
                if (restarted) {
                    cluster.data.recovered(this);
                }
                lead(stamp, restarted);
            }
            case Effect.EmptyDatabase() -> host.empty();
            case Effect.PauseWrites(long untilMs) -> {
                writesPausedUntilMs = untilMs;
                int life = incarnation;
                cluster.clock.after(
                        200,
                        () -> {
                            if (life == incarnation && writesPausedUntilMs != 0) {
                                deliver(new Event.WritesPaused(offset(), nowMs()));
                            }
                        });
            }
            case Effect.AwaitOffset(long awaited, long untilMs) -> awaitOffset(awaited, untilMs);
            case Effect.ResumeWrites() -> writesPausedUntilMs = 0;
            case Effect.DropSlotKeys(SlotSet slots) -> host.drop(slots);
            case Effect.Deliver _ -> {}
            case Effect.Answer(long token, CommandResult result) -> answered(token, result);
            case Effect.Note note -> {
                if (note.severity() != Effect.Severity.DEBUG || cluster.verbose()) {
                    cluster.trace.say(cluster.clock, "n" + index, note.text());
                }
            }
        }
    }

    private void answered(long token, CommandResult result) {
        Consumer<CommandResult> onAnswer = requests.remove(token);
        if (onAnswer == null) {
            lastResult = result;
        } else {
            cluster.clock.after(0, () -> onAnswer.accept(result));
        }
    }

    /// Issues a command as the data node would. A process that dies gives no answer.
    void request(ClusterCommand command, Consumer<CommandResult> onAnswer) {
        requests.put(nextToken, onAnswer);
        deliver(new Event.CommandIssued(nextToken++, command, nowMs()));
    }

    private void publish(ClusterView published) {
        ShardId before = shard();
        boolean changed = !published.inSync().equals(view.inSync());
        view = published;
        me = published.me();
        if (changed) {
            host.inSync.apply(published.inSync());
        }
        if (!Objects.equals(before, shard())) {
            cluster.data.copyLost();
        }
    }

    private void lead(HistoryStamp stamp, boolean restarted) {
        cluster.migrations.forEach(migration -> migration.leads(this, restarted));
        host.lead(stamp);
        cluster.data.historyBegins(this);
        nominated = false;
    }

    private void lookUp(NodeId node, String name) {
        int life = incarnation;
        cluster.clock.after(
                random.nextLong(LOOKUP_MICROS_MAX),
                () -> {
                    if (life == incarnation) {
                        deliver(
                                new Event.AddressesFound(
                                        node, name, cluster.addressesOf(name), nowMs()));
                    }
                });
    }

    private void awaitOffset(long awaited, long untilMs) {
        int life = incarnation;
        cluster.clock.after(
                1_000,
                () -> {
                    if (!running || life != incarnation || nowMs() >= untilMs) {
                        return;
                    }
                    if (!frozen) {
                        host.replicate();
                    }
                    if (offset() >= awaited) {
                        deliver(new Event.HostReported(host.status(), nowMs()));
                    } else {
                        awaitOffset(awaited, untilMs);
                    }
                });
    }

    /// Issues a command as a client would, and waits for the answer; a process that cannot answer gives none.
    public @Nullable CommandResult command(ClusterCommand command) {
        if (!running || frozen) {
            return null;
        }
        lastResult = null;
        deliver(new Event.CommandIssued(nextToken++, command, nowMs()));
        long untilMicros = cluster.clock.nowMicros() + 1_000_000;
        while (lastResult == null
                && cluster.clock.nowMicros() < untilMicros
                && cluster.clock.runNext(untilMicros)) {
            // Other actions that are due in the meantime run too.
        }
        return lastResult;
    }

    void freeze() {
        frozen = true;
    }

    void thaw() {
        // Every other time; drawing a number would change what each known seed does.
        if (frozen && pending.size() % 2 == 1) {
            // The bus wakes up before the data loop, and takes that for stalled.
            pending.addFirst(new Event.HostStalled(nowMs()));
            pending.add(new Event.HostResumed(nowMs()));
            for (LinkId link : List.copyOf(connections.keySet())) {
                if (link.inbound()) {
                    cluster.network.disconnect(this, link);
                    pending.add(new Event.LinkClosed(link, false, nowMs()));
                }
            }
        }
        frozen = false;
        scheduleDrain();
    }

    void die(boolean withPower) {
        running = false;
        powerless = !withPower;
        host.die(withPower);
        answeredMs.clear();
        nominated = false;
        frozen = false;
        requests.clear();
        pending.clear();
        drainScheduled = false;
        busy = false;
        saving = null;
        saveHangs = false;
        testsDisk = false;
        composed.clear();
        promotedByCommand = false;
        effectsUntilCrash = -1;
        incarnation++;
        cluster.network.processDied(this);
        connections.clear();
    }

    void restart(boolean lucky) {
        PersistedState state = disk.crash(lucky);
        aheadMs = wallAheadMs;
        powerless = false;
        running = true;
        writesPausedUntilMs = 0;
        host.inSync.restart();
        startedAtMs = cluster.nowMs();
        engine = new ClusterEngine(config, state, random.split(), nowMs());
        publish(engine.view());
        start();
    }

    /// {@return the engine, for tests that look deeper}
    ClusterEngine engine() {
        return Objects.requireNonNull(engine);
    }

    /// An operator tells the node its zone and its machine.
    void locate(Location location) {
        configure(config.at(config.announced(), location));
    }

    void configure(EngineConfig changed) {
        config = changed;
        if (running()) {
            deliverLater(new Event.ConfigChanged(config, nowMs()));
        }
    }
}
