// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.backup.standby.SwitchoverView.all;
import static dev.dunlin.backup.standby.SwitchoverView.has;
import static dev.dunlin.backup.standby.SwitchoverView.refusal;
import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.standby.PairRules.RoleChange;
import dev.dunlin.backup.standby.PairRules.Side;
import dev.dunlin.backup.standby.SwitchoverAction.Wait;
import dev.dunlin.backup.standby.SwitchoverView.Stage;
import dev.dunlin.base.Invariant;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.Pairing.Role;
import dev.dunlin.base.feed.StandbyPosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The states and transitions of one run of `clusterctl standby switchover`, or of its `--undo` (ADR 71).
///
/// ```
/// CONNECT -> APPROVE -> CHECK, and then by the stage that earlier runs have left:
///
/// not begun   COPY_USERS -> PROBE ---------+   (through the fence if the shards' generations differ)
/// begun       FENCE_FIRST -> FENCE_ALL ----+-> CLAIM -> DEMOTE -> CATCH_UP -> REPLICATE -> AWAIT_DEMOTION -> decided
/// decided     PROMOTE_FIRST -> PROMOTE_ALL -> AWAIT_PROMOTION -> READ_OLD -> REVERSE -> SWITCHED
///
/// undo        FENCE_FIRST -> FENCE_ALL -> FIND_OLD -> RESUME -> UNDONE
/// ```
///
/// - The standby's shard of slot 0 decides. It takes either the promotion or the *fence*, which makes it the standby of
///   a later generation. The other shards get the same only after its replicas have it.
/// - A run that finds a switchover begun goes on in a later generation. So the requests of an earlier run change
///   nothing, however late they arrive.
/// - That shard also stores the first *claim* to its generation. A run that comes second goes through the fence.
/// - The run that has begun the switchover undoes it after a failure before PROMOTE_FIRST. With the claim, no other run
///   promotes from its generation, so it resumes the old cluster even if the fence fails (ADR 71).
///
/// Pure. Thread: the driver's.
final class SwitchoverRules {
    private static final long POLL_MS = 5;

    /// How long writes may be refused before the switchover is undone.
    private static final long CATCH_UP_MS_MAX = 5000;

    /// The same for a run that does not undo. Its follower must first restart in the new generation.
    private static final long LATER_CATCH_UP_MS_MAX = 30_000;

    private static final List<Side> BOTH = List.of(Side.OWN, Side.OTHER);

    /// Each state has one action.
    enum State {
        CONNECT,
        APPROVE,
        /// Reads the roles again, because the operator may have taken long.
        CHECK,
        COPY_USERS,
        /// Changes nothing, but fails for a user who could demote the old cluster and not undo that.
        PROBE,
        FENCE_FIRST,
        FENCE_ALL,
        CLAIM,
        DEMOTE,
        CATCH_UP,
        /// Makes the standby's last writes survive a failover. A report also shows writes that are not committed.
        REPLICATE,
        AWAIT_DEMOTION,
        PROMOTE_FIRST,
        PROMOTE_ALL,
        AWAIT_PROMOTION,
        /// Gets the time up to which the new standby has all writes.
        READ_OLD,
        REVERSE,
        /// Connects again, because a primary may have been replaced.
        FIND_OLD,
        RESUME,
        SWITCHED,
        UNDONE,
        NOTHING_TO_DO
    }

    private final String run;
    private State state = State.CONNECT;
    private boolean undoing;

    /// Whether this run has begun the switchover.
    private boolean began;

    /// Whether this run has the claim to its generation.
    private boolean claimed;

    /// Whether it has left a generation to another run. It does so once, so that two runs cannot race for ever.
    private boolean cameSecond;

    /// The role of the standby before its promotion. The old cluster is demoted or resumed in its generation.
    private Pairing standbyRole = Pairing.NONE;

    /// What this run has sent to the old cluster; NONE until then.
    private Pairing demoted = Pairing.NONE;

    private Pairing promoted = Pairing.NONE;
    private long demotionMs;
    private long catchUpSinceMs;
    private long pauseMs = -1;

    /// Why this run undoes its own switchover.
    private @Nullable BackupException failure;

    /// @param run a random id; an undo needs none
    SwitchoverRules(boolean undo, String run) {
        this.run = run;
        undoing = undo;
    }

    State state() {
        return state;
    }

    SwitchoverAction first() {
        return new SwitchoverAction.Connect(BOTH);
    }

    /// The last action has succeeded. {@return the next one}
    ///
    /// @param nowMs of a steady clock
    SwitchoverAction onDone(SwitchoverView view, long nowMs) {
        try {
            return enter(next(view, nowMs), view, nowMs);
        } catch (BackupException e) {
            return onFailed(e, view, nowMs);
        }
    }

