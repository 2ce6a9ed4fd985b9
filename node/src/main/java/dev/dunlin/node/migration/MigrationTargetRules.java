// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

/// Decides what the target of a slot migration may do (CLUSTER MIGRATESLOTS). The source drives the
/// migration; see [MigrationSourceRules].
///
/// ```
/// CLEANING -> RECEIVING -> PREPARED -> SUCCESS        each of the first three -> FAILED
/// ```
///
/// Pure: times are milliseconds of a clock that never goes back.
final class MigrationTargetRules {
    enum State {
        /// Copies that an earlier migration has left are being deleted.
        CLEANING("waiting-for-ack"),
        RECEIVING("receiving-snapshot"),
        PREPARED("waiting-for-paused"),
        SUCCESS("success"),
        FAILED("failed");

        /// As Valkey calls it.
        private final String word;

        State(String word) {
            this.word = word;
        }

        String word() {
            return word;
        }
    }

    /// How long replicas may make no progress before the handover, and how long they may take in all.
    private static final long REPLICAS_STALLED_MS_MAX = 10_000;

    private static final long REPLICAS_MS_MAX = 3_600_000;

    private final long silenceMsMax;
    private boolean waitsForReplicas;
    private long waitingSinceMs;
    private long replicasAdvancedMs;
    private long replicasOffset;
    private State state = State.CLEANING;
    private String message = "";
    private long heardMs;
    private long preparedMs;
    private long epochMax;

    /// @param silenceMsMax how long the source may send nothing
    MigrationTargetRules(long silenceMsMax, long steadyMs) {
        this.silenceMsMax = silenceMsMax;
        this.heardMs = steadyMs;
    }

    State state() {
        return state;
    }

    /// {@return why it has failed, or an empty text}
    String message() {
        return message;
    }

    boolean isOver() {
        return state == State.SUCCESS || state == State.FAILED;
    }

    /// {@return whether the keys in its slots are to be kept}
    boolean keepsCopies() {
        return state == State.RECEIVING || state == State.PREPARED;
    }

    /// The source has asked whether it may send keys.
    ///
    /// @param oldCopies how many keys of the slots are left from before
    void asked(int oldCopies) {
        if (state == State.CLEANING && oldCopies == 0) {
            state = State.RECEIVING;
        }
    }

    /// {@return whether the migration may go on waiting for replicas that lack keys}
    ///
    /// @param offset what all of them have acknowledged
    /// @param syncing whether one of them is in a full sync
    boolean mayWaitForReplicas(long offset, boolean syncing, long steadyMs) {
        if (!waitsForReplicas || syncing || offset > replicasOffset) {
            replicasAdvancedMs = steadyMs;
        }
        waitingSinceMs = waitsForReplicas ? waitingSinceMs : steadyMs;
        waitsForReplicas = true;
        replicasOffset = Math.max(replicasOffset, offset);
        return steadyMs - replicasAdvancedMs < REPLICAS_STALLED_MS_MAX
                && steadyMs - waitingSinceMs < REPLICAS_MS_MAX;
    }

    /// This node has agreed to take the slots soon; only then does the source stop serving them.
    ///
    /// @param newEpochMax the newest epoch under which it will claim them, as the source is told
    void prepared(long newEpochMax, long steadyMs) {
        if (keepsCopies()) {
            state = State.PREPARED;
            preparedMs = steadyMs;
            epochMax = newEpochMax;
        }
    }

    long epochMax() {
        return epochMax;
    }

    /// {@return whether it may take the slots now} Later the source may serve them again.
    boolean mayTake(long steadyMs) {
        return state == State.PREPARED && steadyMs - preparedMs < MigrationSourceRules.CLAIM_MS;
    }

    void taken() {
        state = State.SUCCESS;
    }

    /// Lets each slot migration check its deadlines and the owner of its slots. Called
    /// periodically.
    ///
    /// @param heardAtMs when the source last sent data
    void checkProgress(SlotOwner owner, long heardAtMs, long steadyMs) {
        heardMs = Math.max(heardMs, heardAtMs);
        if (owner == SlotOwner.MYSELF) {
            fail("Slots were unexpectedly assigned to myself during import");
        } else if (owner == SlotOwner.OTHER) {
            fail("Slots are no longer owned by source node");
        } else if (steadyMs - heardMs > silenceMsMax) {
            fail("Timed out after too long with no interaction");
        }
    }

    void fail(String reason) {
        if (!isOver()) {
            state = State.FAILED;
            message = reason;
        }
    }
}
