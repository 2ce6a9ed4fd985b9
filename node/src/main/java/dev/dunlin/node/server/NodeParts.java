// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.file.DataFiles;
import dev.dunlin.formats.memory.Shadow;
import dev.dunlin.node.audit.AuditLog;
import dev.dunlin.node.client.ClientMemory;
import dev.dunlin.node.client.ClientParts;
import dev.dunlin.node.client.ClientRegistry;
import dev.dunlin.node.client.HotSettings;
import dev.dunlin.node.client.RespServer;
import dev.dunlin.node.cluster.ShutdownFailover;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.log.LogWriter;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.support.Revocation;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.health.HttpPort;
import dev.dunlin.node.health.NodeHealth;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Transport;
import dev.dunlin.node.lossless.CommitBatcher;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.lossless.Incarnation;
import dev.dunlin.node.memory.MemoryAccount;
import dev.dunlin.node.memory.MemoryBudget;
import dev.dunlin.node.migration.ArrivedKeys;
import dev.dunlin.node.migration.ClusterSide;
import dev.dunlin.node.migration.KeyMigrator;
import dev.dunlin.node.migration.SlotMigrator;
import dev.dunlin.node.network.Network;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.observe.ProcessStats.SchedulerTimes;
import dev.dunlin.node.persistence.AofBases;
import dev.dunlin.node.persistence.AofStart;
import dev.dunlin.node.persistence.AppendOnlyFile;
import dev.dunlin.node.persistence.DumpSaver;
import dev.dunlin.node.persistence.FileChecks;
import dev.dunlin.node.persistence.FullSyncGuard;
import dev.dunlin.node.persistence.LoadProgress;
import dev.dunlin.node.persistence.SetAside;
import dev.dunlin.node.persistence.SetAsideFiles;
import dev.dunlin.node.persistence.Snapshots;
import dev.dunlin.node.persistence.StartUp;
import dev.dunlin.node.persistence.aof.Disk;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.records.HeldSlots;
import dev.dunlin.node.records.NodeRecords;
import dev.dunlin.node.records.StateFiles;
import dev.dunlin.node.relay.PrimaryPort;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import dev.dunlin.node.restart.RestartProbe;
import dev.dunlin.node.sentinel.Sentinel;
import dev.dunlin.node.stored.ConfigurationStore;
import dev.dunlin.node.stored.ConfigurationSync;
import dev.dunlin.node.tracking.Tracking;
import dev.dunlin.node.upkeep.Defragmentation;
import dev.dunlin.node.upkeep.ExpiryAndReclaim;
import dev.dunlin.node.upkeep.MemoryLimit;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Creates the parts of one node and connects them. [Node] starts and closes them.
///
/// The order of creation matters: a part gets the earlier parts directly, and the later ones only through callbacks. It is also the order
/// in which the parts are notified of changed settings.
///
/// Thread: created by the thread that starts the node. Each part says which thread owns it.
final class NodeParts {
    // Threads, clocks and settings
    final Settings settings;
    final ConfigurationStore storedConfiguration;
    final HeldSlots heldSlots;
    final HotSettings hotSettings;
    final boolean clustered;
    final InstantSource wallClock;
    final NodeLoop loop;
    final ExecutorService background;
    private final Transport transport;
    private final EventLoopGroup group;
    private final SecureRandom random = new SecureRandom();

    // Keys and commands
    final NodeServices services = new WiredServices(this);
    final NodePolicy policy = new NodePolicy(this);
    final LongScripts longScripts;
    final KeyspaceStats stats = new KeyspaceStats();
    final HeapAccount heap = HeapAccount.ofNode();
    final CommandTable commands = new CommandTable(Families.all());
    final CommandTable sentinelCommands = new CommandTable(Families.ofSentinelPort());
    final Observation observation;
    final AuditLog auditLog;
    final Keyspace keyspace;
    final PubSub pubSub;
    final Tracking tracking;
    final CommandContext context;
    final NodeGuards guards;
    final CommandRunner runner;
    private final ReplicationLog log;
    private final LogWriter writeLog;

