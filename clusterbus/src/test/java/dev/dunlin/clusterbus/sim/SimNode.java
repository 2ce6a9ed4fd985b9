// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.ClusterEngine;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeId;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.clusterbus.model.SlotSet;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// One process of a simulated cluster: an engine, a disk, a place in the network, and a data node that does no more than
/// count a replication offset.
public final class SimNode {
    private static final long FSYNC_MICROS_MAX = 3_000;
    private static final long LOOKUP_MICROS_MAX = 50_000;
    private static final long FULL_SYNC_MICROS = 200_000;

    /// How often the data is forced to the disk. What is younger is lost with the power, but not with the process.
    private static final long DATA_FSYNC_MS = 1_000;

    public final int index;
    String ip;
    final Map<LinkId, SimNetwork.Connection> connections = new LinkedHashMap<>();

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final SimDisk disk;
    EngineConfig config;
    private ClusterEngine engine;
    private ClusterView view;

    boolean running = true;
    boolean frozen;
    boolean powerless;

    /// Gone for good: nobody restarts it, and the others are told to forget it.
    boolean retired;

    int incarnation;

    /// How far the wall clock of this machine is ahead of the true time. It is set at any moment, forward and back.
    private long wallAheadMs;

    /// The same when the process started. It has read the wall clock once, and counts steadily from there, as
    /// [dev.dunlin.clusterbus.SteadyClock] does, so this is how far all its times are ahead.
    private long aheadMs;

    /// The event that is being processed, and when that began, in true time.
    @Nullable Event handling;

    long handledAtMs;

    /// Whether its last request for votes was for a failover that somebody had ordered.
    boolean askedByForce;

    /// Whether its data set says that its primary is moving whole slots.
    boolean movingSlots;

    /// Events that wait because the process is frozen or busy.
    private final ArrayDeque<Event> pending = new ArrayDeque<>();

    /// Whether the bus loop waits for an fsync.
    private boolean busy;

    private boolean drainScheduled;

    /// If not negative, the process dies after this many more effects.
    int effectsUntilCrash = -1;

    private long offset;

    /// The offset of the data that is safe on the disk, and since when.
    private long offsetOnDisk;

    private long dataSyncedMs;
    private long writesPausedUntilMs;
    private @Nullable NodeId replicatingFrom;
    private long syncedAtMicros;
    private boolean replicationUp;
    private long replicationSinceMs;

    /// Whether the data followed that of the primary since the process started. If not, it may be of any age.
    private boolean everSynced;

    private long startedAtMs;

    /// Whether there is a whole data set of this shard.
    private boolean hasData = true;

    /// When the data was last known to be that of the primary, in true time.
    private long dataAsOfMs;

    private long nextToken = 1;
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
        this.engine = new ClusterEngine(config, state, random.split(), nowMs());
        this.view = engine.view();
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

    public boolean running() {
        return running;
    }

    public boolean frozen() {
        return frozen;
    }

    long offset() {
        return offset;
    }

    void setOffset(long newOffset) {
        offset = newOffset;
        offsetOnDisk = newOffset;
        everSynced = true;
    }

    /// {@return whether the data has followed that of the primary since this process started}
    boolean everSynced() {
        return everSynced;
    }

    /// {@return for how long the process has run}
    long upMs() {
        return cluster.nowMs() - startedAtMs;
    }

    /// {@return how long the data was without contact to the primary}
    long dataAgeMs() {
        return cluster.nowMs() - dataAsOfMs;
    }

    /// {@return whether it would answer reads and writes of its slots at this instant}
    public boolean serves() {
        return running
                && view.isPrimary()
                && view.health().ok()
                && view.lease().validAt(nowMs())
                && nowMs() >= view.writesPausedUntilMs();
    }

    /// {@return slots it would serve if it serves, without those it is handing over}
    public SlotSet slots() {
        return view.me().slots();
    }

    void start() {
        long phaseMicros = random.nextLong(config.tickIntervalMs() * 1000);
        int life = incarnation;
        cluster.clock.after(phaseMicros, () -> tick(life));
    }

