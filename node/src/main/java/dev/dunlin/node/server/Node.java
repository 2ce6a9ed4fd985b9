// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static java.util.Objects.requireNonNull;

import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.node.client.BusyClients;
import dev.dunlin.node.client.ClientMemory;
import dev.dunlin.node.client.ClientRegistry;
import dev.dunlin.node.client.CommandProcessor;
import dev.dunlin.node.client.HeldClients;
import dev.dunlin.node.client.HotSettings;
import dev.dunlin.node.client.IdleClients;
import dev.dunlin.node.client.RespServer;
import dev.dunlin.node.client.TurnReplies;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.cluster.SlotHandOver;
import dev.dunlin.node.command.Args;
import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.Command;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.CommandTable;
import dev.dunlin.node.command.KeyRouting;
import dev.dunlin.node.command.KeyspaceStats;
import dev.dunlin.node.command.LogWriter;
import dev.dunlin.node.command.Migrator;
import dev.dunlin.node.command.NodeServices;
import dev.dunlin.node.command.Revocation;
import dev.dunlin.node.command.Shutdown;
import dev.dunlin.node.command.SlotMigrations;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.health.HttpPort;
import dev.dunlin.node.health.NodeHealth;
import dev.dunlin.node.health.Readiness;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.keyspace.KeySlot;
import dev.dunlin.node.keyspace.Keyspace;
import dev.dunlin.node.loop.Duties;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.loop.Transport;
import dev.dunlin.node.migration.ArrivedKeys;
import dev.dunlin.node.migration.ClusterSide;
import dev.dunlin.node.migration.KeyMigrator;
import dev.dunlin.node.migration.SlotMoves;
import dev.dunlin.node.network.Network;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.observe.ProcessStats;
import dev.dunlin.node.offheap.Allocator;
import dev.dunlin.node.offheap.DebugAllocator;
import dev.dunlin.node.offheap.SlabAllocator;
import dev.dunlin.node.persistence.AofBases;
import dev.dunlin.node.persistence.AofStart;
import dev.dunlin.node.persistence.AppendOnlyFile;
import dev.dunlin.node.persistence.DumpSaver;
import dev.dunlin.node.persistence.LoadProgress;
import dev.dunlin.node.persistence.Snapshots;
import dev.dunlin.node.persistence.StartUp;
import dev.dunlin.node.persistence.aof.Disk;
import dev.dunlin.node.persistence.aof.SystemDisk;
import dev.dunlin.node.persistence.api.AppendOnly;
import dev.dunlin.node.persistence.api.Persistence;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.replication.Failover;
import dev.dunlin.node.replication.LinkState;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.ReplicationConfig;
import dev.dunlin.node.replication.ReplicationLog;
import dev.dunlin.node.replication.SnapshotCut;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.tracking.Tracking;
import dev.dunlin.node.upkeep.Defragmentation;
import dev.dunlin.node.upkeep.ExpiryAndReclaim;
import dev.dunlin.node.upkeep.MemoryLimit;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All parts of one node, created by hand in start order and closed in about the reverse order.
///
/// Thread: `start` and `close` by the owner; everything else on the loop, unless a method says otherwise.
public final class Node implements AutoCloseable, NodeServices {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /// How long [#close] waits for the last bytes of the append-only file to be written.
    private static final int LAST_WRITE_SECONDS = 60;

