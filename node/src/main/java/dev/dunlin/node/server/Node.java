// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.UserData;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.Duties;
import dev.dunlin.node.observe.ProcessStats;
import dev.dunlin.node.observe.ProcessStats.SchedulerTimes;
import dev.dunlin.node.persistence.StartUp;
import dev.dunlin.node.persistence.aof.Disk;
import dev.dunlin.node.persistence.aof.SystemDisk;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.log.StoredTime;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The lifecycle of one node: it starts, loads its data, joins its cluster or its primary, and is closed. [NodeParts] creates its parts.
///
/// Thread: `start` and `close` by the owner; everything else on the loop, unless a method says otherwise.
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /// How long [#close] waits for the last bytes of the append-only file to be written.
    private static final int LAST_WRITE_SECONDS = 60;

    /// The same for the state files, which hold no data of clients.
    private static final int STATE_FILES_SECONDS = 10;

    private final NodeParts parts;
    private final Duties duties;
    private final Runnable stop;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final CompletableFuture<Boolean> shutDown = new CompletableFuture<>();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /// Whether [#close] has closed the parts. A duty would then open a link or a file again. On the loop.
    private boolean partsClosed;

    private Node(
            Settings settings,
            Runnable stop,
            Disk disk,
            InstantSource wallClock,
            Supplier<SchedulerTimes> scheduler,
            Deque<Runnable> undo)
            throws IOException {
        this.stop = stop;
        parts =
                new NodeParts(
                        settings,
                        disk,
                        wallClock,
                        scheduler,
                        stop,
                        this::refuse,
                        () -> shutDown.complete(true),
                        undo);
        duties = new NodeDuties(parts).create();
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
        return start(settings, stop, disk, wallClock, ProcessStats::threadTimes);
    }

    /// Same, but tests can pretend that the loop is short of CPU.
    static Node start(
            Settings settings,
            Runnable stop,
            Disk disk,
            InstantSource wallClock,
            Supplier<SchedulerTimes> scheduler)
            throws IOException, NodesConfException {
        // Inside a test the process lives on, so a start that fails must leave nothing behind.
        Deque<Runnable> undo = new ArrayDeque<>();
        try {
            var node = new Node(settings, stop, disk, wallClock, scheduler, undo);
            node.parts.server.bind();
            undo.clear();
            undo.add(node::close);
            node.run();
            return node;
        } catch (IOException | NodesConfException | RuntimeException | Error e) {
            undo.forEach(Runnable::run);
            throw e;
        }
    }

    private void run() throws IOException, NodesConfException {
        parts.incarnation.requireAppendOnly();
        parts.observation.stalls().start("node-pauses-" + parts.server.port());
        // The bus considers a loop that does not run to be stalled, so the ticks must begin before
        // it starts.

        parts.loop.everyTick(this::tick);
        if (parts.hasData) {
            parts.loop.submit(() -> {
                parts.loop.turn();
                parts.startUp.load(this::loaded);
            });
        } else {
            parts.loop.submit(() -> compareWithLastRun(0, Optional.empty()));
            join(Optional.empty());
        }
    }

    private void tick() {
        parts.loop.turn();
        if (!partsClosed) {
            duties.run();
        }
    }

    /// Runs an additional tick of the node and of its bus, for a warm-up. Any thread.
    public void tickNow() {
        parts.loop.offer(() -> {
            tick();
            ClusterMember member = parts.membership.member();
            if (member != null) {
                member.bus().tickNow();
            }
        });
    }

    /// Called when the data set has been loaded, or cannot be.
    private void loaded(StartUp.Result result) {
        switch (result) {
            case StartUp.Result.Ready(Optional<SnapshotCut> cut, StoredTime time) -> {
                parts.records.dataTime().loaded(time, cut.map(SnapshotCut::offset).orElse(0L));
                // Truncated files have a new modification time, and no time of their own.
                boolean blank = time.equals(StoredTime.UNKNOWN) && parts.keyspace.isEmpty();
                compareWithLastRun(blank ? 0 : parts.records.dataTime().age().timeMs(), cut);
                joinInBackground(cut);
            }
            case StartUp.Result.Damaged(String reason) when parts.clustered -> {
                LOG.error(
                        "the files are damaged, so this node starts without data and needs a full sync from its shard reason=\"{}\"",
                        UserData.withoutKey(reason));
                parts.records.dataTime().notLoaded();
                parts.records
                        .restartLosses()
                        .notLoaded(parts.records.knownCopies().backupsAndArchives());
                joinInBackground(Optional.empty());
            }
            case StartUp.Result.Damaged(String reason) -> refuse(reason);
            case StartUp.Result.Refused(String reason) -> refuse(reason);
        }
    }

    private void compareWithLastRun(long filesMs, Optional<SnapshotCut> cut) {
        parts.records
                .restartLosses()
                .loaded(
                        filesMs,
                        cut.map(end -> new LogPosition(end.id().hex(), end.offset())).orElse(null),
                        parts.keyspace.size(),
                        parts.records.knownCopies().backupsAndArchives());
    }

    private void joinInBackground(Optional<SnapshotCut> cut) {
        parts.background.execute(() -> {
            try {
                join(cut);
            } catch (IOException | NodesConfException e) {
                refuse(String.valueOf(e.getMessage()));
            }
        });
    }

    private void refuse(String reason) {
        LOG.error("not started reason=\"{}\"", UserData.withoutKey(reason));
        ready.completeExceptionally(new IOException(reason));
        stop.run();
    }

    /// Connects the node to its cluster or to its primary, if it has one, once its data is loaded. Any thread but the loop.
    private void join(Optional<SnapshotCut> cut) throws IOException, NodesConfException {
        if (parts.clustered) {
            parts.membership.join(cut);
            parts.loop.submit(this::started);
        } else {
            parts.loop.submit(() -> {
                parts.loop.turn();
                String primary = parts.settings.get(Directives.REPLICA_OF);
                cut.ifPresent(saved -> parts.replication.restore(saved, primary.isEmpty()));
                started();
                if (!primary.isEmpty()) {
                    int port = primary.lastIndexOf(' ');
                    parts.replication.resume(
                            primary.substring(0, port),
                            Integer.parseInt(primary.substring(port + 1)));
                }
            });
        }
    }

    private void started() {
        if (ready.isCompletedExceptionally()) {
            return;
        }
        parts.loadProgress.started();
        // Test harnesses and containers wait for the words that Redis logs.
        LOG.info(
                "PID: {} Server initialized. Ready to accept connections",
                ProcessHandle.current().pid());
        LOG.info(
                "ready port={} transport={} cluster={}",
                parts.server.port(),
                parts.observation.transport(),
                parts.clustered);
        ready.complete(true);
    }

    /// {@return completed when the data set is loaded and the node is ready to serve; fails when that is not possible}
    public CompletableFuture<Boolean> ready() {
        return ready;
    }

    /// {@return completed when SHUTDOWN has ended the node's work; its owner then closes it}
    public CompletableFuture<Boolean> shutDown() {
        return shutDown;
    }

    /// Reports the replication status to the bus, without waiting for the next tick.
    public void reportToCluster() {
        parts.clusterOrders.report();
    }

    /// Starts a shutdown, as SHUTDOWN does. Any thread.
    ///
    /// @param options the directive that has the options for the signal that came
    public void signal(Setting<List<String>> options) {
        parts.shutdown.signal(options);
    }

    /// Waits for the shutdown that [#signal] has started, however long it takes, because saving the
    /// data set may fail for a while. It gives up only if the loop has stalled. Any thread but the
    /// loop.
    public void awaitDrained() {
        parts.stallWatch.await(shutDown);
    }

    /// Runs `task` on the loop, unless the node has been closed. Any thread.
    public void offer(Runnable task) {
        parts.offer(task);
    }

    /// Adds work to the node's tick. A timer of its own would wake up the loop once more. Any thread.
    public void addDuty(String name, Runnable work) {
        offer(() -> duties.add(name, work));
    }

    /// {@return the plain port, or else that for TLS; any thread}
    public int port() {
        return parts.server.port();
    }

    /// {@return the values of all directives}
    public Settings settings() {
        return parts.settings;
    }

    /// {@return the node's parts, for tasks that run on its loop; see [#offer]}
    public NodeServices services() {
        return parts.services;
    }

    /// {@return a number that rises with each change to the data} On the loop.
    public long changes() {
        return parts.keyspace.changes();
    }

    /// {@return all parts, for tasks of tests that run on the loop}
    NodeParts parts() {
        return parts;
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
            if (!parts.loop.offer(() -> turned.complete(true)) || parts.stallWatch.await(turned)) {
                closeAll();
            }
        } finally {
            closed.complete(true);
        }
    }

    private void closeAll() {
        parts.membership.close();
        parts.server.close();
        var written =
                new AtomicReference<>(CompletableFuture.completedFuture("it could not be closed"));
        var keepIncarnation = new AtomicReference<Runnable>(() -> {});
        var stateWritten = new AtomicReference<>(CompletableFuture.completedFuture(false));
        parts.loop.callAll(
                () -> partsClosed = true,
                parts.clients::close,
                parts.auditLog::addSuppressed,
                parts.primaryPort::close,
                parts.configurationSync::close,
                parts.slotMigrator::close,
                parts.persistence::close,
                parts.fileChecks::close,
                parts.setAside::close,
                () -> stateWritten.set(parts.records.close()),
                () -> keepIncarnation.set(parts.incarnation.atShutdown()),
                () -> written.set(parts.appendOnly.close()),
                parts.replication::close);
        // A disk that hangs, or a loop that has ended, must not keep the node from closing.
        CompletableFuture<Boolean> stateComplete =
                requireNonNull(stateWritten.get())
                        .completeOnTimeout(false, STATE_FILES_SECONDS, TimeUnit.SECONDS);
        String problem =
                requireNonNull(written.get())
                        .completeOnTimeout(
                                "the last write timed out", LAST_WRITE_SECONDS, TimeUnit.SECONDS)
                        .join();
        if (problem.isEmpty()) {
            requireNonNull(keepIncarnation.get()).run();
        } else {
            LOG.error("append-only file is not complete reason=\"{}\"", problem);
        }
        if (!stateComplete.join()) {
            LOG.warn("state files may lack their last change, because the disk does not respond");
        }
        parts.server.awaitDisconnected();
        parts.endThreads();
        parts.auditLog.close();
        parts.keyspace.close();
        parts.memory.close();
        if (parts.http != null) {
            parts.http.close();
        }
    }
}
