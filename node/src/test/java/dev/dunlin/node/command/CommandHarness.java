// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.audit.AuditLog;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.log.WriteLog;
import dev.dunlin.node.command.services.Migrator;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.services.Shutdown;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.network.Network;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.persistence.api.AppendOnly;
import dev.dunlin.node.persistence.api.Persistence;
import dev.dunlin.node.persistence.api.PersistenceFacts;
import dev.dunlin.node.persistence.api.SetAsideCopies;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.records.HeldSlots;
import dev.dunlin.node.records.NodeRecords;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.restart.RestartProbe;
import dev.dunlin.node.sentinel.Sentinel;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.stored.ConfigurationStore;
import dev.dunlin.node.testkit.CheckedBuffers;
import dev.dunlin.node.tracking.Tracking;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Everything that is needed to run commands, without sockets and with its own clock. Closing it checks
/// that no native memory has leaked.
@SuppressWarnings("this-escape") // A subclass sets its fields before it calls the constructor.
public class CommandHarness implements AutoCloseable, NodeServices {
    static final int DATABASES = 4;

    /// Every harness starts at this instant, so two of them give the same replies. A test with a real server sets the real time.
    private static final long START_MS = 1_700_000_000_000L;

    final Keyspace keyspace;
    final CommandContext context;
    public final CommandRunner runner;
    final List<String> log = new ArrayList<>();

    /// Gets each record of the log as a replica would, with its SELECT, MULTI and EXEC.
    Consumer<List<String>> onRecord = _ -> {};

    public boolean mayExpire = true;
    boolean allowsInternalErrors;
    private final CheckedBuffers buffers = new CheckedBuffers();
    ByteBufAllocator replyMemory = buffers;
    ReplyWriter.Room room = (_, _, _) -> {};
    public long nowMs = START_MS;

    private final HeapAccount heap = HeapAccount.ofNode();
    private final Tracking tracking = new Tracking(Runnable::run, heap);
    private final CommandTable table;
    private final KeyspaceStats stats = new KeyspaceStats();
    private final Settings settings = new Settings();
    private final HeldSlots heldSlots = noHeldSlots(settings);
    private final AuditLog auditLog = AuditLog.off();
    private final Observation observation =
            new Observation("none", () -> nowMs, new Random(1), heap);
    private final boolean cluster;
    private final List<Client> clients = new ArrayList<>();
    private final Queue<Runnable> afterBatch = new ArrayDeque<>();
    private final PubSub pubSub =
            new PubSub(afterBatch::add, PooledByteBufAllocator.DEFAULT, 1 << 28);

    public CommandHarness(boolean cluster) {
        this(cluster, new DebugAllocator(SlabAllocator.create()), true);
    }

    /// As in production: memory is not checked, and nobody reads the log.
    CommandHarness() {
        this(false, SlabAllocator.create(), false);
    }

    /// With an allocator that may fail.
    CommandHarness(Allocator allocator) {
        this(false, allocator, true);
    }

    /// For files that have more databases than [#DATABASES].
    public static CommandHarness withDatabases(int databases) {
        return new CommandHarness(
                false, new DebugAllocator(SlabAllocator.create()), true, databases);
    }

    private CommandHarness(boolean cluster, Allocator allocator, boolean logs) {
        this(cluster, allocator, logs, cluster ? 1 : DATABASES);
    }

    private CommandHarness(boolean cluster, Allocator allocator, boolean logs, int databases) {
        this.cluster = cluster;
        table = new CommandTable(Families.all());
        settings.set(Directives.ENABLE_DEBUG_COMMAND, "yes");
        keyspace = new Keyspace(allocator, databases, cluster ? KeySlot.COUNT : 1, 42);
        context = CommandContext.create(keyspace, this);
        WriteLog target = logs ? new Recorder() : WriteLog.NONE;
        runner = new CommandRunner(table, context, new OpenGuards(), target);
    }

    /// For a subclass that has connections and commands of its own.
    protected CommandHarness(CommandTable table, Guards guards, WriteLog log) {
        this.cluster = false;
        this.table = table;
        keyspace = new Keyspace(SlabAllocator.create(), 1, 1, 42);
        context = CommandContext.create(keyspace, this);
        runner = new CommandRunner(table, context, guards, log);
    }

    /// Lets every command run.
    private static final class OpenGuards implements Guards {
        @Override
        public void holdState() {}

        @Override
        public void releaseState() {}

        @Override
        public @Nullable RespError refusalInScript(
                CommandContext ctx, Client client, Command command, Args args, boolean hasWritten) {
            return null;
        }

        @Override
        public @Nullable RespError admit(
                CommandContext ctx, Client client, Command command, Args args, boolean mayWait) {
            return null;
        }
    }

    @Override
    public ConfigurationStore storedConfiguration() {
        throw new UnsupportedOperationException("a harness has no files");
    }

    @Override
    public void writeStoredLibraries() {}

    @Override
    public ChangeFeed changeFeed() {
        throw new UnsupportedOperationException("a harness has no cluster");
    }

    @Override
    public boolean isOverMemoryLimit() {
        return false;
    }

