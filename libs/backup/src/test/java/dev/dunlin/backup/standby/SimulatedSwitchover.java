// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.standby.PairRules.RoleChange;
import dev.dunlin.backup.standby.PairRules.Side;
import dev.dunlin.backup.standby.SimulatedPair.Bug;
import dev.dunlin.backup.standby.SwitchoverAction.Wait;
import dev.dunlin.backup.standby.SwitchoverRules.State;
import dev.dunlin.base.feed.Pairing;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Drives [SwitchoverRules] on a [SimulatedPair], as [Switchover] does on real clusters.
///
/// A run stops when it has sent the requests of a chosen state. Each of them arrives soon, late or never.
final class SimulatedSwitchover {
    static final int LATE_MS_MAX = 1000;

    private static final int WAIT_MS_MAX = 1000;
    private static final int POLL_MS = 20;

    private final class Connection {
        final SimulatedShard shard;
        final int term;
        NodeReport report;
        boolean closed;

        /// What the replica must have before WAIT answers.
        long awaitedOffset;

        Connection(SimulatedShard shard) {
            this.shard = shard;
            term = shard.term();
            report = shard.report(pair.nowMs());
        }
    }

    private final SimulatedPair pair;
    private final String name;
    private final boolean undo;
    private final SwitchoverRules rules;
    private final Map<SimulatedShard, Connection> connections = new LinkedHashMap<>();
    private @Nullable State stopIn;
    private @Nullable SwitchoverAction result;
    private boolean stopped;
    private int pending;
    private boolean failed;
    private boolean cutOff;

    /// @param stopIn null for a run that is not stopped
    SimulatedSwitchover(SimulatedPair pair, boolean undo, @Nullable State stopIn) {
        this.pair = pair;
        this.name = (undo ? "undo " : "run ") + pair.nextRun();
        this.undo = undo;
        this.stopIn = stopIn;
        rules = new SwitchoverRules(undo, pair.bug == Bug.SHARED_CLAIM ? "run" : name);
        carryOut(rules.first());
    }

    SimulatedSwitchover awaitEnd() {
        pair.runUntil(() -> stopped || result != null);
        return this;
    }

    boolean isStopped() {
        return stopped;
    }

    boolean succeeded() {
        return result instanceof SwitchoverAction.Finish;
    }

    State state() {
        return rules.state();
    }

    /// The process was only suspended, and goes on.
    void resume() {
        stopIn = null;
        if (stopped) {
            stopped = false;
            pending++;
            answer(true);
        }
    }

    /// From now on, no request of this run reaches the standby.
    void cutOff() {
        cutOff = true;
    }

    private void carryOut(SwitchoverAction action) {
        stopped = rules.state() == stopIn;
        if (stopped) {
            pair.note(name + " stops in " + stopIn);
        }
        switch (action) {
            case SwitchoverAction.Connect(List<Side> sides) -> {
                shards(sides).forEach(shard -> connections.put(shard, new Connection(shard)));
                shards(sides).forEach(shard -> send(shard, 0, this::read));
            }
            case SwitchoverAction.Read(List<Side> sides, long delayMs) ->
                    // Fewer polls make the simulation faster.
                    shards(sides).forEach(shard -> send(shard, 20 * delayMs, this::read));
            case SwitchoverAction.Approve _, SwitchoverAction.CopyUsers _ -> {
                pending++;
                pair.after(1, () -> answer(true));
            }
            case SwitchoverAction.Change(List<RoleChange> changes, Wait until) -> {
                State state = rules.state();
                changes.forEach(change ->
                        send(
                                pair.at(change.shard().address()),
                                0,
                                link -> change(link, change, until, state)));
            }
            case SwitchoverAction.Claim(String run, Wait _) ->
                    send(pair.at(Side.OWN).getFirst(), 0, link -> claim(link, run));
            case SwitchoverAction.Await(Side side) ->
                    pair.at(side)
                            .forEach(shard -> send(shard, 0, link -> await(link, WAIT_MS_MAX)));
            case SwitchoverAction.Finish _, SwitchoverAction.Fail _ -> {
                stopped = false;
                result = action;
                pair.note(name + " ends in " + rules.state() + ": " + action);
            }
        }
    }

