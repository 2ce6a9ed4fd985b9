// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.text.Phrase;
import org.jspecify.annotations.Nullable;

/// Decides what a primary does next to migrate slots to another primary (CLUSTER MIGRATESLOTS).
///
/// ```
/// CONNECTING -> AUTHENTICATING -> ESTABLISHING -> COPYING -> CATCHING_UP -> PREPARING -> HOLDING -> TAKING -> SUCCESS
/// PREPARING -> CATCHING_UP, if the target is not ready or a long value has to be sent again
/// every state before TAKING -> CANCELLED          every state but the last ones -> FAILED
/// ```
///
/// While it copies the keys, this node serves them as usual. What has changed meanwhile is sent
/// again, in rounds that get shorter. In HOLDING and TAKING no client may use the slots, so that
/// nothing changes any more: the rest is sent, and the target takes the slots.
///
/// **The two nodes never serve a slot at the same time.** The target takes the slots at most
/// [#CLAIM_MS] after it has confirmed that it is prepared, and this node begins to hold after that.
/// So when no answer comes, it knows when the target cannot claim any more. If a majority of the
/// primaries confirms its lease after that time, none of them has heard of a claim, and without
/// them the target may not serve. This node then claims the slots under a newer epoch, and
/// continues to serve them.
///
/// Pure: times are milliseconds of a clock that never goes back.
final class MigrationSourceRules {
    /// How long after its agreement the target may take the slots.
    static final long CLAIM_MS = 3000;

    /// The answer to `PREPARE POLL` while the replicas of the target are catching up.
    static final long NOT_YET = -1;

    /// How long a Redis target is given to take the slots, as by a Redis source. It promises no limit (ADR 21).
    static final long REDIS_CLAIM_MS = 10_000;

    /// How long the rest of the keys may take while clients wait. It leaves the target time for its replicas.
    static final long REST_MS_MAX = 1500;

    /// How long the writers of long values may wait for the handover after the last of those values was sent.
    private static final long FROZEN_MS_MAX = 10_000;

    /// How long a claim may take to become known.
    private static final long NEWS_MS = 500;

    /// Clients wait while this many changed keys are sent.
    private static final int REST_KEYS = 100;

    /// How many rounds may fail to get shorter before clients are made to wait anyway.
    private static final int LONG_ROUNDS_MAX = 3;

    /// How often the handover is postponed for long values. Clients may create new ones all the time.
    static final int POSTPONEMENTS_MAX = 10;

    /// The pause before the target is asked again whether it has deleted old copies.
    private static final long ASK_AGAIN_MS = 20;

    enum State {
        CONNECTING("connecting"),
        AUTHENTICATING("reading-auth-response"),
        ESTABLISHING("reading-establish-response"),
        COPYING("snapshotting"),
        CATCHING_UP("replicating"),
        PREPARING("waiting-to-pause"),
        HOLDING("failover-paused"),
        TAKING("failover-granted"),
        SUCCESS("success"),
        CANCELLED("cancelled"),
        FAILED("failed");

        /// As Valkey calls it.
        private final String word;

        State(String word) {
            this.word = word;
        }

        String word() {
            return word;
        }

        boolean isLast() {
            return compareTo(SUCCESS) >= 0;
        }
    }

    /// What to do next. Everything but [Wait] is a request, and the next one comes after its answer.
    enum Step {
        WAIT,
        AUTHENTICATE,
        /// Ask the target to expect the slots, and how many old copies it still has to delete.
        ESTABLISH,
        /// Send the next keys of the slots.
        COPY,
        /// Send keys that have changed.
        RESEND,
        /// Send the long values that have changed, and let their writers wait; see [SlotCopy].
        RESEND_LONG,
        /// Ask the target to be ready; it answers with the newest epoch under which it may claim the slots.
        PREPARE,
        TAKE
    }

    private final boolean authenticates;
    private final long silenceMsMax;
    private final long claimMs;
    private State state = State.CONNECTING;
    private String message = "";
    private boolean asked;
    private long askedMs;
    private long askAgainMs;
    private int roundLeft;
    private int roundKeys = Integer.MAX_VALUE;
    private int longRounds;
    private int postponements;
    private boolean longKeyChanged;
    private boolean frozen;
    private long frozenSinceMs;
    private long heldSinceMs;
    private long epochMax;

    /// Whether the target may have claimed the slots without this node having heard of it.
    private boolean inDoubt;