    @Override
    public boolean replicasKeepReceipts() {
        return true;
    }

    @Override
    public boolean hasRoomForStandby() {
        return true;
    }

    @Override
    public @Nullable ClusterMember cluster() {
        return null;
    }

    @Override
    public Instant exactTime() {
        return Instant.ofEpochMilli(nowMs);
    }

    @Override
    public HeapAccount heap() {
        return heap;
    }

    @Override
    public long steadyMs() {
        return nowMs;
    }

    @Override
    public boolean followsValkeyJson() {
        return false;
    }

    @Override
    public boolean feedsValkey() {
        return false;
    }

    @Override
    public void keepWriteFromValkey() {}

    @Override
    public Optional<DataFormat> formatOfReplicas() {
        return Optional.empty();
    }

    @Override
    public void callPeer(NodeView peer, List<String> command, Consumer<String> onFailure) {
        throw new UnsupportedOperationException("the harness has no cluster");
    }

    @Override
    public Replication replication() {
        throw new UnsupportedOperationException("the harness does not replicate");
    }

    @Override
    public boolean hasRoomForMigratedKey(long payloadBytes) {
        return true;
    }

    @Override
    public SlotMigrations slotMigrations() {
        throw new UnsupportedOperationException();
    }

    @Override
    public HeldSlots heldSlots() {
        return heldSlots;
    }

    @Override
    public SetAsideCopies setAside() {
        return new NoCopies();
    }

    @Override
    public NodeRecords records() {
        throw new UnsupportedOperationException("a harness has no files");
    }

    @Override
    public RestartProbe restartProbe() {
        throw new UnsupportedOperationException("a harness has no files");
    }

    @Override
    public Network network() {
        throw new UnsupportedOperationException("a harness has no sockets");
    }

    @Override
    public InSyncMember inSync() {
        throw new UnsupportedOperationException("the harness has no other nodes");
    }

    @Override
    public Migrator migrator() {
        return new NoMigrator();
    }

    public Client client() {
        var client = new Client(clients.size() + 1, ClientLink.NONE, nowMs, true, heap.open());
        clients.add(client);
        return client;
    }

    public Reply call(Client client, String... words) {
        return call(client, List.of(words));
    }

