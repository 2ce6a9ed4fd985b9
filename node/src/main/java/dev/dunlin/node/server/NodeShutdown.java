// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.cluster.ShutdownFailover;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.services.Shutdown;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.persistence.AppendOnlyFile;
import dev.dunlin.node.persistence.DumpSaver;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shuts a node down without losing anything: a primary of a cluster hands its slots over if it is configured or asked to, writes
/// stop, replicas get the rest of the log, the data set is saved, and then the node ends.
///
/// ```
/// SERVING -> HANDING_OVER -> WAITING (writes paused) -> SAVING -> LEAVING -> ENDED
///    ^            |             |                         |          |
///    +------------+-------------+-------------------------+----------+  SHUTDOWN ABORT, or the data set cannot be saved
/// ```
///
/// A node that has handed its slots over keeps redirecting clients to the new owner until no client has asked for those slots for
/// a second. A client may have just read the slot map of a node that did not know the new owner yet. It reads the map again only
/// after some seconds, and until then it would wait for replies from a node that is gone.
///
/// A node that got a shutdown signal but cannot save keeps serving, as Redis does. It retries every
/// few seconds, because a service manager sends the signal only once.
///
/// A running script keeps the loop from all of this, so it asks [#stopsScript] periodically. If it
/// is stopped after it has written, the node ends at once and saves nothing, because there is no
/// way to undo half a script.
///
/// Thread: owned by the node's loop, except for [#signal].
final class NodeShutdown implements Shutdown {
    private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);

    private static final long RETRY_MS = 5000;

    /// The node leaves when it has redirected no client for this long. A client that is in use sends
    /// a command at least this often.
    private static final long REDIRECTING_MS = 1000;

    /// How long a script may keep a shutdown waiting if stopping it loses nothing.
    private static final long SCRIPT_GRACE_MS = 1000;

    /// A signal whose task has not run yet.
    private record Signal(Setting<List<String>> options, long receivedMs) {}

    private enum State {
        SERVING,
        HANDING_OVER,
        WAITING,
        SAVING,
        LEAVING,
        ENDED
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final NodeGuards guards;
    private final Runnable retryHeld;
    private final Replication replication;
    private final DumpSaver persistence;
    private final AppendOnlyFile appendOnly;
    private final ShutdownFailover handOver;
    private final Runnable end;
    private final Runnable isolate;
    private final Runnable fail;
    private final AtomicReference<@Nullable Signal> pendingSignal = new AtomicReference<>();

    /// A SHUTDOWN that came during a script, and whose task has not run yet.
    private @Nullable Manner pendingCommand;

    private long pendingCommandMs;

    /// When [#check] last ran.
    private long checkedMs;

    /// Whether [#endWithoutSaving] was called.
    private boolean isolated;

    private final Set<Client> waiting = new LinkedHashSet<>();
    private State state = State.SERVING;
    private Manner manner = Manner.of(List.of());
    private @Nullable Setting<List<String>> signalOptions;
    private Timer retry = () -> {};
    private long targetOffset;
    private long deadlineMs;

    /// The earliest and the latest time to leave, by the clock of the loop. In between, the node leaves when clients
    /// have stopped asking for its slots.
    private long leaveMsMin;

    private long leaveMsMax;

    /// Counts the attempts, so that the end of a save that belongs to an earlier one is ignored.
    private int attempt;

    /// @param retryHeld called when writes are allowed again, for the commands that waited for that
    /// @param end called once, on the loop, when the node may end
    /// @param isolate keeps the data set from reaching clients, files and other nodes
    /// @param fail called instead of `end` when the node ends without the save that was asked for
    NodeShutdown(
            NodeLoop loop,
            Settings settings,
            NodeGuards guards,
            Runnable retryHeld,
            Replication replication,
            DumpSaver persistence,
            AppendOnlyFile appendOnly,
            ShutdownFailover handOver,
            Runnable end,
            Runnable isolate,
            Runnable fail) {
        this.loop = loop;
        this.settings = settings;
        this.guards = guards;
        this.retryHeld = retryHeld;
        this.replication = replication;
        this.persistence = persistence;
        this.appendOnly = appendOnly;
        this.handOver = handOver;
        this.end = end;
        this.isolate = isolate;
        this.fail = fail;
    }

    @Override
    public void begin(Client client, Manner wanted, long steadyMs) {
        waiting.add(client);
        begin(wanted, steadyMs);
    }

    @Override
    public void beginAfterScript(Client client, Manner wanted) {
        waiting.add(client);
        pendingCommand = wanted;
        pendingCommandMs = loop.steadyMs();
        // Not now: the script may be part of a transaction, which is half in the log.
        loop.submit(() -> {
            loop.turn();
            pendingCommand = null;
            begin(wanted, loop.steadyMs());
        });
    }

    /// Same as SHUTDOWN, but on a signal: no client waits for the outcome. Any thread.
    void signal(Setting<List<String>> options) {
        pendingSignal.compareAndSet(null, new Signal(options, loop.clock().nowMs()));
        loop.offer(() -> {
            loop.turn();
            pendingSignal.set(null);
            retry.cancel();
            signalOptions = options;
            begin(Manner.of(settings.get(options)), loop.steadyMs());
        });
    }

    @Override
    public boolean stopsScript(boolean losesWork) {
        Signal signal = pendingSignal.get();
        if (signal == null && pendingCommand == null && state == State.SERVING) {
            return false;
        }
        boolean patient = losesWork && wantedManner().save() != Save.NO;
        if (isolated || (pendingCommand != null && !patient)) {
            return true;
        }
        long sinceMs =
                state != State.SERVING
                        ? checkedMs
                        : signal != null ? signal.receivedMs : pendingCommandMs;
        long graceMs = patient ? settings.get(Directives.SHUTDOWN_TIMEOUT) * 1000L : 0;
        return loop.clock().nowMs() - sinceMs >= Math.max(SCRIPT_GRACE_MS, graceMs);
    }

    private Manner wantedManner() {
        Signal signal = pendingSignal.get();
        if (pendingCommand != null) {
            return pendingCommand;
        }
        return signal != null && state == State.SERVING
                ? Manner.of(settings.get(signal.options))
                : manner;
    }

    @Override
    public void endWithoutSaving() {
        if (isolated) {
            return;
        }
        boolean asked = wantedManner().save() == Save.NO;
        isolated = true;
        state = State.ENDED;
        retry.cancel();
        handOver.cancel();
        guards.pauseForShutdown(true);
        isolate.run();
        if (asked) {
            end.run();
        } else {
            LOG.error(
                    "exiting without saving: a script has written and did not finish within shutdown-timeout");
            fail.run();
        }
    }

    @Override
    public boolean isUnderWay() {
        return state != State.SERVING;
    }

    @Override
    public long leftMs(long steadyMs) {
        return Math.max(0, deadlineMs - steadyMs);
    }

    private void begin(Manner wanted, long steadyMs) {
        if (state == State.SERVING) {
            manner = wanted;
            deadlineMs = steadyMs + settings.get(Directives.SHUTDOWN_TIMEOUT) * 1000L;
            boolean considerate =
                    !wanted.now()
                            && (wanted.failover()
                                    || settings.get(Directives.AUTO_FAILOVER_ON_SHUTDOWN));
            leaveMsMin = steadyMs;
            leaveMsMax = considerate ? deadlineMs : steadyMs;
            LOG.info("shutting down offset={} manner={}", replication.log().offset(), wanted);
            if (considerate
                    && !persistence.isDataMissing()
                    && handOver.begin(steadyMs, deadlineMs)) {
                state = State.HANDING_OVER;
            } else {
                stopWrites();
            }
        }
        if (wanted.now()) {
            deadlineMs = steadyMs;
            leaveMsMin = steadyMs;
            leaveMsMax = steadyMs;
        }
        check(steadyMs);
    }

    private void stopWrites() {
        state = State.WAITING;
        guards.pauseForShutdown(true);
        targetOffset = replication.log().offset();
        replication.leave(false);
        // Replicas answer with the offset that they had before this request, so
        // the target must not include it.
        replication.asPrimary().requestAcks();
        replication.endOfTurn();
        replication.leave(true);
    }

    /// Enters the next state if it is time to. Also called on every tick.
    void check(long steadyMs) {
        checkedMs = steadyMs;
        if (state == State.HANDING_OVER) {
            checkHandOver(steadyMs);
        }
        if (state == State.WAITING && !isAwaited(steadyMs)) {
            save();
        }
        if (state == State.LEAVING && mayLeave(steadyMs)) {
            state = State.ENDED;
            end.run();
        }
    }

    private boolean mayLeave(long steadyMs) {
        return steadyMs >= leaveMsMax
                || (steadyMs >= leaveMsMin && steadyMs - guards.redirectedMs() >= REDIRECTING_MS);
    }

    private void checkHandOver(long steadyMs) {
        if (steadyMs >= deadlineMs) {
            handOver.cancel();
        }
        ShutdownFailover.End handedOver = handOver.check(steadyMs);
        if (handedOver == ShutdownFailover.End.UNDER_WAY) {
            return;
        }
        stopWrites();
        if (handedOver == ShutdownFailover.End.HANDED_OVER) {
            leaveMsMin = steadyMs + REDIRECTING_MS;
            // Replicas that still follow this node are about to follow the new
            // primary, so do not wait for them.
            deadlineMs = steadyMs;
        }
    }

    /// {@return whether to wait for replicas that lack a part of the log}
    private boolean isAwaited(long steadyMs) {
        int behind = 0;
        for (ReplicaProgress replica : replication.asPrimary().acks().replicas()) {
            behind += replica.sendsAcks() && replica.ackOffset() < targetOffset ? 1 : 0;
        }
        if (behind > 0 && steadyMs < deadlineMs) {
            return true;
        }
        if (behind > 0) {
            LOG.warn("shutting down with lagging replicas count={}", behind);
        }
        return false;
    }

    private void save() {
        if (!manner.force() && !persistence.isDataMissing() && appendOnly.isFirstBaseDue()) {
            // Without its first base, the append-only file would restore nothing at
            // the next start, or very old data.
            LOG.warn("Writing initial AOF, can't exit.");
            state = State.SAVING;
            int refused = ++attempt;
            // Not at once, because the client's SHUTDOWN command is still running.
            loop.submit(() -> {
                if (refused == attempt && state == State.SAVING) {
                    stay();
                }
            });
            return;
        }
        if (!mustSave()) {
            state = State.LEAVING;
            return;
        }
        state = State.SAVING;
        LOG.info("Saving the final RDB snapshot before exiting.");
        int current = ++attempt;
        persistence.saveAtEnd(saved -> {
            if (current == attempt && state == State.SAVING) {
                saved(saved);
            }
        });
    }

    private boolean mustSave() {
        // A data set that is only half loaded must not replace a complete file.
        return !persistence.isDataMissing()
                && switch (manner.save()) {
                    case YES -> true;
                    case NO -> false;
                    case IF_CONFIGURED ->
                            !settings.get(Directives.SAVE).isEmpty() && !appendOnly.isUnwritten();
                };
    }

    private void saved(boolean saved) {
        if (saved || manner.force()) {
            state = State.LEAVING;
            check(loop.steadyMs());
            return;
        }
        LOG.error("Error trying to save the DB, can't exit.");
        stay();
    }

    /// Keeps serving because the node cannot shut down now. After a signal it retries later.
    private void stay() {
        serveOn();
        Setting<List<String>> options = signalOptions;
        if (options != null) {
            retry.cancel();
            retry = loop.timer(RETRY_MS, () -> signal(options));
        }
    }

    @Override
    public boolean abort() {
        if (state == State.SERVING || state == State.ENDED) {
            return false;
        }
        if (state == State.SAVING) {
            persistence.cancelSave();
        }
        handOver.cancel();
        signalOptions = null;
        retry.cancel();
        LOG.warn("shutdown aborted");
        serveOn();
        return true;
    }

    private void serveOn() {
        state = State.SERVING;
        guards.pauseForShutdown(false);
        replication.leave(false);
        List<Client> all = List.copyOf(waiting);
        waiting.clear();
        for (Client client : all) {
            client.unblock(ClientWait.Kind.COMMAND);
            client.link().send(reply -> reply.error(NOT_POSSIBLE));
        }
        // Not in the middle of the batch that contains SHUTDOWN ABORT.
        loop.submit(() -> {
            all.forEach(client -> client.link().resume());
            retryHeld.run();
        });
    }

    @Override
    public void forget(Client client) {
        waiting.remove(client);
    }
}