    private void tick(int life) {
        if (!running || life != incarnation) {
            return;
        }
        if (!frozen) {
            replicate();
            deliver(new Event.HostReported(status(), nowMs()));
            deliver(new Event.Tick(nowMs()));
        }
        long jitterMicros = random.nextLong(2_000);
        cluster.clock.after(config.tickIntervalMs() * 1000 + jitterMicros, () -> tick(life));
    }

    /// Moves the replication offset: it grows while a primary serves, and a replica catches up.
    private void replicate() {
        long nowMicros = cluster.clock.nowMicros();
        if (nowMs() - dataSyncedMs >= DATA_FSYNC_MS) {
            dataSyncedMs = nowMs();
            offsetOnDisk = offset;
        }
        if (replicatingFrom == null) {
            if (serves() && !view.me().slots().isEmpty()) {
                offset += random.nextLong(200);
            }
            return;
        }
        SimNode primary = cluster.byId(replicatingFrom);
        boolean up =
                primary != null
                        && primary.running
                        && !primary.frozen
                        && !primary.powerless
                        && primary.replicatingFrom == null
                        && !cluster.network.isCut(primary.index, index)
                        && !cluster.network.isCut(index, primary.index);
        if (up != replicationUp) {
            replicationUp = up;
            replicationSinceMs = nowMs();
        }
        if (up && primary != null && nowMicros >= syncedAtMicros) {
            everSynced = true;
            hasData = true;
            dataAsOfMs = cluster.nowMs();
            replicationSinceMs = nowMs();
            long lag = random.nextInt(4) == 0 ? random.nextLong(100) : 0;
            boolean still = primary.view.writesPausedUntilMs() > primary.nowMs();
            if (offset > primary.offset || still) {
                offset = primary.offset;
            } else {
                offset = Math.max(offset, primary.offset - lag);
            }
        }
    }

