// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.engine.machine.ClusterEngine;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.transport.BusLink;
import dev.dunlin.clusterbus.transport.BusLinkListener;
import dev.dunlin.clusterbus.transport.BusNetwork;
import dev.dunlin.clusterbus.transport.NameLookups;
import dev.dunlin.clusterbus.wire.BusMessage;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Feeds events to the engine, one at a time, and carries out its effects in order.
///
/// An event that arises while effects are being carried out (such as a connection that fails at
/// once) waits until all of them are done. No effect waits for the disk.
///
/// Thread: the bus loop, except [#view], [#failure] and [#awaitStart].
final class BusLoop {
    private static final Logger LOG = LoggerFactory.getLogger(BusLoop.class);

    private final EventLoop loop;
    private final SteadyClock clock;
    private final ClusterEngine engine;
    private final StateSaver saver;
    private final BusNetwork network;
    private final NameLookups names;
    private final ClusterHost host;
    private final HostWatch hostWatch = new HostWatch();
    private final MessageFilter filter = new MessageFilter();
    private final FrameCache frames = new FrameCache();
    private final Function<BusMessage, ByteBuf> fullFrame = frames::frame;
    private final Runnable nextTick = this::tick;
    private final ArrayDeque<Event> pending = new ArrayDeque<>();
    private final LinkTable links = new LinkTable();
    private final Map<Long, CompletableFuture<CommandResult>> calls = new HashMap<>();
    private final CompletableFuture<@Nullable Void> started = new CompletableFuture<>();

    private EngineConfig config;
    private long inboundSerial;
    private long callSerial;
    private boolean stepping;
    private boolean stopped;
    private @Nullable ConfigurationStamp announced;
    private @Nullable InSyncStatus reportedInSync;
    private volatile @Nullable ClusterView view;
    private volatile @Nullable Throwable failure;

    BusLoop(
            EventLoop loop,
            SteadyClock clock,
            ClusterEngine engine,
            EngineConfig config,
            StateSaver saver,
            BusNetwork network,
            NameLookups names,
            ClusterHost host) {
        this.loop = loop;
        this.clock = clock;
        this.engine = engine;
        this.config = config;
        this.saver = saver;
        this.network = network;
        this.names = names;
        this.host = host;
    }

    /// {@return the last published view, null before the first tick}
    @Nullable ClusterView view() {
        return view;
    }

    /// {@return why the bus stopped by itself, null when it did not}
    @Nullable Throwable failure() {
        return failure;
    }

    /// Waits until the effects of the first tick are carried out, or the bus has stopped.
    void awaitStart() {
        started.join();
    }

    /// Runs one tick and schedules the next.
    @SuppressWarnings("FutureReturnValueIgnored") // A tick that fails stops the bus.
    void tick() {
        tickOnce();
        if (!stopped) {
            loop.schedule(nextTick, config.tickIntervalMs(), TimeUnit.MILLISECONDS);
        }
    }

    void tickOnce() {
        Invariant.check(loop.inEventLoop(), "ticks are the bus loop's");
        if (stopped) {
            return;
        }
        clock.observeSuspension();
        long idleMs;
        try {
            idleMs = host.millisSinceLastTurn();
        } catch (RuntimeException broken) {
            fail(broken);
            return;
        }
        Event change = hostWatch.observe(idleMs, config.nodeTimeoutMs(), clock.nowMs());
        if (change != null) {
            feed(change);
            if (change instanceof Event.HostResumed) {
                dropInboundLinks();
            }
        }
        reportHost();
        feed(new Event.Tick(clock.nowMs()));
        for (LinkId silent : links.silent(clock.nowMs(), 2 * config.nodeTimeoutMs())) {
            drop(silent);
        }
    }

    /// Makes peers reconnect. Pings that arrived while this node was silent were never answered,
    /// and a Redis node that receives anything from us neither repeats its ping nor gives up its
    /// link, so it would consider us failed for ever.
    private void dropInboundLinks() {
        links.inbound().forEach(this::drop);
    }