    private final Settings settings;
    private final HotSettings hotSettings;
    private final boolean clustered;
    private final EventLoopGroup group;
    private final ExecutorService background;
    private final NodeLoop loop;
    private final InstantSource wallClock;
    private final Network network;
    private final Keyspace keyspace;
    private final KeyspaceStats stats = new KeyspaceStats();
    private final HeapAccount heap = HeapAccount.ofNode();
    private final Observation observation;
    private final CommandTable commands = new CommandTable(Families.all());
    private final PubSub pubSub;
    private final Tracking tracking;
    private final CommandContext context;
    private final ClientRegistry clients;
    private final HeldClients held = new HeldClients();
    private final TurnReplies replies;
    private final BusyClients busyClients;
    private final NodeGuards guards;
    private final CommandRunner runner;
    private final Snapshots snapshots;
    private final LoadProgress loadProgress = new LoadProgress();
    private final ReplicatedDataSet dataSet;
    private final Replication replication;
    private final KeyMigrator migrator;
    private final KeyRouting routing = new KeyRouting();
    private final SlotMoves slotMoves;
    private final ClientMemory clientMemory;
    private final ExpiryAndReclaim expiryAndReclaim;
    private final MemoryLimit memoryLimit;
    private final Defragmentation defragmentation;
    private final ClusterOrders clusterOrders;
    private final ClusterSeat seat;
    private final RespServer server;
    private final NodeHealth health;
    private final @Nullable HttpPort http;
    private final DumpSaver persistence;
    private final AppendOnlyFile appendOnly;
    private final Runnable stop;
    private final NodeShutdown shutdown;
    private final StallWatch stallWatch;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final CompletableFuture<Boolean> shutDown = new CompletableFuture<>();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    private Node(
            Settings settings,
            Runnable stop,
            Disk disk,
            InstantSource wallClock,
            Deque<Runnable> undo)
            throws IOException, NodesConfException {
        this.settings = settings;
        this.stop = stop;
        this.wallClock = wallClock;
        for (Settings.Renaming renaming : settings.renamings()) {
            commands.rename(renaming);
        }
        hotSettings = new HotSettings(settings);
        Transport transport = Transport.choose(settings.get(Directives.IO_TRANSPORT));
        group = transport.singleThread("node-" + NetworkDirectives.mainPort(settings));
        loop = new NodeLoop(group.next(), wallClock::millis);
        background = loop.newBackground();
        undo.add(this::endThreads);
        clustered = settings.get(Directives.CLUSTER_ENABLED);
        var random = new SecureRandom();
        observation = new Observation(transport.label(), loop.steadyMs(), random, heap);
        keyspace =
                new Keyspace(
                        allocator(),
                        settings.get(
                                clustered ? Directives.CLUSTER_DATABASES : Directives.DATABASES),
                        clustered ? KeySlot.COUNT : 1,
                        random.nextLong());
        undo.add(keyspace::close);
        keyspace.access().time(loop.steadyMs());
        pubSub =
                new PubSub(
                        loop::submit,
                        PooledByteBufAllocator.DEFAULT,
                        BufferShares.ofProcess().clientBytes() / 2);
        tracking = new Tracking(loop::submit, heap);
        tracking.keysMax(settings.get(Directives.TRACKING_TABLE_MAX_KEYS));
        settings.onChange(
                () -> tracking.keysMax(settings.get(Directives.TRACKING_TABLE_MAX_KEYS)),
                Directives.TRACKING_TABLE_MAX_KEYS);
        context = CommandContext.create(keyspace, this);
        clients = new ClientRegistry(this::clientGone, heap);
        clients.onCertified(context.access()::logInCertified);
        new SecretFiles(loop, settings, background).start(context.access().sources());
        network =
                new Network(
                        loop,
                        transport,
                        settings,
                        () -> !context.access().users().requiresAuthentication(),
                        background);

        guards = new NodeGuards(hotSettings, new State());
        var log =
                new ReplicationLog(ReplicationLog.CHUNK_BYTES, replicationConfig().backlogBytes());
        var writeLog = new LogWriter(log);
        runner = new CommandRunner(commands, context, guards, writeLog);
        loop.onBroken(() -> {
            log.abandon();
            clients.close();
            stop.run();
        });
        snapshots = new Snapshots(loop, keyspace, BufferShares.ofProcess().snapshotBytes());
        dataSet =
                new ReplicatedDataSet(
                        loop,
                        settings,
                        keyspace,
                        snapshots,
                        loadProgress,
                        runner,
                        context.values(),
                        background,
                        new RoleListener());
        replication =
                new Replication(
                        replicationConfig(),
                        log,
                        dataSet,
                        loop.eventLoop(),
                        network::toPrimary,
                        random);
        settings.onChange(
                () -> replication.configure(replicationConfig()), ReplicationSettings.ALL);

        context.access().users().onChange(changed -> Revocation.enforce(context, changed));
        var arrivedKeys =
                new ArrivedKeys(
                        keyspace,
                        context,
                        writeLog,
                        this::mayChangeByItself,
                        replication::endOfTurn,
                        this::retryHeld);
        migrator = new KeyMigrator(loop, network::toPeer, arrivedKeys);
        slotMoves =
                new SlotMoves(
                        loop,
                        network::toPeer,
                        settings,
                        context,
                        writeLog,
                        replication,
                        arrivedKeys,
                        new ClusterSide(this::member, this::mayChangeByItself),
                        this::retryHeld,
                        random);
        expiryAndReclaim =
                new ExpiryAndReclaim(
                        loop,
                        settings,
                        keyspace,
                        runner,
                        observation.latency(),
                        replication::endOfTurn);
        clientMemory =
                new ClientMemory(
                        clients,
                        settings,
                        BufferShares.ofProcess().clientBytes(),
                        stats,
                        loop::steadyMs,
                        heap);
        memoryLimit =
                new MemoryLimit(
                        loop,
                        settings,
                        keyspace,
                        runner,
                        log,
                        clientMemory,
                        this::mayEvict,
                        slotMoves::dropCopies,
                        replication::endOfTurn);
        defragmentation =
                new Defragmentation(loop, settings, keyspace, stats, observation.latency());
        clusterOrders =
                new ClusterOrders(
                        loop,
                        keyspace,
                        replication,
                        guards,
                        pubSub,
                        tracking,
                        slotMoves,
                        dataSet::flush,
                        this::retryHeld,
                        stop);
        seat = new ClusterSeat(loop, settings, network, guards, clusterOrders, background);
        appendOnly =
                new AppendOnlyFile(
                        loop,
                        settings,
                        replication,
                        snapshots,
                        loadProgress,
                        disk,
                        new AofStart(
                                loop,
                                settings,
                                keyspace,
                                context::values,
                                () ->
                                        new ReplayedCommands(
                                                commands,
                                                runner,
                                                writeLog,
                                                new Args(keyspace.index(), clustered)),
                                loadProgress,
                                background),
                        new AofBases(
                                loop, settings, keyspace, snapshots, replication::cut, background),
                        background,
                        this::retryHeld);
        log.onRoom(() ->
                loop.offer(() -> {
                    loop.turn();
                    retryHeld();
                }));
        dataSet.watch(appendOnly);
        var barrier = new ReplyBarrier(guards, appendOnly, log::offset);
        replies = new TurnReplies(loop, barrier, replication::endOfTurn, clientMemory::enforce);
        busyClients =
                new BusyClients(
                        loop,
                        runner,
                        new Args(keyspace.index(), clustered),
                        hotSettings,
                        replies,
                        clientMemory);
        var processor =
                new CommandProcessor(
                        loop,
                        commands,
                        runner,
                        new Args(keyspace.index(), clustered),
                        stats,
                        hotSettings,
                        new ReplyWriter(PooledByteBufAllocator.DEFAULT, clientMemory::require),
                        held,
                        replies,
                        barrier,
                        clientMemory,
                        busyClients);
        Files.createDirectories(Path.of(settings.get(Directives.DIR)));
        var startUp =
                new StartUp(
                        loop,
                        settings,
                        keyspace,
                        context::values,
                        loadProgress,
                        appendOnly,
                        background);
        boolean loads = startUp.hasData();
        if (!loads) {
            loadProgress.started();
        }
        persistence =
                new DumpSaver(
                        loop,
                        settings,
                        keyspace,
                        snapshots,
                        loadProgress,
                        replication,
                        context::dirty,
                        background,
                        context::values,
                        clientMemory::ranOut,
                        NetworkDirectives.mainPort(settings));
        shutdown =
                new NodeShutdown(
                        loop,
                        settings,
                        guards,
                        this::retryHeld,
                        replication,
                        persistence,
                        appendOnly,
                        new SlotHandOver(
                                loop, network::toPeer, settings, replication, seat::member),
                        () -> shutDown.complete(true),
                        this::isolate,
                        stop);
        stallWatch = new StallWatch(StallWatch.POLL_MS, loop::idleMs, persistence::savedBytes);
        server = new RespServer(loop, transport, settings, network, clients, processor, stats);
        undo.addFirst(server::close);
        health = new NodeHealth(loop::idleMs);
        http = Endpoints.open(transport, loop, context, health, network::certificates);
        if (http != null) {
            undo.addFirst(http::close);
        }
        server.bind();
        undo.clear();
        undo.add(this::close);
        // The bus considers a loop that does not turn stalled, so the
        // ticks must begin before it starts.
        Duties duties = duties();
        loop.everyTick(() -> {
            loop.turn();
            duties.run();
        });
        if (loads) {
            loop.submit(() -> {
                loop.turn();
                startUp.load(this::loaded);
            });
        } else {
            takePlace(Optional.empty());
        }
    }