    // Replication, migration and the cluster
    final Snapshots snapshots;
    final ReplicatedDataSet dataSet;
    final Replication replication;
    final ChangeFeed changeFeed;
    final KeyMigrator migrator;
    final SlotMigrator slotMigrator;
    final ClusterOrders clusterOrders;
    final ClusterMembership membership;
    final ConfigurationSync configurationSync;
    final LibraryWriter libraryWriter;

    // Memory
    final BufferShares shares = BufferShares.ofProcess();
    final MemoryAccount memory;
    final ExpiryAndReclaim expiryAndReclaim;
    final ClientMemory clientMemory;
    final MemoryLimit memoryLimit;
    final Defragmentation defragmentation;

    // Files
    final NodeRecords records;
    final DiskBudget diskBudget;
    final LoadProgress loadProgress = new LoadProgress();
    private final SetAsideFiles setAsideFiles;
    final SetAside setAside;
    final AppendOnlyFile appendOnly;
    final Incarnation incarnation;
    final InSyncMember inSync;
    final CommitBatcher commitBatcher;
    final DumpSaver persistence;
    final FileChecks fileChecks;
    final StartUp startUp;

    /// Whether there are files to load before the node serves.
    final boolean hasData;

    // Clients
    final Retries retries = new Retries();
    final ClientRegistry clients;
    final Network network;
    final RestartProbe restartProbe;
    final ClientParts connections;
    final RespServer server;
    final PrimaryPort primaryPort;
    final Sentinel sentinel;

    // Health and shutdown
    final NodeHealth health;
    final @Nullable HttpPort http;
    final NodeShutdown shutdown;
    final StallWatch stallWatch;