    private HostStatus status() {
        if (replicatingFrom == null) {
            return HostStatus.primary(offset);
        }
        HostStatus.Link link =
                !hasData
                        ? HostStatus.Link.NO_DATA
                        : !everSynced
                                ? HostStatus.Link.NEVER_SYNCED
                                : replicationUp ? HostStatus.Link.UP : HostStatus.Link.DOWN;
        return new HostStatus(
                hasData ? offset : 0, replicatingFrom, link, replicationSinceMs, movingSlots);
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
        List<Effect> effects = engine.step(stamped);
        cluster.trace.add(
                cluster.clock.nowMicros(),
                index,
                event.getClass().getSimpleName().hashCode(),
                effects.size());
        perform(effects, 0);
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
            case Event.CommandIssued issued ->
                    new Event.CommandIssued(issued.token(), issued.command(), nowMs);
            case Event.WritesPaused paused -> new Event.WritesPaused(paused.offset(), nowMs);
            case Event.AddressesFound found ->
                    new Event.AddressesFound(found.node(), found.name(), found.ips(), nowMs);
            case Event.PublishRequested publish ->
                    new Event.PublishRequested(publish.sharded(), publish.body(), nowMs);
            case Event.KeysFound found -> new Event.KeysFound(found.slots(), nowMs);
            case Event.ConfigChanged changed -> new Event.ConfigChanged(changed.config(), nowMs);
            case Event.HostStalled _ -> new Event.HostStalled(nowMs);
            case Event.HostResumed _ -> new Event.HostResumed(nowMs);
        };
    }

    private void perform(List<Effect> effects, int from) {
        for (int i = from; i < effects.size(); i++) {
            if (effectsUntilCrash == 0) {
                effectsUntilCrash = -1;
                cluster.kill(this);
                return;
            }
            if (effectsUntilCrash > 0) {
                effectsUntilCrash--;
            }
            Effect effect = effects.get(i);
            perform(effect);
            if (effect instanceof Effect.Persist(PersistedState _, boolean fsync) && fsync) {
                // The rest has to wait for the disk, and so has everything that comes after.
                int next = i + 1;
                int life = incarnation;
                busy = true;
                cluster.clock.after(
                        1 + random.nextLong(FSYNC_MICROS_MAX),
                        () -> {
                            if (running && life == incarnation) {
                                busy = false;
                                perform(effects, next);
                                scheduleDrain();
                            }
                        });
                return;
            }
        }
        cluster.checkAfterStep(this);
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Effect.Persist(PersistedState state, boolean fsync) -> disk.write(state, fsync);
            case Effect.Connect(LinkId link, NodeId _, String targetIp, int _) ->
                    cluster.connect(this, link, targetIp);
            case Effect.LookUp(NodeId node, String name) -> lookUp(node, name);
            case Effect.Disconnect(LinkId link) -> cluster.network.disconnect(this, link);
            case Effect.Send send -> {
                cluster.checkBeforeSend(this, send, disk.synced());
                // If the link breaks, the engine hears of it after this step, as on a real bus.
                busy = true;
                cluster.network.send(this, send.link(), send.message());
                busy = false;
                scheduleDrain();
            }
            case Effect.PublishView(ClusterView published) -> view = published;
            case Effect.ReplicateFrom(NodeId primary, var _, boolean fullSync) ->
                    replicateFrom(primary, fullSync);
            case Effect.PromoteSelf _ -> {
                cluster.invariants.promoted(this);
                replicatingFrom = null;
            }
            case Effect.EmptyDatabase() -> {
                offset = 0;
                offsetOnDisk = 0;
            }
            case Effect.PauseWrites(long untilMs) -> {
                writesPausedUntilMs = untilMs;
                int life = incarnation;
                cluster.clock.after(
                        200,
                        () -> {
                            if (life == incarnation && writesPausedUntilMs != 0) {
                                deliver(new Event.WritesPaused(offset, nowMs()));
                            }
                        });
            }
            case Effect.AwaitOffset(long awaited, long untilMs) -> awaitOffset(awaited, untilMs);
            case Effect.ResumeWrites() -> writesPausedUntilMs = 0;
            case Effect.DropSlotKeys _, Effect.Deliver _ -> {}
            case Effect.Answer(long _, CommandResult result) -> lastResult = result;
            case Effect.Note note -> {
                if (note.severity() != Effect.Severity.DEBUG || cluster.verbose()) {
                    cluster.trace.say(cluster.clock, "n" + index, note.text());
                }
            }
        }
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
                        replicate();
                    }
                    if (offset >= awaited) {
                        deliver(new Event.HostReported(status(), nowMs()));
                    } else {
                        awaitOffset(awaited, untilMs);
                    }
                });
    }

    private void replicateFrom(NodeId primary, boolean fullSync) {
        if (replicatingFrom == null) {
            // The data of a former primary may have changes that no other node has.
            everSynced = false;
        }
        if (!primary.equals(replicatingFrom)) {
            replicationUp = false;
            replicationSinceMs = nowMs();
        }
        replicatingFrom = primary;
        syncedAtMicros = cluster.clock.nowMicros() + (fullSync ? FULL_SYNC_MICROS : 5_000);
        if (fullSync) {
            everSynced = false;
            hasData = false;
            offset = 0;
            offsetOnDisk = 0;
        }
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
        if (powerless) {
            offset = Math.min(offset, offsetOnDisk);
        }
        frozen = false;
        pending.clear();
        drainScheduled = false;
        busy = false;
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
        replicationUp = false;
        replicationSinceMs = nowMs();
        NodeId primary = state.myself().primary();
        replicatingFrom = primary;
        // The data is as old as the file, and nothing says how old that is.
        everSynced = primary == null;
        offsetOnDisk = offset;
        dataSyncedMs = nowMs();
        startedAtMs = cluster.nowMs();
        engine = new ClusterEngine(config, state, random.split(), nowMs());
        view = engine.view();
        start();
    }

    /// {@return the engine, for tests that look deeper}
    ClusterEngine engine() {
        return Objects.requireNonNull(engine);
    }
}