    /// @param authenticates whether the target requires a password
    /// @param silenceMsMax how long the target may take for an answer
    /// @param claimMs [#CLAIM_MS] or [#REDIS_CLAIM_MS]
    MigrationSourceRules(boolean authenticates, long silenceMsMax, long claimMs) {
        this.claimMs = claimMs;
        this.authenticates = authenticates;
        this.silenceMsMax = silenceMsMax;
        asked = true;
    }

    State state() {
        return state;
    }

    /// {@return why it has failed, or an empty text}
    String message() {
        return message;
    }

    /// {@return whether no client may use the slots now}
    boolean holds() {
        return state == State.HOLDING || state == State.TAKING;
    }

    /// {@return how long clients have waited for the slots}
    long heldMs(long steadyMs) {
        return heldSinceMs == 0 ? 0 : steadyMs - heldSinceMs;
    }

    /// {@return whether changes have to be tracked, because the target has copies or will get them}
    boolean copies() {
        return state.compareTo(State.COPYING) >= 0 && !state.isLast();
    }

    /// {@return the newest epoch that an unknown claim of the target can have, or 0 when there cannot be one} After a failure, this
    /// node must claim the slots under a newer one before it serves them again.
    long epochInDoubt() {
        return inDoubt ? epochMax : 0;
    }

    /// {@return what to do now}
    ///
    /// @param changedKeys how many keys have changed since they were sent
    Step next(int changedKeys, long steadyMs) {
        if (asked || steadyMs < askAgainMs) {
            return Step.WAIT;
        }
        Step step =
                switch (state) {
                    case AUTHENTICATING -> Step.AUTHENTICATE;
                    case ESTABLISHING -> Step.ESTABLISH;
                    case COPYING -> Step.COPY;
                    case CATCHING_UP -> catchUp(changedKeys, steadyMs);
                    case HOLDING -> changedKeys > 0 ? Step.RESEND : take();
                    case CONNECTING, PREPARING, TAKING, SUCCESS, CANCELLED, FAILED -> Step.WAIT;
                };
        if (step != Step.WAIT) {
            asked = true;
            askedMs = steadyMs;
        }
        return step;
    }

    private Step catchUp(int changedKeys, long steadyMs) {
        if (roundLeft > 0 && changedKeys > 0) {
            return Step.RESEND;
        }
        if (changedKeys >= roundKeys) {
            longRounds++;
        }
        roundKeys = changedKeys;
        roundLeft = changedKeys;
        if (changedKeys > REST_KEYS && longRounds < LONG_ROUNDS_MAX) {
            return Step.RESEND;
        }
        if (longKeyChanged && !frozen) {
            frozen = true;
            frozenSinceMs = steadyMs;
            roundKeys = Integer.MAX_VALUE;
            longRounds = 0;
            return Step.RESEND_LONG;
        }
        state = State.PREPARING;
        return Step.PREPARE;
    }

    /// A long value has to be sent again, which may take longer than [#REST_MS_MAX]. So it is sent before clients are held. Called instead of
    /// asking the target to prepare, or instead of [#answered] when it has agreed. The target is asked again later.
    ///
    /// @return false if the handover must begin nevertheless
    boolean postponeHandover(int changedKeys) {
        Invariant.check(state == State.PREPARING, "postponed before clients wait", state);
        if (postponements == POSTPONEMENTS_MAX) {
            return false;
        }
        postponements++;
        asked = false;
        beginRounds(changedKeys);
        return true;
    }

    private void beginRounds(int firstKeys) {
        state = State.CATCHING_UP;
        roundLeft = firstKeys;
        roundKeys = Integer.MAX_VALUE;
        longRounds = 0;
    }

    private Step take() {
        state = State.TAKING;
        inDoubt = true;
        return Step.TAKE;
    }

    /// Its turn has come, and it connects.
    void connecting(long steadyMs) {
        askedMs = steadyMs;
    }

    void connected() {
        Invariant.check(state == State.CONNECTING, "connected once", state);
        asked = false;
        state = authenticates ? State.AUTHENTICATING : State.ESTABLISHING;
    }

    /// The last keys of the slots are on their way.
    void copied() {
        Invariant.check(state == State.COPYING, "copied once", state);
        state = State.CATCHING_UP;
    }

    /// {@return whether a long value that changes can still wait for [Step#RESEND_LONG]}
    boolean putsOffLongKeys() {
        return !frozen && state.compareTo(State.PREPARING) < 0;
    }