    /// The last action has failed. Any of its requests may have taken effect, or may still do so.
    SwitchoverAction onFailed(BackupException cause, SwitchoverView view, long nowMs) {
        if (failure == null) {
            failure = cause;
        } else {
            failure.addSuppressed(cause);
        }
        boolean undoes =
                began
                        && !demoted.equals(Pairing.NONE)
                        && promoted.equals(Pairing.NONE)
                        && !has(view.standby(), Role.ACTIVE)
                        && state != State.FIND_OLD
                        && state != State.RESUME;
        boolean fences =
                !undoing
                        && view.standby().isWhole()
                        && all(view.standby(), standbyRole::equals)
                        && SwitchoverView.hasReplicas(decider(view));
        if (!undoes || !(fences || claimed)) {
            return new SwitchoverAction.Fail(failure);
        }
        undoing = true;
        standbyRole = fences ? demoted.next(Role.STANDBY, false) : demoted.as(Role.STANDBY);
        return enter(fences ? State.FENCE_FIRST : State.FIND_OLD, view, nowMs);
    }

    // ---- Transitions ----

    private State next(SwitchoverView view, long nowMs) throws BackupException {
        return switch (state) {
            case CONNECT ->
                    undoing
                            ? beginUndo(view)
                            : view.stage() == Stage.FINISHED ? State.NOTHING_TO_DO : State.APPROVE;
            case APPROVE -> State.CHECK;
            case CHECK -> begin(view);
            case COPY_USERS -> State.PROBE;
            case PROBE -> {
                requireUndisturbed(view.stage() == Stage.NOT_BEGUN);
                view.requireReplicas();
                standbyRole = view.isAligned() ? PairRules.roleOf(view.standby()) : view.fence();
                yield view.isAligned() ? State.CLAIM : State.FENCE_FIRST;
            }
            case FENCE_FIRST -> {
                requireUndisturbed(decider(view).pairing().equals(standbyRole));
                SwitchoverView.requireReplicas(decider(view));
                yield State.FENCE_ALL;
            }
            case FENCE_ALL -> {
                requireUndisturbed(all(view.standby(), standbyRole::equals));
                yield undoing ? State.FIND_OLD : State.CLAIM;
            }
            case CLAIM -> afterClaim(decider(view));
            case DEMOTE -> {
                requireUndisturbed(all(view.old(), demoted::equals));
                catchUpSinceMs = nowMs;
                yield State.CATCH_UP;
            }
            case CATCH_UP -> catchUp(view, nowMs);
            case REPLICATE -> {
                requireUndisturbed(all(view.standby(), standbyRole::equals));
                view.requireReplicas();
                yield State.AWAIT_DEMOTION;
            }
            case AWAIT_DEMOTION -> {
                promoted = standbyRole.next(Role.ACTIVE, false);
                yield State.PROMOTE_FIRST;
            }
            case PROMOTE_FIRST -> {
                requireUndisturbed(decider(view).pairing().equals(promoted));
                SwitchoverView.requireReplicas(decider(view));
                yield State.PROMOTE_ALL;
            }
            case PROMOTE_ALL -> {
                pauseMs = began ? nowMs - demotionMs : -1;
                yield State.AWAIT_PROMOTION;
            }
            case AWAIT_PROMOTION -> State.READ_OLD;
            case READ_OLD -> {
                Stage stage = view.stage();
                requireUndisturbed(
                        (stage == Stage.DECIDED || stage == Stage.FINISHED)
                                && all(
                                        view.old(),
                                        role -> role.generation() <= promoted.generation()));
                yield State.REVERSE;
            }
            case REVERSE -> State.SWITCHED;
            case FIND_OLD -> {
                requireUndisturbed(all(view.old(), this::mayResume));
                yield State.RESUME;
            }
            case RESUME -> State.UNDONE;
            case SWITCHED, UNDONE, NOTHING_TO_DO ->
                    throw Invariant.broken("the switchover has ended");
        };
    }

    private State begin(SwitchoverView view) throws BackupException {
        return switch (view.stage()) {
            case NOT_BEGUN -> {
                view.requireReady();
                began = true;
                yield State.COPY_USERS;
            }
            case BEGUN -> {
                view.requireReplicas();
                standbyRole = view.fence();
                yield State.FENCE_FIRST;
            }
            case DECIDED -> {
                promoted = view.promoted();
                yield State.PROMOTE_FIRST;
            }
            case FINISHED -> State.NOTHING_TO_DO;
        };
    }

    private State beginUndo(SwitchoverView view) throws BackupException {
        if (view.stage() != Stage.BEGUN) {
            throw refusal(
                    "no switchover is waiting for its promotion",
                    Advice.of(
                            clusterctl("standby status"),
                            "; a switchover that has promoted can only be finished"));
        }
        if (!SwitchoverView.hasReplicas(decider(view))) {
            throw refusal(
                    "a replica of "
                            + decider(view).address()
                            + " is not in sync, and may have been promoted",
                    Advice.of(
                            "start or remove it; or keep it stopped, and run ",
                            clusterctl("standby promote").forOtherCluster()));
        }
        standbyRole = view.fence();
        return State.FENCE_FIRST;
    }