    /// Runs a command and reads its reply.
    public Reply call(Client client, List<String> words) {
        byte[] reply = run(client, words);
        while (reply.length == 0 && client.unfinished() != null) {
            // A long RESTORE takes several turns.
            reply = run(client, words);
        }
        if (client.unfinished() != null) {
            client.commandEnded();
        }
        try (var in = new ByteArrayInputStream(reply)) {
            Reply first = Reply.read(in);
            if (in.available() > 0) {
                throw new AssertionError("more than one reply, the first " + first);
            }
            return first;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Runs a command, given as one byte per char, in memory that is freed afterwards.
    ///
    /// @return the reply, which may be empty
    public byte[] run(Client client, List<String> words) {
        var args = new Args(keyspace.index(), cluster);
        long internalErrors = stats.internalErrors;
        int request = buffers.request(words, args);
        var reply = new ReplyWriter(replyMemory);
        reply.unchanged(runner::hasChangedNothing);
        reply.begin(client.resp3(), room);
        try {
            runner.run(client, null, args, nowMs, reply);
        } catch (Throwable failure) {
            buffers.free(request);
            throw failure;
        }
        while (!afterBatch.isEmpty()) {
            afterBatch.remove().run();
        }
        ClientWait wait = client.blocked();
        if (wait != null) {
            // There is no other client that could end the wait, so it times out at once.
            wait.cancel();
            client.unblock(ClientWait.Kind.COMMAND);
            Objects.requireNonNull(wait.timedOut()).accept(reply);
        }
        buffers.free(request);
        while (!keyspace.reclaim(100)) {
            // Free deleted entries, as the loop does between commands.
        }
        if (stats.internalErrors != internalErrors && !allowsInternalErrors) {
            throw new AssertionError("internal error in " + words.getFirst() + "; see the log");
        }
        return bytes(reply);
    }

    private static byte[] bytes(ReplyWriter reply) {
        var bytes = new ByteArrayOutputStream();
        reply.finish(buffer -> {
            byte[] copy = new byte[buffer.readableBytes()];
            buffer.readBytes(copy);
            bytes.writeBytes(copy);
            buffer.release();
        });
        return bytes.toByteArray();
    }

    /// {@return what was logged since the last call}
    public List<String> takeLog() {
        List<String> taken = List.copyOf(log);
        log.clear();
        return taken;
    }

    private final class Recorder implements WriteLog {
        private int selected;

        @Override
        public boolean isActive() {
            return true;
        }

        @Override
        public void append(int database, Args args) {
            append(database, args.copyAll());
        }

        @Override
        public void append(int database, byte[][] command) {
            var words = new ArrayList<String>();
            for (byte[] word : command) {
                words.add(new String(word, ISO_8859_1));
            }
            log.add(database + ": " + String.join(" ", words));
            if (database != selected) {
                selected = database;
                onRecord.accept(List.of("SELECT", Integer.toString(database)));
            }
            onRecord.accept(words);
        }

        @Override
        public void appendMessage(Args args) {
            append(0, args.copyAll());
        }

        @Override
        public void beginUnit(int database) {
            log.add("MULTI");
            onRecord.accept(List.of("MULTI"));
        }

        @Override
        public void endUnit() {
            log.add("EXEC");
            onRecord.accept(List.of("EXEC"));
        }

        @Override
        public long offset() {
            return log.size();
        }
    }

    @Override
    public PubSub pubSub() {
        return pubSub;
    }

    @Override
    public KeyspaceStats stats() {
        return stats;
    }

    @Override
    public boolean mayExpire() {
        return mayExpire;
    }

    @Override
    public boolean importsData() {
        return false;
    }

    @Override
    public boolean isWritableReplica() {
        return false;
    }

    @Override
    public boolean clusterEnabled() {
        return cluster;
    }

    @Override
    public Collection<Client> clients() {
        return clients;
    }

    @Override
    public @Nullable Client client(long id) {
        return clients.stream().filter(client -> client.id() == id).findFirst().orElse(null);
    }

    @Override
    public void pauseClients(long untilMs, boolean onlyWrites) {
        throw new UnsupportedOperationException("the harness pauses nobody");
    }

    @Override
    public void unpauseClients() {
        throw new UnsupportedOperationException("the harness pauses nobody");
    }

    @Override
    public CommandTable commands() {
        return table;
    }

    @Override
    public Settings settings() {
        return settings;
    }

    @Override
    public BufferShares bufferShares() {
        return BufferShares.ofProcess();
    }

    @Override
    public AuditLog auditLog() {
        return auditLog;
    }

    @Override
    public Observation observation() {
        return observation;
    }

    @Override
    public Timer after(long delayMs, Runnable task) {
        // Not needed, because `run` lets every wait time out at once.
        return () -> {};
    }

    @Override
    public AppendOnly appendOnly() {
        return new NoAppendOnlyFile();
    }

    /// An append-only file that is turned off.
    private static final class NoAppendOnlyFile implements AppendOnly {
        @Override
        public boolean isOn() {
            return false;
        }

        @Override
        public Rewrite rewrite(boolean mayStart) {
            return Rewrite.IN_PROGRESS;
        }

        @Override
        public long syncedOffset() {
            return -1;
        }

        @Override
        public void reload(Done onDone) {
            onDone.accept("there is no file");
        }

        @Override
        public PersistenceFacts.Aof facts(long now) {
            return new PersistenceFacts.Aof(
                    false, false, false, -1, -1, true, 0, 0, true, 0, 0, 0, false, 0);
        }
    }

    @Override
    public Tracking tracking() {
        return tracking;
    }

    @Override
    public boolean scriptRuns(long runningMs, boolean hasWritten) {
        return false;
    }

    @Override
    public void scriptEnded() {}

    @Override
    public void serveOthers() {}

    @Override
    public void othersServed() {}

    @Override
    public void purgeMemory() {
        while (!keyspace.allocator().releaseFree(100)) {
            // All at once, because no client is waiting.
        }
    }

    @Override
    public Persistence persistence() {
        return new NoFiles();
    }

    /// Saves nothing, and says when the node started.
    private final class NoFiles implements Persistence {
        @Override
        public Start saveInBackground(boolean mayWait, Runnable onBegin) {
            return Start.SAVE_IN_PROGRESS;
        }

        @Override
        public void scheduleSave() {}

        @Override
        public boolean cancelBackgroundSave() {
            return false;
        }

        @Override
        public Start save(Consumer<Boolean> onEnd) {
            return Start.SAVE_IN_PROGRESS;
        }

        @Override
        public void beforeEmptying() {}

        @Override
        public boolean saveEmptied(@Nullable Consumer<Boolean> onEnd) {
            return false;
        }

        @Override
        public Reload reload(boolean save, boolean flush, boolean merge) {
            return Reload.NOT_SAVED;
        }

        @Override
        public long lastSaveMs() {
            return observation.startMs();
        }

        @Override
        public PersistenceFacts facts(long now) {
            return new PersistenceFacts(
                    new PersistenceFacts.Rdb(
                            context.dirty(),
                            observation.startMs(),
                            false,
                            true,
                            -1,
                            -1,
                            0,
                            0,
                            0,
                            0,
                            0),
                    null,
                    new PersistenceFacts.Files(0, 0, false, 0, PersistenceFacts.SetAside.NONE));
        }
    }

    @Override
    public Shutdown shutdown() {
        return new NoShutdown();
    }

    @Override
    public boolean isLoading() {
        return false;
    }

    @Override
    public void close() {
        clients.forEach(context::clientGone);
        keyspace.close();
        buffers.close();
    }

    @Override
    public CommandTable sentinelCommands() {
        throw new UnsupportedOperationException("the harness has no ports");
    }

    @Override
    public Sentinel sentinel() {
        throw new UnsupportedOperationException("the harness has no other nodes");
    }

    /// Without `cluster-enabled`, it reads no file.
    private static HeldSlots noHeldSlots(Settings settings) {
        try {
            return new HeldSlots(settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