    /// @param stop ends the node; any thread
    /// @param refuse ends the node with a reason why it cannot start; any thread
    /// @param onShutDown called when SHUTDOWN has ended the node's work
    /// @param undo receives the steps that release what was created, in the order in which they must run if the start fails
    NodeParts(
            Settings settings,
            Disk disk,
            InstantSource wallClock,
            Supplier<SchedulerTimes> scheduler,
            Runnable stop,
            Consumer<String> refuse,
            Runnable onShutDown,
            Deque<Runnable> undo)
            throws IOException {
        this.settings = settings;
        this.wallClock = wallClock;
        for (Settings.Renaming renaming : settings.renamings()) {
            commands.rename(renaming);
        }
        storedConfiguration = ConfigurationStore.open(settings);
        heldSlots = new HeldSlots(settings);
        NetworkDirectives.offerStandaloneDatabases(settings);
        hotSettings = new HotSettings(settings);
        transport = Transport.choose(settings.get(Directives.IO_TRANSPORT));
        group = transport.singleThread("node-" + NetworkDirectives.mainPort(settings));
        loop = new NodeLoop(group.next(), wallClock::millis);
        background = loop.newBackground();
        undo.add(this::endThreads);

        clustered = settings.get(Directives.CLUSTER_ENABLED);
        observation = new Observation(transport.label(), loop.clock()::nowMs, random, heap);
        var stateFiles = new StateFiles(background, this::offer);
        records = new NodeRecords(settings, stateFiles, observation.flushes(), wallClock::millis);
        auditLog = AuditLog.open(settings, wallClock);
        undo.add(auditLog::close);
        keyspace = newKeyspace();
        undo.add(keyspace::close);
        observation.startupBytes(keyspace.usedBytes());
        keyspace.access().time(loop.steadyMs());
        pubSub = newPubSub();
        tracking = newTracking();
        context = CommandContext.create(keyspace, services);
        clients = new ClientRegistry(this::clientGone, heap);
        longScripts = new LongScripts(loop, settings, clients, services::cluster);
        clients.onCertified(context.access()::logInCertified);
        clients.onHandshakeFailed(context.audit()::handshakeFailed);
        new SecretFiles(loop, settings, background).start(context.access().sources());
        storedConfiguration.start(context.access().sources());
        network =
                new Network(
                        loop,
                        transport,
                        settings,
                        this::isUnprotected,
                        context.access().users()::hasPassword,
                        background);
        restartProbe =
                new RestartProbe(
                        loop,
                        settings,
                        network,
                        storedConfiguration,
                        commands.catalog(),
                        context.access().users(),
                        background);
        configurationSync =
                new ConfigurationSync(
                        loop,
                        settings,
                        network,
                        storedConfiguration,
                        context.access().sources(),
                        retries);
        guards =
                new NodeGuards(
                        hotSettings,
                        policy,
                        loop,
                        new ConfigurationGuard(configurationSync),
                        heldSlots);
        log = new ReplicationLog(ReplicationLog.CHUNK_BYTES, replicationConfig().backlogBytes());
        memory =
                new MemoryAccount(
                        MemoryBudget.ofProcess(),
                        shares.clientBytes(),
                        keyspace.allocator()::residentBytes);
        memory.count(log::memoryBytes);
        memory.countHeap(heap::bytes);
        log.borrowWhile(memory::canLend);
        writeLog = new LogWriter(log);
        runner = new CommandRunner(commands, context, guards, writeLog);
        loop.onBroken(() -> {
            log.abandon();
            clients.close();
            stop.run();
        });

        diskBudget =
                new DiskBudget(
                        () -> Path.of(settings.get(Directives.DIR)),
                        keyspace::usedBytes,
                        disk::space);
        snapshots =
                new Snapshots(
                        loop,
                        keyspace,
                        settings,
                        shares,
                        memory,
                        diskBudget,
                        background,
                        this::dataMsToStore,
                        retries);
        setAsideFiles = new SetAsideFiles(loop, settings, disk, background, wallClock::millis);
        setAside = newSetAside();
        dataSet = newDataSet();
        replication = newReplication();
        settings.onChange(
                () -> replication.configure(replicationConfig()), ReplicationSettings.ALL);
        context.access().users().onChange(changed -> Revocation.enforce(context, changed));
        var feedHost = new FeedHost(services::cluster, policy, runner, heldSlots, wallClock);
        changeFeed = new ChangeFeed(keyspace, replication, settings, shares, feedHost, random);
        writeLog.beforeWrite(changeFeed::beforeWrite);
        ArrivedKeys arrivedKeys = newArrivedKeys();
        migrator = new KeyMigrator(loop, context, network::toPeer, arrivedKeys);
        slotMigrator = newSlotMoves(arrivedKeys);

        expiryAndReclaim = newExpiryAndReclaim();
        clientMemory = newClientMemory();
        memoryLimit = newMemoryLimit();
        defragmentation =
                new Defragmentation(loop, settings, keyspace, stats, observation.latency());

        appendOnly = newAppendOnlyFile(disk);
        incarnation =
                new Incarnation(
                        loop,
                        settings,
                        replication,
                        appendOnly,
                        loadProgress.files(),
                        disk,
                        background,
                        random,
                        this::incarnationChanged);
        inSync =
                new InSyncMember(
                        loop, replication, incarnation, observation.stalls(), newInSyncHost());
        retries.add(inSync::advance);
        commitBatcher = new CommitBatcher(loop, replication, inSync, scheduler);
        libraryWriter = newLibraryWriter();
        retries.add(libraryWriter::writeBetweenCommands);
        retries.add(policy::endLeaseWait);
        clusterOrders = newClusterOrders(stop, refuse);
        membership =
                new ClusterMembership(
                        loop,
                        settings,
                        network,
                        transport,
                        guards,
                        clusterOrders,
                        incarnation,
                        configurationSync,
                        longScripts::stalledMs);
        dataSet.watch(appendOnly, inSync);

        var barrier = new ReplyBarrier(guards, appendOnly, inSync, log::effectsOffset);
        connections = newConnections(barrier);
        retries.add(connections.replies()::retry);

        DataFiles.createDirectories(Path.of(settings.get(Directives.DIR)));
        startUp = newStartUp();
        hasData = startUp.hasData();
        if (!hasData) {
            loadProgress.started();
        }
        persistence = newDumpSaver();
        fileChecks = newFileChecks();
        shutdown = newShutdown(onShutDown, stop);
        stallWatch = new StallWatch(StallWatch.POLL_MS, loop::idleMs, persistence::savedBytes);

        server = new RespServer(loop, transport, settings, network, connections);
        undo.addFirst(server::close);
        primaryPort =
                new PrimaryPort(
                        loop,
                        settings,
                        shares,
                        network,
                        server.admission(),
                        clients,
                        membership::member,
                        policy);
        server.onPrimaryPort(primaryPort::accept);
        server.isReplica(policy::isReplica);
        dataSet.listener(newRoleListener());
        retries.add(primaryPort::update);
        sentinel = new Sentinel(loop, settings, network::toPeer, pubSub, this::newPubSub);
        server.sentinelAnswers(() -> sentinel.answers(membership.member()));
        retries.add(() -> sentinel.update(membership.member()));
        retries.add(connections::retryCommands);
        health = new NodeHealth(longScripts::stalledMs, keyspace.feed()::refusesWrites);
        http = Endpoints.open(transport, loop, context, health, network::certificates);
        if (http != null) {
            undo.addFirst(http::close);
        }
    }