    /// Called when the data set has been loaded, or cannot be.
    private void loaded(StartUp.Result result) {
        switch (result) {
            case StartUp.Result.Ready(Optional<SnapshotCut> cut) ->
                    background.execute(() -> {
                        try {
                            takePlace(cut);
                        } catch (IOException | NodesConfException e) {
                            refuse(String.valueOf(e.getMessage()));
                        }
                    });
            case StartUp.Result.Refused(String reason) -> refuse(reason);
        }
    }

    private void refuse(String reason) {
        LOG.error("not started reason=\"{}\"", reason);
        ready.completeExceptionally(new IOException(reason));
        stop.run();
    }

    /// Connects the node to its cluster or to its primary, if it has one, once its data is loaded. Any thread but the loop.
    private void takePlace(Optional<SnapshotCut> cut) throws IOException, NodesConfException {
        if (clustered) {
            seat.take(cut);
            loop.submit(this::started);
        } else {
            loop.submit(() -> {
                loop.turn();
                String primary = settings.get(Directives.REPLICA_OF);
                cut.ifPresent(saved -> replication.restore(saved, primary.isEmpty()));
                started();
                if (!primary.isEmpty()) {
                    int port = primary.lastIndexOf(' ');
                    replication.resume(
                            primary.substring(0, port),
                            Integer.parseInt(primary.substring(port + 1)));
                }
            });
        }
    }