    private State afterClaim(NodeReport decider) throws BackupException {
        requireUndisturbed(decider.pairing().equals(standbyRole));
        SwitchoverView.requireReplicas(decider);
        String first = decider.state().notes().claim();
        claimed = first.equals(run);
        if (claimed) {
            return State.DEMOTE;
        }
        requireUndisturbed(!cameSecond);
        cameSecond = true;
        standbyRole = standbyRole.next(Role.STANDBY, false);
        return State.FENCE_FIRST;
    }

    private State catchUp(SwitchoverView view, long nowMs) throws BackupException {
        requireUndisturbed(all(view.standby(), standbyRole::equals));
        if (view.isCaughtUp()) {
            return State.REPLICATE;
        }
        long limitMs = began ? CATCH_UP_MS_MAX : LATER_CATCH_UP_MS_MAX;
        if (nowMs - catchUpSinceMs > limitMs) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "the standby has not got the last writes within " + limitMs / 1000 + " s",
                    SwitchoverView.CHECK_FOLLOWER);
        }
        return State.CATCH_UP;
    }

    /// A shard that a later run has demoted must stay so, because that run may promote.
    private boolean mayResume(Pairing shard) {
        return shard.equals(demoted)
                || shard.equals(standbyRole.as(Role.ACTIVE))
                || (shard.role() != Role.STANDBY && shard.generation() < standbyRole.generation());
    }

    private static void requireUndisturbed(boolean asExpected) throws BackupException {
        if (!asExpected) {
            throw refusal(
                    "another command has changed the roles meanwhile",
                    clusterctl("standby status"));
        }
    }

    private static NodeReport decider(SwitchoverView view) {
        return view.standby().owners().getFirst();
    }

    // ---- Actions ----

    private SwitchoverAction enter(State next, SwitchoverView view, long nowMs) {
        state = next;
        List<NodeReport> standby = view.standby().owners();
        List<NodeReport> old = view.old().owners();
        return switch (next) {
            case CONNECT -> first();
            case APPROVE -> new SwitchoverAction.Approve();
            case CHECK -> new SwitchoverAction.Read(BOTH, 0);
            case COPY_USERS -> new SwitchoverAction.CopyUsers();
            case PROBE ->
                    new SwitchoverAction.Change(
                            old.stream()
                                    .map(shard -> change(Side.OTHER, shard, shard.pairing()))
                                    .toList(),
                            Wait.REPLICAS);
            case FENCE_FIRST ->
                    changeAll(Side.OWN, List.of(decider(view)), standbyRole, Wait.REPLICAS);
            case FENCE_ALL -> changeAll(Side.OWN, standby, standbyRole, Wait.DISK);
            case CLAIM -> new SwitchoverAction.Claim(run, secondCopy(List.of(decider(view))));
            case DEMOTE -> {
                demoted = standbyRole.as(Role.DEMOTED);
                demotionMs = nowMs;
                yield changeAll(Side.OTHER, old, demoted, Wait.DEFERRED);
            }
            case CATCH_UP -> new SwitchoverAction.Read(List.of(Side.OWN), POLL_MS);
            case REPLICATE -> changeAll(Side.OWN, standby, standbyRole, secondCopy(standby));
            case AWAIT_DEMOTION -> new SwitchoverAction.Await(Side.OTHER);
            case PROMOTE_FIRST ->
                    changeAll(Side.OWN, List.of(decider(view)), promoted, Wait.REPLICAS);
            case PROMOTE_ALL -> changeAll(Side.OWN, standby, promoted, Wait.DEFERRED);
            case AWAIT_PROMOTION -> new SwitchoverAction.Await(Side.OWN);
            case READ_OLD -> new SwitchoverAction.Read(List.of(Side.OTHER), 0);
            case REVERSE ->
                    new SwitchoverAction.Change(
                            old.stream()
                                    .map(shard ->
                                            PairRules.toStandby(
                                                    Side.OTHER, shard, promoted.as(Role.STANDBY)))
                                    .toList(),
                            Wait.DISK);
            case FIND_OLD -> new SwitchoverAction.Connect(List.of(Side.OTHER));
            case RESUME -> changeAll(Side.OTHER, old, standbyRole.as(Role.ACTIVE), Wait.DISK);
            case SWITCHED -> new SwitchoverAction.Finish(Side.OWN, true, pauseMs);
            case UNDONE ->
                    failure == null
                            ? new SwitchoverAction.Finish(Side.OTHER, true, -1)
                            : new SwitchoverAction.Fail(failure);
            case NOTHING_TO_DO -> new SwitchoverAction.Finish(Side.OWN, false, -1);
        };
    }

    /// The disk can add a second to the pause, so it is waited for only if a shard has no replica.
    private static Wait secondCopy(List<NodeReport> shards) {
        return shards.stream().anyMatch(shard -> shard.feed().shape().replicas() == 0)
                ? Wait.DISK
                : Wait.REPLICAS;
    }

    private static SwitchoverAction changeAll(
            Side side, List<NodeReport> shards, Pairing role, Wait until) {
        return new SwitchoverAction.Change(
                shards.stream().map(shard -> change(side, shard, role)).toList(), until);
    }

    private static RoleChange change(Side side, NodeReport shard, Pairing role) {
        return new RoleChange(side, shard, role, StandbyPosition.NONE);
    }
}