    private Stream<SimulatedShard> shards(List<Side> sides) {
        return sides.stream().flatMap(side -> pair.at(side).stream());
    }

    private void send(SimulatedShard shard, long delayMs, Consumer<Connection> request) {
        Connection link = requireNonNull(connections.get(shard));
        link.closed |= cutOff && pair.at(Side.OWN).contains(shard);
        boolean timesOut = link.closed || pair.strikes(stopped ? 2 : 150);
        boolean arrives = !link.closed && !(timesOut && pair.strikes(3));
        pending++;
        if (timesOut) {
            link.closed = true;
            pair.after(POLL_MS, () -> answer(false));
        }
        if (arrives) {
            pair.after(
                    delayMs + 1 + pair.random.nextInt(timesOut ? LATE_MS_MAX : 10),
                    () -> {
                        if (shard.term() == link.term) {
                            request.accept(link);
                        } else {
                            reply(link, false);
                        }
                    });
        }
    }

    private void refresh(Connection link, Pairing role) {
        if (!link.closed) {
            link.report =
                    link.shard.report(
                            pair.nowMs(),
                            role,
                            pair.bug == Bug.NO_CATCH_UP ? 0 : link.shard.offset(),
                            link.shard.replicaOnline() || pair.bug == Bug.OFFLINE_REPLICA_IGNORED);
        }
    }

    private void read(Connection link) {
        refresh(link, link.shard.role());
        reply(link, true);
    }

    private void claim(Connection link, String run) {
        SimulatedShard shard = link.shard;
        if (!shard.role().equals(link.report.pairing())) {
            reply(link, false);
            return;
        }
        shard.claim(run);
        refresh(link, shard.role());
        link.awaitedOffset = shard.lossless || shard.replicaOnline() ? shard.offset() : 0;
        await(link, WAIT_MS_MAX);
    }

    private void change(Connection link, RoleChange change, Wait until, State state) {
        SimulatedShard shard = link.shard;
        boolean skipped = pair.bug == Bug.UNDO_WITHOUT_FENCE && undo && change.side() == Side.OWN;
        boolean agrees = skipped || pair.change(name, change);
        refresh(link, skipped ? change.next() : shard.role());
        boolean hurries =
                switch (state) {
                    case DEMOTE -> pair.bug == Bug.DEMOTION_NOT_REPLICATED;
                    case REPLICATE -> pair.bug == Bug.LAST_WRITES_NOT_REPLICATED;
                    case PROMOTE_FIRST -> pair.bug == Bug.DECISION_NOT_REPLICATED;
                    default -> false;
                };
        link.awaitedOffset =
                !hurries && (shard.lossless || shard.replicaOnline()) ? shard.offset() : 0;
        if (agrees && (until != Wait.DEFERRED || shard.lossless)) {
            await(link, WAIT_MS_MAX);
        } else {
            reply(link, agrees);
        }
    }

    private void await(Connection link, long leftMs) {
        if (link.shard.term() != link.term || leftMs <= 0) {
            reply(link, false);
        } else if (link.shard.isReplicated(link.awaitedOffset)) {
            reply(link, true);
        } else {
            pair.after(POLL_MS, () -> await(link, leftMs - POLL_MS));
        }
    }

    private void reply(Connection link, boolean success) {
        if (!link.closed) {
            answer(success);
        }
    }

    private void answer(boolean success) {
        failed |= !success;
        if (--pending > 0 || stopped) {
            return;
        }
        var view = new SwitchoverView(report(Side.OWN), report(Side.OTHER));
        if (failed) {
            pair.note(name + " fails in " + rules.state());
        }
        SwitchoverAction next =
                failed
                        ? rules.onFailed(
                                new BackupException(BackupException.Kind.LOST, "no reply", ""),
                                view,
                                pair.nowMs())
                        : rules.onDone(view, pair.nowMs());
        failed = false;
        pair.shake(120);
        carryOut(next);
    }

    private PrimaryReports report(Side side) {
        return PrimaryReports.of(
                pair.at(side).stream()
                        .map(shard -> requireNonNull(connections.get(shard)).report)
                        .toList(),
                null);
    }
}