    private void started() {
        loadProgress.started();
        LOG.info(
                "ready port={} transport={} cluster={}",
                server.port(),
                observation.transport(),
                clustered);
        ready.complete(true);
    }

    /// {@return completed when the data set is loaded and the node is ready to serve; fails when that is not possible}
    public CompletableFuture<Boolean> ready() {
        return ready;
    }

    /// Starts a node. It accepts connections when this returns, but may still be loading its data; see [#ready].
    ///
    /// @param stop called on any thread when the node must end by itself
    /// @throws IOException when an address cannot be bound, or a file cannot be read or written
    /// @throws NodesConfException when nodes.conf is broken or in use
    public static Node start(Settings settings, Runnable stop)
            throws IOException, NodesConfException {
        return start(settings, stop, new SystemDisk());
    }

    /// Same, but the append-only file is on `disk`, which tests can make fail.
    static Node start(Settings settings, Runnable stop, Disk disk)
            throws IOException, NodesConfException {
        return start(settings, stop, disk, InstantSource.system());
    }

    /// Same, but the machine's clock is one that tests can set.
    public static Node start(Settings settings, Runnable stop, Disk disk, InstantSource wallClock)
            throws IOException, NodesConfException {
        // Inside a test the process lives on, so a start that fails must leave nothing behind.
        Deque<Runnable> undo = new ArrayDeque<>();
        try {
            return new Node(settings, stop, disk, wallClock, undo);
        } catch (IOException | NodesConfException | RuntimeException | Error e) {
            undo.forEach(Runnable::run);
            throw e;
        }
    }

    /// The debug allocator costs several times as much, so only tests and fuzzing turn it on.
    private static Allocator allocator() {
        SlabAllocator slabs =
                SlabAllocator.create(
                        Long.getLong("dunlin.regionBytes", SlabAllocator.REGION_BYTES_MAX));
        return Boolean.getBoolean("dunlin.debugAllocator") ? new DebugAllocator(slabs) : slabs;
    }