    MessageFilter filter() {
        return filter;
    }

    void closeLinks(NodeId node, boolean outbound, boolean inbound) {
        links.with(node).stream()
                .filter(id -> id.inbound() ? inbound : outbound)
                .forEach(this::drop);
    }

    private void drop(LinkId id) {
        BusLink link = links.find(id);
        if (link != null) {
            link.close();
            feed(new Event.LinkClosed(id, false, clock.nowMs()));
        }
    }

    /// Reports the replication status to the engine.
    void reportHost() {
        if (stopped) {
            return;
        }
        try {
            ConfigurationStamp configuration = host.configuration();
            if (!configuration.equals(announced)) {
                announced = configuration;
                feed(new Event.ConfigurationStored(configuration, clock.nowMs()));
            }
            InSyncStatus inSync = host.inSyncStatus();
            if (!Objects.equals(inSync, reportedInSync)) {
                reportedInSync = inSync;
                feed(new Event.InSyncReported(inSync, clock.nowMs()));
            }
            feed(new Event.HostReported(host.status(), clock.nowMs()));
        } catch (RuntimeException broken) {
            fail(broken);
        }
    }

    void command(ClusterCommand command, CompletableFuture<CommandResult> answer) {
        if (stopped) {
            answer.complete(ClusterBus.STOPPED);
            return;
        }
        long token = ++callSerial;
        calls.put(token, answer);
        feed(new Event.CommandIssued(token, command, clock.nowMs()));
    }

    /// {@return every link as it is now}
    List<LinkView> links() {
        return links.views();
    }

    void configure(EngineConfig newConfig) {
        config = newConfig;
        network.nodeTimeoutMs(newConfig.nodeTimeoutMs());
        feed(new Event.ConfigChanged(newConfig, clock.nowMs()));
    }

    BusLinkListener onAccepted(BusLink link) {
        var id = LinkId.inbound(++inboundSerial);
        if (stopped) {
            link.close();
        } else {
            links.add(id, link, null, clock.nowMs());
            feed(new Event.Accepted(id, link.peerIp(), link.localIp(), clock.nowMs()));
        }
        return new LinkEvents(id);
    }

    /// Steps the engine with `event`, then with the events that arise in the meantime.
    void feed(Event event) {
        Invariant.check(loop.inEventLoop(), "the engine is the bus loop's");
        if (stopped) {
            return;
        }
        pending.add(event);
        if (stepping) {
            return;
        }
        stepping = true;
        try {
            for (Event next = pending.poll(); next != null && !stopped; next = pending.poll()) {
                if (isCurrent(next)) {
                    for (Effect effect : engine.step(next)) {
                        carryOut(effect);
                    }
                    frames.clear();
                }
            }
        } catch (RuntimeException | Error broken) {
            fail(broken);
        } finally {
            frames.clear();
            stepping = false;
        }
    }

    /// Filters out events about links that the engine has already abandoned; such an event can
    /// still have been queued.
    private boolean isCurrent(Event event) {
        return switch (event) {
            case Event.ConnectFailed failed -> links.remove(failed.link()) != null;
            case Event.LinkClosed closed -> links.remove(closed.link()) != null;
            case Event.Connected connected -> links.find(connected.link()) != null;
            case Event.Received received -> links.heard(received.link(), received.message());
            default -> true;
        };
    }