    void longKeyChanged() {
        longKeyChanged = true;
    }

    /// A part of a long request has been sent, so the target is not silent.
    void progressed(long steadyMs) {
        frozenSinceMs = steadyMs;
        askedMs = steadyMs;
    }

    /// So many changed keys are on their way.
    void resent(int keys) {
        roundLeft -= keys;
    }

    /// The target has done what was asked.
    ///
    /// @param number what it has answered, if that was a number
    void answered(long number, long steadyMs) {
        asked = false;
        switch (state) {
            case AUTHENTICATING -> state = State.ESTABLISHING;
            case ESTABLISHING -> {
                if (number == 0) {
                    state = State.COPYING;
                } else {
                    askAgainMs = steadyMs + ASK_AGAIN_MS;
                }
            }
            case PREPARING -> {
                if (number == NOT_YET) {
                    // One more round follows, so that the changes do not pile up.
                    beginRounds(Math.max(REST_KEYS, roundKeys));
                    postponements = 0;
                    return;
                }
                epochMax = number;
                heldSinceMs = steadyMs;
                state = State.HOLDING;
            }
            case CONNECTING, COPYING, CATCHING_UP, HOLDING, TAKING, SUCCESS, CANCELLED, FAILED -> {}
        }
    }

    /// The target has refused, and so it has not taken the slots.
    void refused(String error) {
        inDoubt = false;
        switch (state) {
            case AUTHENTICATING -> fail("Failed to AUTH to target node: " + error);
            case ESTABLISHING ->
                    fail("Received error during handshake to target: " + error + advice(error));
            default -> fail("Target node replied with error: " + error);
        }
    }

    /// Redis does not know the request, and Valkey has another one of the same name.
    private static String advice(String error) {
        boolean ofAnotherKind =
                error.startsWith("-ERR")
                        && (error.contains("SYNCSLOTS") || error.contains("syntax error"));
        return ofAnotherKind
                ? " (whole slots move only to a Dunlin node; use clusterctl or redis-cli --cluster reshard)"
                : "";
    }

    void notConnected(String reason) {
        fail("Unable to connect to target node: " + reason);
    }

    /// The connection is gone. If the target was asked to take the slots, it may have done so.
    void disconnected() {
        disconnected("");
    }

    /// @param key the end of the message, if a key may be the cause
    void disconnected(String key) {
        if (state != State.TAKING) {
            fail(
                    "Connection lost to target. Check CLUSTER GETSLOTMIGRATIONS on the target node for"
                            + " more information."
                            + key);
        }
    }

    /// Checks for changes that do not come from the target. Called periodically, and when the
    /// cluster has changed.
    ///
    /// @param confirmedSinceMs a majority of the primaries has confirmed this node's lease since then
    void checkProgress(SlotOwner owner, long confirmedSinceMs, long steadyMs) {
        if (state.isLast()) {
            return;
        }
        if (owner != SlotOwner.MYSELF) {
            inDoubt = false;
            if (owner == SlotOwner.PARTNER && state == State.TAKING) {
                end(State.SUCCESS, "");
            } else {
                fail("Slots are no longer owned by myself");
            }
        } else if (state == State.TAKING) {
            long decidedMs = heldSinceMs + claimMs + NEWS_MS;
            if (steadyMs > decidedMs && confirmedSinceMs > decidedMs) {
                fail("Target node did not take the slots in time");
            }
        } else if (state == State.HOLDING && steadyMs - heldSinceMs > REST_MS_MAX) {
            fail(Phrase.TIMED_OUT_BEFORE_END + " streaming completed");
        } else if (frozen && steadyMs - frozenSinceMs > FROZEN_MS_MAX) {
            fail(Phrase.TIMED_OUT_AT_LONG_VALUES + " sending long values that keep changing");
        } else if (asked && steadyMs - askedMs > silenceMsMax) {
            fail("Timed out after too long with no interaction");
        }
    }

    /// Cancels the migration at an operator's request.
    ///
    /// @return false when it is too late, because the target may have the slots already
    boolean cancel() {
        if (state == State.TAKING || state.isLast()) {
            return false;
        }
        end(State.CANCELLED, "");
        return true;
    }

    /// Ends the migration because of a local failure. If the target may have the slots already,
    /// they are not given back.
    void fail(@Nullable String reason) {
        if (!state.isLast()) {
            end(State.FAILED, reason == null ? "" : reason);
        }
    }

    private void end(State last, String text) {
        state = last;
        message = text;
    }
}