    private ReplicationConfig replicationConfig() {
        return ReplicationSettings.read(settings);
    }

    /// What has to be done at each tick, in this order.
    private Duties duties() {
        var idleClients = new IdleClients(settings, clients, context.monitors());
        return new Duties()
                .add("observation", this::observe)
                .add("replication", () -> replication.tick(loop.steadyMs()))
                .add("snapshots", snapshots::tick)
                .add("saving", persistence::tick)
                .add("the append-only file", appendOnly::tick)
                .add("reports to the cluster", clusterOrders::report)
                .add("moves of keys", migrator::look)
                .add("moves of slots", slotMoves::look)
                .add("shutdown", () -> shutdown.check(loop.steadyMs()))
                .add("held commands", this::retryHeld)
                .add("blocked clients", () -> runner.checkBlocked(loop.unixMs()))
                .add("slow readers", this::dropSlowReaders)
                .add("idle clients", () -> idleClients.tick(loop.steadyMs()))
                .add("certificates and secrets", network::tick)
                .add("eviction", memoryLimit::tick)
                .add("defragmentation", defragmentation::tick)
                .add("clients' memory", clientMemory::tick)
                .add("expiry", expiryAndReclaim::tick)
                .add("health", this::reportHealth);
    }

    private void observe() {
        keyspace.access().time(loop.steadyMs());
        observation.sample(
                loop.steadyMs(),
                stats.commandsProcessed,
                stats.bytesReceived,
                stats.bytesSent,
                keyspace.usedBytes() + replication.log().memoryBytes());
        observation.sampleReplication(
                loop.steadyMs(),
                replication.stats().bytesReceived(),
                replication.stats().bytesSent());
        observation.loop().sample(loop.steadyMs(), loop.turns(), ProcessStats.threadBusyNs());
    }

    private void reportHealth() {
        health.observe(
                new Readiness.Facts(
                        shutdown.isUnderWay(),
                        loadProgress.isLoading(),
                        clustered,
                        clusterView(),
                        replication.linkState()));
    }

    private @Nullable ClusterMember member() {
        return seat.member();
    }

    private @Nullable ClusterView clusterView() {
        ClusterMember member = seat.member();
        return member == null ? null : member.view();
    }

    /// Tries held commands and replies again, because something changed that they may be waiting for.
    private void retryHeld() {
        if (guards.mayServe() || !guards.mayRecover()) {
            stats.leaseWaits.end(loop.steadyMs());
        }
        replies.retry();
        held.retry();
    }

    /// Checks the soft limit of every client's output buffer, because a client that stays above it
    /// may never send another command.
    private void dropSlowReaders() {
        if (hotSettings.outputBuffer().softBytes() > 0) {
            List.copyOf(clients.all()).forEach(client -> client.link().limitOutput());
        }
    }

    private void clientGone(Client client) {
        context.clientGone(client);
        slotMoves.clientGone(client);
        client.gone();
        var blocked = client.blocked();
        if (blocked != null) {
            blocked.cancel();
        }
    }

    @Override
    public HeapAccount heap() {
        return heap;
    }

    @Override
    public long steadyMs() {
        return loop.steadyMs();
    }

    @Override
    public Instant exactTime() {
        return wallClock.instant();
    }

    @Override
    public Timer after(long delayMs, Runnable task) {
        return loop.timer(delayMs, task);
    }

    @Override
    public void stillWorking() {
        loop.turn();
    }

    @Override
    public void serveOthers() {
        busyClients.serve();
    }

    @Override
    public void othersServed() {
        busyClients.end();
    }

    @Override
    public PubSub pubSub() {
        return pubSub;
    }

    @Override
    public Tracking tracking() {
        return tracking;
    }

    @Override
    public Shutdown shutdown() {
        return shutdown;
    }

    /// {@return completed when SHUTDOWN has ended the node's work; its owner then closes it}
    public CompletableFuture<Boolean> shutDown() {
        return shutDown;
    }