    /// Called on the saver's thread.
    private void saveEnded(@Nullable Throwable problem) {
        try {
            loop.execute(() -> {
                if (problem == null) {
                    feed(new Event.Saved(clock.nowMs()));
                    if (!engine.isStarting()) {
                        started.complete(null);
                    }
                } else if (!stopped) {
                    fail(problem);
                }
            });
        } catch (RejectedExecutionException _) {
            lastSaveEnded(problem);
        }
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Effect.Persist persist -> saver.save(persist, this::saveEnded);
            case Effect.TestDisk() -> saver.testDisk(() -> saveEnded(null));
            case Effect.Connect(LinkId id, NodeId node, String ip, int busPort) -> {
                BusLink link = network.connect(ip, busPort, new LinkEvents(id));
                links.add(id, link, node, clock.nowMs());
            }
            case Effect.LookUp(NodeId node, String name) ->
                    names.lookUp(
                            name,
                            ips -> feed(new Event.AddressesFound(node, name, ips, clock.nowMs())));
            case Effect.Disconnect(LinkId id) -> {
                BusLink link = links.remove(id);
                if (link != null) {
                    link.close();
                }
            }
            case Effect.Send(LinkId id, BusMessage message) -> {
                BusLink link = links.find(id);
                if (link != null) {
                    link.send(message, fullFrame);
                }
            }
            case Effect.PublishView(ClusterView newView, boolean onlyTimes) -> {
                view = newView;
                host.viewChanged(newView, onlyTimes);
            }
            case Effect.ReplicateFrom(var primary, var address, boolean fullSync) ->
                    host.replicateFrom(primary, address, fullSync);
            case Effect.PromoteSelf(var stamp) -> host.becomePrimary(stamp);
            case Effect.BeginHistory(var stamp) -> host.beginHistory(stamp);
            case Effect.EmptyDatabase() -> host.emptyDatabase();
            case Effect.PauseWrites(long untilMs) -> host.pauseWrites(untilMs);
            case Effect.AwaitOffset(long offset, long untilMs) -> host.awaitOffset(offset, untilMs);
            case Effect.ResumeWrites() -> host.resumeWrites();
            case Effect.DropSlotKeys(var slots) -> host.dropSlotKeys(slots);
            case Effect.Deliver(boolean sharded, var body) -> host.deliver(sharded, body);
            case Effect.Answer(long token, CommandResult result) -> {
                var call = calls.remove(token);
                Invariant.check(call != null, "one answer per command", token);
                if (call != null) {
                    call.complete(result);
                }
            }
            case Effect.Note(Effect.Severity severity, String text) -> {
                switch (severity) {
                    case DEBUG -> LOG.debug("{}", text);
                    case INFO -> LOG.info("{}", text);
                    case WARN -> LOG.warn("{}", text);
                }
            }
        }
    }

    /// Stops at once and permanently: after a vote that may not be on disk, or a broken invariant,
    /// the only safe action is to stop sending.
    private void fail(Throwable cause) {
        LOG.error("cluster bus stopped", cause);
        failure = cause;
        stop();
        try {
            host.busFailed(cause);
        } catch (RuntimeException alsoBroken) {
            LOG.error("cannot notify the node that the cluster bus stopped", alsoBroken);
        }
    }

    /// Stops, and saves the last changes.
    void shutDown() {
        Effect.Persist last = stopped ? null : engine.lastSave();
        stop();
        if (last != null) {
            saver.save(last, this::lastSaveEnded);
        }
    }

    private void lastSaveEnded(@Nullable Throwable problem) {
        if (problem != null) {
            LOG.warn("the last changes of nodes.conf were not saved", problem);
        }
    }

    /// Closes every link, and answers the commands that are still waiting.
    private void stop() {
        stopped = true;
        started.complete(null);
        pending.clear();
        links.closeAll();
        calls.values().forEach(call -> call.complete(ClusterBus.STOPPED));
        calls.clear();
    }

    /// Turns what happens to a link into events.
    private final class LinkEvents implements BusLinkListener {
        private final LinkId id;

        LinkEvents(LinkId id) {
            this.id = id;
        }

        @Override
        public void onConnected() {
            feed(new Event.Connected(id, clock.nowMs()));
        }

        @Override
        public void onConnectFailed(boolean refused) {
            feed(new Event.ConnectFailed(id, refused, clock.nowMs()));
        }

        @Override
        public void onMessage(BusMessage message) {
            if (!filter.drops(message)) {
                feed(new Event.Received(id, message, clock.nowMs()));
            } else if (filter.closesLink()) {
                drop(id);
            }
        }

        @Override
        public void onClosed(boolean byPeer) {
            feed(new Event.LinkClosed(id, byPeer, clock.nowMs()));
        }
    }
}