    private Keyspace newKeyspace() {

        return new Keyspace(
                allocator(),
                settings.get(clustered ? Directives.CLUSTER_DATABASES : Directives.DATABASES),
                clustered ? KeySlot.COUNT : 1,
                random.nextLong());
    }

    /// Checked memory costs several times as much. In a process that has it, tests can still start nodes without it.
    private static Allocator allocator() {
        SlabAllocator slabs =
                SlabAllocator.create(
                        Long.getLong("dunlin.regionBytes", SlabAllocator.REGION_BYTES_MAX));
        return Shadow.ON && !"false".equals(System.getProperty("dunlin.debugAllocator"))
                ? new DebugAllocator(slabs)
                : slabs;
    }

    private PubSub newPubSub() {
        return new PubSub(loop::submit, PooledByteBufAllocator.DEFAULT, shares.clientBytes() / 2);
    }

    private Tracking newTracking() {
        var created = new Tracking(loop::submit, heap);
        Runnable configure =
                () -> created.keysMax(settings.get(Directives.TRACKING_TABLE_MAX_KEYS));
        configure.run();
        settings.onChange(configure, Directives.TRACKING_TABLE_MAX_KEYS);
        return created;
    }

    private LibraryWriter newLibraryWriter() {
        return new LibraryWriter(
                storedConfiguration.libraries(), keyspace, runner, policy, replication::endOfTurn);
    }

    private Args newArgs() {
        return new Args(keyspace.index(), clustered);
    }

    private InSyncHost newInSyncHost() {
        return new InSyncHost(
                this::offer,
                settings,
                context,
                slotMigrator,
                appendOnly,
                retries,
                services::cluster);
    }

    private long dataMsToStore(long unixMs) {
        return clustered ? records.dataTime().toStore(replication.log().offset(), unixMs) : -1;
    }

    private SetAsideHost newSetAsideHost() {
        return new SetAsideHost(
                services::cluster,
                () -> clusterOrders,
                () -> replication,
                context,
                records.dataTime(),
                wallClock);
    }

    private SetAside newSetAside() {
        return new SetAside(
                loop,
                settings,
                keyspace,
                snapshots,
                loadProgress,
                setAsideFiles,
                diskBudget,
                newSetAsideHost(),
                background);
    }

    private ReplicatedDataSet newDataSet() {
        return new ReplicatedDataSet(
                loop,
                settings,
                keyspace,
                snapshots,
                loadProgress,
                runner,
                context.values(),
                diskBudget,
                background,
                new FullSyncGuard(
                        settings,
                        keyspace,
                        loadProgress.files(),
                        setAside,
                        setAsideFiles,
                        newSetAsideHost()),
                records);
    }

    private RoleListener newRoleListener() {
        return new RoleListener(
                loop,
                context,
                clients,
                guards,
                connections::retryCommands,
                migrator,
                slotMigrator,
                primaryPort,
                incarnation,
                persistence,
                tracking,
                replication,
                dataSet,
                clusterOrders,
                () -> NodeDuties.checkBlocked(this),
                clustered);
    }

    private Replication newReplication() {
        return new Replication(
                replicationConfig(), log, dataSet, loop.eventLoop(), network::toPrimary, random);
    }

    private ReplicationConfig replicationConfig() {
        return ReplicationSettings.read(settings, shares);
    }

    private ArrivedKeys newArrivedKeys() {
        return new ArrivedKeys(
                keyspace,
                context,
                writeLog,
                policy::mayChangeByItself,
                replication::endOfTurn,
                retries);
    }