    /// Runs `task` on the loop, unless the node has been closed. Any thread.
    public void offer(Runnable task) {
        loop.offer(() -> {
            loop.turn();
            task.run();
        });
    }

    /// Tells the bus how far replication is, without waiting for the next tick.
    public void reportToCluster() {
        clusterOrders.report();
    }

    /// Begins to end the node's work as SHUTDOWN does. Any thread.
    ///
    /// @param options the directive that has the options for the signal that came
    public void signal(Setting<List<String>> options) {
        shutdown.signal(options);
    }

    /// Waits for the end that [#signal] has begun, however long it takes, because saving the data set may fail for a while. It gives
    /// up only if the loop has stalled. Any thread but the loop.
    public void awaitDrained() {
        stallWatch.await(shutDown);
    }

    /// Keeps a data set that holds half a script from reaching clients, files and other nodes, until the node is closed.
    private void isolate() {
        replication.log().abandon();
        snapshots.forbid();
        slotMoves.close();
        clients.close();
    }

    @Override
    public void purgeMemory() {
        defragmentation.purge();
    }

    /// {@return the certificates that the node shows; none without TLS; any thread}
    public List<X509Certificate> certificates() {
        return network.certificates();
    }

    /// {@return the plain port, or else that for TLS}
    @Override
    public int port() {
        return server.port();
    }

    @Override
    public boolean isLoading() {
        return loadProgress.isLoading();
    }

    @Override
    public AppendOnly appendOnly() {
        return appendOnly;
    }

    @Override
    public Persistence persistence() {
        return persistence;
    }

    @Override
    public Observation observation() {
        return observation;
    }

    @Override
    public KeyspaceStats stats() {
        return stats;
    }

    @Override
    public boolean mayExpire() {
        return mayChangeByItself() && !settings.get(Directives.IMPORT_MODE);
    }

    @Override
    public boolean importsData() {
        return settings.get(Directives.IMPORT_MODE) && !replication.isReplica();
    }

    @Override
    public boolean isWritableReplica() {
        return replication.isReplica() && !hotSettings.replicaReadOnly();
    }

    private boolean mayChangeByItself() {
        return !replication.isReplica()
                && !guards.isPaused(loop.steadyMs())
                && !loadProgress.isLoading();
    }

    private boolean mayEvict() {
        return !isLoading()
                && !guards.isPaused(loop.steadyMs())
                && !(replication.isReplica() && settings.get(Directives.REPLICA_IGNORE_MAX_MEMORY));
    }

    @Override
    public boolean clusterEnabled() {
        return clustered;
    }

    @Override
    public @Nullable ClusterMember cluster() {
        return seat.member();
    }

    @Override
    public Replication replication() {
        return replication;
    }

    @Override
    public Migrator migrator() {
        return migrator;
    }

    @Override
    public SlotMigrations slotMigrations() {
        return slotMoves;
    }

    @Override
    public boolean hasRoomForMigratedKey(long payloadBytes) {
        return memoryLimit.hasRoomForMigratedKey(payloadBytes);
    }

    @Override
    public Collection<Client> clients() {
        if (replication.linkState() != LinkState.CONNECTED) {
            return clients.all();
        }
        List<Client> all = new ArrayList<>(clients.all());
        all.add(dataSet.primary());
        return all;
    }

    @Override
    public void pauseClients(long untilMs, boolean onlyWrites) {
        guards.pauseClients(untilMs, onlyWrites, loop.steadyMs());
    }

