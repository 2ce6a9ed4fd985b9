// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.engine.machine.ClusterEngine;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.clusterbus.store.NodesConfFile;
import dev.dunlin.clusterbus.transport.BusNetwork;
import dev.dunlin.clusterbus.transport.BusServer;
import dev.dunlin.clusterbus.transport.BusTransport;
import dev.dunlin.clusterbus.transport.LinkLimits;
import dev.dunlin.clusterbus.transport.LinkStats;
import dev.dunlin.clusterbus.transport.NameLookups;
import dev.dunlin.clusterbus.wire.BusCodec;
import dev.dunlin.clusterbus.wire.PublishBody;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The running cluster bus of one node: it exchanges gossip with the other nodes and tells its host
/// which role to take.
///
/// ```
///    data loop                         bus loop (one thread of its own)
///  ------------- execute, publish --> +-----------------------------------+ <--> links to other nodes
///   ClusterHost                       | event -> ClusterEngine -> effects |
///  <------------ orders ------------- +-----------------------------------+ ---> nodes.conf
///         `------- view() reads one volatile field
/// ```
///
/// The bus loop never waits for the data loop, so a slow command does not make the node look dead;
/// a data loop that hangs longer than the node timeout does.
///
/// Thread: all methods may be called from any thread but the bus loop's own; [#execute] waits for
/// the bus loop.
public final class ClusterBus implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterBus.class);

    static final CommandResult STOPPED = CommandResult.error("The cluster bus has stopped");

    /// A command takes longer than this only when a disk hangs.
    private static final long COMMAND_TIMEOUT_MS = 10_000;

    private static final CommandResult TIMED_OUT =
            CommandResult.error(
                    "The cluster bus did not answer in time, the command may still take effect");

    /// The most published bytes that can be queued for the bus loop. Beyond that messages are
    /// dropped, as on a link that is full.
    private static final long PUBLISH_BYTES_IN_FLIGHT_MAX =
            Math.min(65L * 1024 * 1024, Runtime.getRuntime().maxMemory() / 4);

    /// The Java heap that a message needs in addition to its payload.
    private static final int PUBLISH_OVERHEAD_BYTES = 150;

    private static final long STOP_TIMEOUT_MS = 5_000;

    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final SteadyClock clock;
    private final LinkStats stats = new LinkStats();
    private final StateSaver saver;
    private final BusNetwork network;
    private final BusLoop bus;
    private final BusServer server;
    private final boolean startedAsPrimary;
    private final AtomicBoolean reportPending = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicLong publishBytesInFlight = new AtomicLong();
    private final AtomicLong publishesDropped = new AtomicLong();

    /// Starts the bus: locks and reads nodes.conf (or creates a new identity), listens, and
    /// connects to the nodes it knows.
    ///
    /// Call this once the data set is loaded, because peers can cause keys to be deleted at once.
    /// Returns when the first view is published.
    ///
    /// Throws `NodesConfException` when nodes.conf is broken or in use, `IOException` when it
    /// cannot be read or written, or the port is taken.
    public static ClusterBus start(BusConfig config, ClusterHost host, BusTransport transport)
            throws IOException, NodesConfException {
        return start(config, host, transport, new SteadyClock());
    }

    /// Same, but the bus uses the clock of its host, so that their timestamps are comparable.
    public static ClusterBus start(
            BusConfig config, ClusterHost host, BusTransport transport, SteadyClock clock)
            throws IOException, NodesConfException {
        var file = NodesConfFile.open(config.nodesConf(), config.tls());
        boolean started = false;
        try {
            var bus = new ClusterBus(config, host, transport, clock, file);
            started = true;
            return bus;
        } finally {
            if (!started) {
                file.close();
            }
        }
    }

    private ClusterBus(
            BusConfig config,
            ClusterHost host,
            BusTransport transport,
            SteadyClock clock,
            NodesConfFile file)
            throws IOException, NodesConfException {
        this.saver = new StateSaver(file, "cluster-conf-" + config.busPort());
        this.clock = clock;
        var random = new SplittableRandom(new SecureRandom().nextLong());
        PersistedState state = file.load();
        if (state == null) {
            state = ClusterEngine.freshState(config.engine(), random);
            file.save(state, true);
        }
        startedAsPrimary = state.myself().flags().isPrimary();
        group =
                new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory("cluster-bus-" + config.busPort(), true),
                        transport.ioHandlers());
        boolean started = false;
        try {
            loop = group.next();
            network =
                    new BusNetwork(
                            loop,
                            transport,
                            LinkLimits.defaults().withSendBufferBytes(config.linkSendBufferBytes()),
                            stats,
                            config.guard());
            network.bindSource(config.bindSource());
            network.nodeTimeoutMs(config.engine().nodeTimeoutMs());
            var engine = new ClusterEngine(config.engine(), state, random, clock.nowMs());
            bus =
                    new BusLoop(
                            loop,
                            clock,
                            engine,
                            config.engine(),
                            saver,
                            network,
                            new NameLookups(loop),
                            host);
            // No peer may get an answer before the engine knows how new the data is.
            loop.execute(bus::reportHost);
            config.guard().attach(bus::view);
            server = BusServer.open(network, listenOn(config), bus::onAccepted);
            started = true;
        } finally {
            if (!started) {
                stopLoop();
                saver.close();
            }
        }
        loop.execute(bus::tick);
        bus.awaitStart();
        if (bus.failure() != null) {
            close();
            throw new IOException("cluster bus did not start", bus.failure());
        }
        LOG.info(
                "cluster bus started node={} bus_port={} nodes={}",
                view().myself(),
                server.port(),
                view().nodes().size());
    }

    private static List<InetSocketAddress> listenOn(BusConfig config) {
        return config.bind().stream()
                .map(address -> new InetSocketAddress(address, config.busPort()))
                .toList();
    }

    /// {@return the cluster as this node sees it now; never null, costs one volatile read}
    public ClusterView view() {
        return Objects.requireNonNull(bus.view(), "published before start returned");
    }

    /// {@return whether nodes.conf has named this node a primary} Peers may have demoted it before the start returned.
    public boolean startedAsPrimary() {
        return startedAsPrimary;
    }

    /// {@return the clock that all times in a view refer to, above all those of the lease}
    public SteadyClock clock() {
        return clock;
    }

    /// {@return the error counters of the links}
    public LinkStats linkStats() {
        return stats;
    }

    /// {@return how many published messages were dropped because too many were queued for the bus
    /// loop}
    public long publishesDropped() {
        return publishesDropped.get();
    }

    /// {@return why the bus stopped by itself, null while it runs}
    public @Nullable Throwable failure() {
        return bus.failure();
    }

    /// Carries out a CLUSTER command and waits for its answer; [#view] then shows what it changed.
    ///
    /// Waits at most ten seconds, then returns an error. Only a disk that hangs should take that
    /// long.
    public CommandResult execute(ClusterCommand command) {
        Invariant.check(!loop.inEventLoop(), "the bus loop would wait for itself");
        var answer = new CompletableFuture<CommandResult>();
        if (!submit(() -> bus.command(command, answer))) {
            return STOPPED;
        }
        try {
            return answer.get(COMMAND_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            LOG.warn("cluster command timed out command={}", command);
            return TIMED_OUT;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return TIMED_OUT;
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Compares nodes.conf and its copy with what was saved, and saves them again if they differ.
    ///
    /// @param onDamage gets the name of a damaged file, on another thread
    public void checkFiles(Consumer<String> onDamage) {
        submit(() -> {
            if (!closed.get()) {
                saver.check(onDamage);
            }
        });
    }

    /// Sends a message to subscribers on other nodes: on all of them or, when `sharded`, on those
    /// of this shard.
    ///
    /// {@return whether it was queued; a message is dropped when it is too long or too much is
    /// queued already}
    public boolean publish(boolean sharded, PublishBody body) {
        long bytes =
                (long) PUBLISH_OVERHEAD_BYTES + body.channel().length() + body.payload().length();
        if (!BusCodec.fits(body)
                || publishBytesInFlight.addAndGet(bytes) > PUBLISH_BYTES_IN_FLIGHT_MAX) {
            if (BusCodec.fits(body)) {
                publishBytesInFlight.addAndGet(-bytes);
            }
            publishesDropped.incrementAndGet();
            return false;
        }
        return submit(() -> {
            publishBytesInFlight.addAndGet(-bytes);
            bus.feed(new Event.PublishRequested(sharded, body, clock.nowMs()));
        });
    }

    /// Asks the host for its [ClusterHost#status] now instead of with the next tick. Cheap enough
    /// to be called whenever a replica's offset moves while a manual failover is under way.
    public void statusChanged() {
        if (reportPending.compareAndSet(false, true)
                && !submit(() -> {
                    reportPending.set(false);
                    bus.reportHost();
                })) {
            reportPending.set(false);
        }
    }

    /// Runs an additional tick, for a warm-up.
    public void tickNow() {
        submit(bus::tickOnce);
    }

    /// Answers [ClusterHost#pauseWrites]: the replication offset stays at `offset`.
    public void writesPaused(long offset) {
        submit(() -> bus.feed(new Event.WritesPaused(offset, clock.nowMs())));
    }

    /// Tells the bus that the host noticed by itself that it was frozen. The lease must be
    /// confirmed again before the host serves.
    public void hostWasFrozen() {
        submit(() -> bus.feed(new Event.HostResumed(clock.nowMs())));
    }

    /// Call this when the node begins to be a primary; see [Event.KeysFound].
    public void keysFound(SlotSet slots) {
        submit(() -> bus.feed(new Event.KeysFound(slots, clock.nowMs())));
    }

    /// Applies settings that were changed at run time, and waits like [#execute] until [#view] shows them.
    public void configure(EngineConfig config) {
        runAndWait(() -> bus.configure(config));
    }

    /// For tests: ignores the messages of one type from now on.
    ///
    /// @param type the number on the wire; -1 for none, -2 for all
    public void dropMessages(int type) {
        runAndWait(() -> bus.filter().type(type));
    }

    /// For tests: whether an ignored message closes its link.
    public void closeLinkOnDrop(boolean close) {
        runAndWait(() -> bus.filter().closesLink(close));
    }

    /// For tests: closes links with a node. They are opened again as after any failure.
    public void closeLinks(NodeId node, boolean outbound, boolean inbound) {
        runAndWait(() -> bus.closeLinks(node, outbound, inbound));
    }

    /// Changes `bind-source-addr` for new links.
    public void bindSource(@Nullable InetAddress address) {
        submit(() -> network.bindSource(address));
    }

    /// Changes `cluster-link-sendbuf-limit`; 0 selects Dunlin's default.
    public void linkSendBufferBytes(long bytes) {
        submit(() -> network.limits(LinkLimits.defaults().withSendBufferBytes(bytes)));
    }

    /// {@return every connection as it is now, for `CLUSTER LINKS`; empty when the bus has stopped
    /// or does not answer in time}
    public List<LinkView> links() {
        return call(bus::links, List.of());
    }

    private void runAndWait(Runnable task) {
        call(
                () -> {
                    task.run();
                    return true;
                },
                false);
    }

    /// {@return what `task` returns on the bus loop, or `fallback` when the bus has stopped or does not answer in time}
    private <T> T call(Supplier<T> task, T fallback) {
        Invariant.check(!loop.inEventLoop(), "the bus loop would wait for itself");
        var answer = new CompletableFuture<T>();
        if (!submit(() -> answer.complete(task.get()))) {
            return fallback;
        }
        return answer.completeOnTimeout(fallback, COMMAND_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    }

    /// {@return whether the bus loop still takes tasks}
    private boolean submit(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /// Leaves the bus without notifying the other nodes, as a crash would; they notice by
    /// themselves. Releases the port and the lock.
    @Override
    public void close() {
        Invariant.check(!loop.inEventLoop(), "the bus loop would wait for itself");
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        server.close();
        submit(bus::shutDown);
        stopLoop();
        saver.close();
    }

    private void stopLoop() {
        if (!group.shutdownGracefully(0, STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * STOP_TIMEOUT_MS)) {
            LOG.warn("cluster bus loop did not stop in time");
        }
    }
}
