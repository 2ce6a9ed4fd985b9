// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.dunlin.base.UserData;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.replication.ReplicatedCommand;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.PropagationErrors;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.AppendOnlyFile;
import dev.dunlin.node.persistence.DataSetCheck;
import dev.dunlin.node.persistence.DataSetLoad;
import dev.dunlin.node.persistence.DumpSaver;
import dev.dunlin.node.persistence.FullSyncGuard;
import dev.dunlin.node.persistence.LoadProgress;
import dev.dunlin.node.persistence.Snapshots;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.node.records.NodeRecords;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.replication.sync.InSyncPolicy;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.PrimaryAddress;
import dev.dunlin.node.replication.sync.ReplicaOptions;
import dev.dunlin.node.replication.sync.ReplicationHost;
import dev.dunlin.node.replication.sync.SnapshotSource;
import dev.dunlin.node.replication.sync.SyncLossRules;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.value.Values;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What replication needs from the node: applying the primary's commands, loading its data set, and making snapshots of ours.
///
/// Thread: owned by the node's loop.
final class ReplicatedDataSet implements ReplicationHost {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedDataSet.class);

    private static final byte[] FLUSHALL = "FLUSHALL".getBytes(UTF_8);

    private static final int FREED_ENTRIES_PER_TURN = 1024;
    private static final int NAME_BYTES_MAX = 64;

    /// Is told of changes that affect clients.
    interface Listener {
        void roleChanged(boolean primary);

        void linkChanged(LinkState state);

        void pauseWrites(boolean paused);

        /// The data set is about to be replaced by the primary's.
        void beforeDataReplaced();

        /// A write of the primary could not be applied.
        void diverged();
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final Keyspace keyspace;
    private final Snapshots snapshots;
    private final LoadProgress progress;
    private final CommandRunner runner;
    private final DiskBudget diskBudget;
    private final Executor background;
    private final FullSyncGuard guard;
    private final NodeRecords records;
    private final Values values;
    private final Args args;
    private final StreamAhead ahead;
    private final PropagationErrors errors;
    private Client primary = new Client(0, ClientLink.NONE, 0, true);
    private final ReplyWriter unread = new ReplyWriter(PooledByteBufAllocator.DEFAULT);

    private long[] addresses = new long[16];
    private int[] lengths = new int[16];
    private @Nullable AppendOnlyFile appendOnly;
    private @Nullable Listener listener;
    private InSyncPolicy inSync = InSyncPolicy.ASYNC;
    private @Nullable DataSetLoad load;
    private boolean warnedOfRestart;
    private SyncLossRules.Loss offeredLoss = SyncLossRules.Loss.NONE;

    ReplicatedDataSet(
            NodeLoop loop,
            Settings settings,
            Keyspace keyspace,
            Snapshots snapshots,
            LoadProgress progress,
            CommandRunner runner,
            Values values,
            DiskBudget diskBudget,
            Executor background,
            FullSyncGuard guard,
            NodeRecords records) {
        this.guard = guard;
        this.records = records;
        this.loop = loop;
        this.settings = settings;
        this.keyspace = keyspace;
        this.snapshots = snapshots;
        this.progress = progress;
        this.runner = runner;
        this.values = values;
        this.diskBudget = diskBudget;
        this.background = background;
        this.args = new Args(keyspace.index(), settings.get(Directives.CLUSTER_ENABLED));
        this.ahead = new StreamAhead(keyspace, args);
        this.errors =
                new PropagationErrors(
                        PropagationErrors.Source.PRIMARY,
                        settings,
                        runner.context().services().stats());
        primary.fromPrimary(true);
    }

    /// {@return the primary as a client; a new one for each connection}
    Client primary() {
        return primary;
    }

    void primary(Client connected) {
        connected.fromPrimary(true);
        primary = connected;
    }

    @Override
    public long steadyMs() {
        return loop.steadyMs();
    }

    @Override
    public boolean endsNode(Throwable cause) {
        return loop.endsNode(cause);
    }

    @Override
    public Executor background() {
        return background;
    }

    @Override
    public Path snapshotDirectory() {
        return Path.of(settings.get(Directives.DIR));
    }

    @Override
    public DiskBudget diskBudget() {
        return diskBudget;
    }

    @Override
    public boolean mayOpenSnapshot() {
        return snapshots.mayOpen(Snapshots.Use.SYNC);
    }

    @Override
    public SnapshotSource openSnapshot(SnapshotCut cut) {
        return openSnapshot(cut, DataFormat.COMMON);
    }

    @Override
    public SnapshotSource openSnapshot(SnapshotCut cut, DataFormat format) {
        return snapshots.open(
                Snapshots.Use.SYNC,
                SnapshotForm.forReplica(cut, format, keyspace.libraries().sources()));
    }

    @Override
    public Optional<DataFormat> formatFor(ReplicaOptions replica) {
        DataFormat configured = DataFormat.of(settings.get(Directives.RDB_FORMAT));
        if (hasRedis88Data() || replica.isAssumedRedis88(configured)) {
            return replica.readsRedis88(configured)
                    ? Optional.of(DataFormat.REDIS_8_8)
                    : Optional.empty();
        }
        return keyspace.hasFieldTtls()
                ? replica.formatForFieldTtls(
                        configured, settings.get(Directives.REPL_ASSUME_FIELD_TTLS))
                : Optional.of(replica.format());
    }

    @Override
    public boolean hasRedis88Data() {
        return keyspace.redis88Data().exists();
    }

    /// Deletes all keys as FLUSHALL does, so that files and replicas lose them too.
    void flush() {
        var node = new Client(0, ClientLink.NONE, 0, true);
        node.fromPrimary(true);
        NativeCopy.run(
                FLUSHALL,
                address -> {
                    addresses[0] = address;
                    lengths[0] = FLUSHALL.length;
                    args.bind(addresses, lengths, 0, 1);
                    runUnread(node);
                });
    }

    /// Runs the command in `args`, and discards its reply.
    ///
    /// @return false if the command has not run, because it would have to wait
    private boolean runUnread(Client client) {
        unread.begin(false);
        long mark = unread.mark();
        boolean ran = runner.run(client, null, args, loop.unixMs(), unread);
        unread.rewind(mark);
        return ran;
    }

    @Override
    public @Nullable String apply(int db, ReplicatedCommand command) {
        int count = command.argumentCount();
        if (count > addresses.length) {
            addresses = Arrays.copyOf(addresses, Integer.highestOneBit(count) * 2);
            lengths = Arrays.copyOf(lengths, addresses.length);
        }
        long base = command.buffer().memoryAddress();
        for (int i = 0; i < count; i++) {
            addresses[i] = base + command.index(i);
            lengths[i] = command.length(i);
        }
        args.bind(addresses, lengths, 0, count);
        primary.database(db);
        boolean ran = runUnread(primary);
        primary.commandEnded();
        RespError failure = ran ? runner.failure() : RespError.OOM;
        if (failure == null) {
            return null;
        }
        Command failed = primary.lastCommand();
        errors.report(failure, failed, loop.steadyMs());
        return failed == null
                ? "ERR unknown command "
                        + args.bytesAsText(0, NAME_BYTES_MAX).replaceAll("[^!-~]", "?")
                : failed.name() + ": " + failure.forLog();
    }

    @Override
    public int lookAhead(int db, long address, int bytes) {
        return db < keyspace.databases() ? ahead.load(db, address, bytes) : bytes;
    }

    @Override
    public int databases() {
        return keyspace.databases();
    }

    @Override
    public boolean hasKeys() {
        return !keyspace.isEmpty();
    }

    /// The append-only file ends with a mark of the new id, and is rewritten, because memory may hold part of a transaction.
    @Override
    public void diverged() {
        requireNonNull(listener).diverged();
        if (appendOnly != null) {
            appendOnly.beforeDataReplaced();
        }
    }

    @Override
    public void replicaAttached() {
        if (!warnedOfRestart
                && !settings.get(Directives.CLUSTER_ENABLED)
                && !settings.get(Directives.APPEND_ONLY)
                && settings.get(Directives.REPLICA_OF).isEmpty()) {
            warnedOfRestart = true;
            LOG.warn(
                    "this primary has replicas but no append-only file: after a crash it restarts"
                            + " with older data, and its replicas copy that data. Set"
                            + " appendonly here");
        }
    }

    void watch(AppendOnlyFile file, InSyncPolicy rules) {
        appendOnly = file;
        inSync = rules;
    }

    /// Call this before replication starts. The listener needs parts that are created after this one.
    void listener(Listener roles) {
        listener = roles;
    }

    @Override
    public InSyncPolicy inSync() {
        return inSync;
    }

    @Override
    public long fsyncedOffset() {
        return appendOnly == null ? -1 : appendOnly.syncedOffset();
    }

    @Override
    public boolean keepsReplacedData() {
        return settings.get(Directives.SET_ASIDE_MAX_SIZE) > 0
                && !settings.get(Directives.MAX_MEMORY_POLICY).startsWith("allkeys-");
    }

    @Override
    public boolean keepsAcknowledgedWrites() {
        return guard.host().keepsAcknowledgedWrites();
    }

    @Override
    public long committedOffset() {
        return records.restartLosses().committedOffset();
    }

    @Override
    public void fullSyncOffered(SyncLossRules.Loss loss) {
        offeredLoss = loss;
    }

    @Override
    public void check(Path rdb, Consumer<Optional<String>> onDone) {
        SyncLossRules.Loss loss = offeredLoss;
        checkFile(
                rdb,
                problem -> {
                    if (problem.isPresent()) {
                        onDone.accept(problem);
                    } else {
                        guard.before(
                                rdb,
                                loss,
                                refusal -> {
                                    reportIfCommitted(loss);
                                    onDone.accept(Optional.ofNullable(refusal));
                                });
                    }
                });
    }

    /// After the copy was set aside, so that this is not newer than the loss.
    private void reportIfCommitted(SyncLossRules.Loss loss) {
        if (loss == SyncLossRules.Loss.COMMITTED_WRITES) {
            records.restartLosses()
                    .committedWritesLost(
                            guard.host().shardSlots(),
                            guard.host().dataMs(),
                            records.knownCopies().backupsAndArchives());
        }
    }

    /// A node without keys has nothing to lose, and does not read the file twice.
    private void checkFile(Path rdb, Consumer<Optional<String>> onDone) {
        if (!hasKeys()) {
            onDone.accept(Optional.empty());
            return;
        }
        RdbLimits limits = limits();
        background.execute(() -> {
            Optional<String> problem = DataSetCheck.problem(rdb, limits);
            loop.offer(() -> {
                loop.turn();
                onDone.accept(problem);
            });
        });
    }

    private RdbLimits limits() {
        return new RdbLimits(
                RdbLimits.STRING_BYTES_MAX,
                keyspace.databases(),
                true,
                settings.get(Directives.RDB_NEWER_VERSIONS));
    }

    @Override
    public void load(Path rdb, Consumer<LoadResult> onDone) {
        if (appendOnly != null) {
            appendOnly.beforeDataReplaced();
        }
        records.restartLosses().beforeDataReplaced();
        requireNonNull(listener).beforeDataReplaced();
        keyspace.clear();
        keyspace.libraries().clear();
        LOG.info("loading data set of the primary file={}", rdb);
        long startMs = loop.steadyMs();
        var loader = new KeyspaceLoader(keyspace, values);
        load =
                DataSetLoad.start(
                        rdb,
                        loop,
                        loader,
                        progress,
                        limits(),
                        this::readOnceFreed,
                        keeping(rdb),
                        result -> {
                            load = null;
                            loop.turn();
                            switch (result) {
                                case LoadResult.Loaded _ -> {
                                    progress.files().repaired();
                                    LOG.info(
                                            "data set loaded keys={} ms={}",
                                            loader.keys(),
                                            loop.steadyMs() - startMs);
                                }
                                case LoadResult.Failed(String reason) -> {
                                    keyspace.clear();
                                    LOG.error(
                                            "data set not loaded reason=\"{}\"",
                                            UserData.withoutKey(reason));
                                }
                            }
                            onDone.accept(result);
                        });
    }

    /// Frees the old data in slices, and then starts to read the new data. A full node has no memory for both.
    private void readOnceFreed(Runnable read) {
        if (keyspace.reclaim(FREED_ENTRIES_PER_TURN)) {
            background.execute(read);
        } else {
            loop.submitNextTurn(() -> readOnceFreed(read));
        }
    }

    /// {@return what to do in the background with a received file that is valid} As in Redis it becomes the dump file, so that a
    /// replica that is killed before it saves restarts with this data and continues from there. With `rdb-del-sync-files` it is
    /// not kept, unless this node saves its data to disk anyway.
    private Runnable keeping(Path rdb) {
        boolean persists =
                settings.get(Directives.APPEND_ONLY) || !settings.get(Directives.SAVE).isEmpty();
        if (settings.get(Directives.RDB_DEL_SYNC_FILES) && !persists) {
            return () -> {};
        }
        Path dump = DumpSaver.dumpFile(settings);
        return () -> {
            try {
                Files.move(rdb, dump, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                LOG.warn(
                        "cannot keep the RDB file received from the primary file={} reason=\"{}\"",
                        dump,
                        e.toString());
            }
        };
    }

    @Override
    public void cancelLoad() {
        DataSetLoad running = load;
        if (running != null) {
            running.cancel();
            load = null;
            keyspace.clear();
        }
    }

    @Override
    public void roleChanged(boolean isPrimary) {
        requireNonNull(listener).roleChanged(isPrimary);
    }

    /// CONFIG GET and CONFIG REWRITE tell the primary of now, not that of the start. In a cluster, `nodes.conf` has the node's role.
    @Override
    public void primaryChanged(Optional<PrimaryAddress> now) {
        if (!settings.get(Directives.CLUSTER_ENABLED)) {
            settings.set(
                    Directives.REPLICA_OF,
                    now.map(address -> address.host() + " " + address.port()).orElse(""));
        }
    }

    @Override
    public void pauseWrites(boolean paused) {
        requireNonNull(listener).pauseWrites(paused);
    }

    @Override
    public void linkChanged(LinkState state) {
        requireNonNull(listener).linkChanged(state);
    }
}