    private SlotMigrator newSlotMoves(ArrivedKeys arrivedKeys) {
        return new SlotMigrator(
                loop,
                network::toPeer,
                settings,
                context,
                writeLog,
                replication,
                arrivedKeys,
                new ClusterSide(
                        services::cluster,
                        services::inSync,
                        changeFeed,
                        policy::mayChangeByItself,
                        () -> !policy.holdsWrites() && policy.writeError() == null),
                retries,
                random);
    }

    private ExpiryAndReclaim newExpiryAndReclaim() {
        return new ExpiryAndReclaim(
                loop, settings, keyspace, runner, observation.latency(), replication::endOfTurn);
    }

    private ClientMemory newClientMemory() {
        return new ClientMemory(clients, settings, shares, memory, stats, loop::steadyMs, heap);
    }

    private MemoryLimit newMemoryLimit() {
        return new MemoryLimit(
                loop,
                settings,
                shares,
                keyspace,
                runner,
                log,
                clientMemory,
                memory,
                policy::mayEvict,
                slotMigrator::dropCopies,
                replication::endOfTurn);
    }

    private ClusterOrders newClusterOrders(Runnable stop, Consumer<String> refuse) {
        return new ClusterOrders(
                loop,
                keyspace,
                replication,
                inSync,
                guards,
                pubSub,
                tracking,
                observation,
                slotMigrator,
                changeFeed,
                new FileRepair(loadProgress.files(), refuse),
                records.dataTime(),
                () -> connections.replies().needLease(),
                dataSet::flush,
                retries,
                stop);
    }

    private AppendOnlyFile newAppendOnlyFile(Disk disk) {
        var start =
                new AofStart(
                        loop,
                        settings,
                        keyspace,
                        context::values,
                        () -> new ReplayedCommands(commands, runner, writeLog, newArgs()),
                        loadProgress,
                        background);
        var bases = new AofBases(loop, settings, keyspace, snapshots, replication::cut, background);
        return new AppendOnlyFile(
                loop,
                settings,
                shares,
                replication,
                snapshots,
                loadProgress,
                disk,
                setAsideFiles::store,
                start,
                bases,
                background,
                retries);
    }

    private ClientParts newConnections(ReplyBarrier barrier) {
        return new ClientParts(
                loop,
                hotSettings,
                shares,
                clients,
                clientMemory,
                commands,
                runner,
                new ClientParts.Log(
                        barrier,
                        commitBatcher::endOfTurn,
                        () -> log.publishedOffset() == log.offset()));
    }

    private StartUp newStartUp() {
        return new StartUp(
                loop,
                settings,
                keyspace,
                context::values,
                loadProgress,
                appendOnly,
                setAsideFiles.store(),
                background);
    }

    private DumpSaver newDumpSaver() {
        return new DumpSaver(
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
    }

    private FileChecks newFileChecks() {
        return new FileChecks(
                loop,
                settings,
                loadProgress,
                appendOnly,
                persistence,
                List.of(
                        incarnation::checkFile,
                        membership::checkFiles,
                        onDamage ->
                                storedConfiguration.checkFiles(background, this::offer, onDamage)),
                background);
    }

    private NodeShutdown newShutdown(Runnable onShutDown, Runnable stop) {
        var handOver =
                new ShutdownFailover(
                        loop, network::toPeer, settings, replication, membership::member);
        return new NodeShutdown(
                loop,
                settings,
                guards,
                retries,
                replication,
                persistence,
                appendOnly,
                handOver,
                onShutDown,
                this::isolate,
                stop);
    }

    // Callbacks that concern several parts

    private boolean isUnprotected() {
        return !context.access().users().requiresAuthentication();
    }

    /// Runs `task` on the loop, unless the node has been closed. Any thread.
    void offer(Runnable task) {
        loop.offer(() -> {
            loop.turn();
            task.run();
        });
    }

    private void incarnationChanged() {
        inSync.incarnationChanged();
    }

    private void clientGone(Client client) {
        context.clientGone(client);
        slotMigrator.clientGone(client);
        client.gone();
        var blocked = client.blocked();
        if (blocked != null) {
            blocked.cancel();
        }
    }

    /// Keeps a data set that holds half a script from reaching clients, files and other nodes, until the node is closed.
    private void isolate() {
        replication.log().abandon();
        snapshots.forbid();
        slotMigrator.close();
        clients.close();
    }

    void endThreads() {
        observation.stalls().close();
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        background.shutdownNow();
    }
}