    @Override
    public void unpauseClients() {
        guards.unpauseClients();
        // Not before the current batch is done: another client's commands
        // must not run in the middle of it.
        loop.submit(() -> {
            loop.turn();
            retryHeld();
        });
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public Settings settings() {
        return settings;
    }

    /// Closes the node, or waits until another thread has closed it: the process ends when this returns.
    @Override
    public void close() {
        if (closing.getAndSet(true)) {
            closed.join();
            return;
        }
        try {
            // Closing needs the loop, and frees the memory that a stalled loop may still use.
            var turned = new CompletableFuture<Boolean>();
            if (!loop.offer(() -> turned.complete(true)) || stallWatch.await(turned)) {
                closeAll();
            }
        } finally {
            closed.complete(true);
        }
    }

    private void closeAll() {
        seat.close();
        server.close();
        var written =
                new AtomicReference<>(CompletableFuture.completedFuture("it could not be closed"));
        loop.callAll(
                clients::close,
                slotMoves::close,
                persistence::close,
                () -> written.set(appendOnly.close()),
                replication::close);
        // A disk that hangs, or a loop that has ended, must not keep the node from closing.
        String problem =
                requireNonNull(written.get())
                        .completeOnTimeout(
                                "not written in time", LAST_WRITE_SECONDS, TimeUnit.SECONDS)
                        .join();
        if (!problem.isEmpty()) {
            LOG.error("append-only file is not complete reason=\"{}\"", problem);
        }
        server.awaitDisconnected();
        endThreads();
        keyspace.close();
        if (http != null) {
            http.close();
        }
    }

    private void endThreads() {
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        background.shutdownNow();
    }

    private final class State implements NodeState {
        @Override
        public boolean isReplica() {
            return replication.isReplica();
        }

        @Override
        public Optional<Replication.Primary> primary() {
            return clustered ? Optional.empty() : replication.primary();
        }

        @Override
        public boolean isHandingOver() {
            return replication.failoverState() == Failover.State.IN_PROGRESS;
        }

        @Override
        public boolean enoughReplicas() {
            return isReplica()
                    || replication
                            .acks()
                            .enoughForWrite(
                                    hotSettings.replicasToWriteMin(),
                                    hotSettings.replicasLagMaxSeconds(),
                                    loop.steadyMs());
        }

        @Override
        public boolean isDataCurrent() {
            return !isReplica() || replication.linkState() == LinkState.CONNECTED;
        }

        @Override
        public boolean isLoading() {
            // Before it has joined its cluster, a node does not know where keys belong.
            return loadProgress.isLoading() || (clustered && seat.member() == null);
        }

        @Override
        public @Nullable RespError writeError() {
            RespError error = persistence.writeError();
            return error != null ? error : appendOnly.refusal();
        }

        @Override
        public boolean holdsWrites() {
            return appendOnly.holdsWrites()
                    || replication.log().holdsWrites()
                    || snapshots.holdsWrites();
        }

        @Override
        public boolean makeRoom() {
            return memoryLimit.makeRoom();
        }

        @Override
        public boolean wasRefusedForMemory(Client client) {
            return slotMoves.wasRefusedForMemory(client);
        }

        @Override
        public boolean touchesKeysUnderWay(Client client, Command command, Args args) {
            return (migrator.isSending()
                            && routing.mayUse(
                                    context,
                                    client,
                                    command,
                                    args,
                                    (database, its, key) ->
                                            migrator.isSending(database, its.copy(key))))
                    || slotMoves.holds(client, command, args);
        }
    }

    private final class RoleListener implements ReplicatedDataSet.Listener {
        @Override
        public void roleChanged(boolean primary) {
            LOG.info("role changed role={}", primary ? "primary" : "replica");
            context.forgetReplicaKeys();
            migrator.roleChanged();
            slotMoves.roleChanged();
            if (!primary) {
                clients.endWaitsForPrimary(guards::redirect);
            }
        }

        @Override
        public void pauseWrites(boolean paused) {
            guards.pauseWrites(paused ? Long.MAX_VALUE : 0);
            if (!paused) {
                // Not in the middle of a batch of commands.
                loop.submit(held::retry);
            }
        }

        @Override
        public void dataSetGoes() {
            persistence.cancelSave();
            tracking.flushed();
            context.forgetReplicaKeys();
        }

        @Override
        public void linkChanged(LinkState state) {
            if (state == LinkState.CONNECTED) {
                var primary =
                        new Client(
                                clients.nextId(),
                                new PrimaryLink(replication),
                                loop.steadyMs(),
                                true);

                dataSet.primary(primary);
            }
            clusterOrders.report();
        }
    }
}
