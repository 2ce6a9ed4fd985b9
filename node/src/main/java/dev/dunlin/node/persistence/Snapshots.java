// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/// The node's cooperative snapshots. There is only one at a time, whatever it is for.
///
/// Thread: owned by the node's loop.
public final class Snapshots {
    /// What a snapshot is made for.
    public enum Use {
        /// A dump file.
        SAVE,
        /// The base of an append-only file.
        REWRITE,
        /// Replicas.
        SYNC
    }

    /// How long writes wait for a snapshot whose file cannot keep up. After that the snapshot may fail, because a disk that hangs
    /// must not stop writes. It does not in Redis either.
    private static final long HOLD_MS_MAX = 5_000;

    private final NodeLoop loop;
    private final Keyspace keyspace;
    private final long heldBytesMax;
    private @Nullable KeyspaceSnapshot open;
    private @Nullable Use use;
    private final LinkedHashSet<Use> reserved = new LinkedHashSet<>();
    private boolean sweeping;
    private boolean forbidden;

    /// Since when the snapshot has held so much old data that writes wait, or 0.
    private long crowdedSinceMs;

    /// @param heldBytesMax how much old data a snapshot may hold in memory
    public Snapshots(NodeLoop loop, Keyspace keyspace, long heldBytesMax) {
        this.loop = loop;
        this.keyspace = keyspace;
        this.heldBytesMax = heldBytesMax;
    }

    /// {@return whether a snapshot for this use may start now} Cleaning up after an abandoned snapshot may take a moment, and a
    /// use that has reserved the next snapshot comes first.
    public boolean mayOpen(Use forUse) {
        return !forbidden && open == null && (reserved.isEmpty() || reserved.getFirst() == forUse);
    }

    /// Lets no further snapshot start, because the data set holds half of a script or command and the node is about to end.
    public void forbid() {
        forbidden = true;
    }

    /// Reserves the next snapshot. No other use gets one before it was opened for this use, or the reservation was given back.
    void reserve(Use forUse) {
        reserved.add(forUse);
    }

    void giveBack(Use forUse) {
        reserved.remove(forUse);
    }

    /// {@return what the current snapshot is for, or null when there is none}
    @Nullable Use use() {
        KeyspaceSnapshot current = open;
        return current == null || current.needsSweep() ? null : use;
    }

    /// Opens a snapshot of the data as it is at this moment. Only allowed when [#mayOpen] for this use.
    public KeyspaceSnapshot open(Use forUse, SnapshotForm form) {
        if (!mayOpen(forUse)) {
            throw Invariant.broken("a snapshot for " + use + " is open, or reserved");
        }
        reserved.remove(forUse);
        KeyspaceSnapshot opened =
                KeyspaceSnapshot.begin(
                        keyspace, form, loop.unixMs(), () -> open = null, heldBytesMax);
        open = opened;
        use = forUse;
        return opened;
    }

    /// {@return whether writes must wait, because the old data that they change has to be kept for a
    /// snapshot that cannot keep up}
    public boolean holdsWrites() {
        KeyspaceSnapshot current = open;
        return current != null && current.isCrowded() && !isHopeless();
    }

    /// {@return whether writes should not wait for the snapshot any longer} A snapshot for replicas never needs this: replicas
    /// that accept nothing are dropped, which ends the snapshot. A file may hang for any length of time.
    private boolean isHopeless() {
        return use != Use.SYNC
                && crowdedSinceMs != 0
                && loop.steadyMs() - crowdedSinceMs > HOLD_MS_MAX;
    }

    /// Watches the current snapshot, and cleans up after an abandoned one. Called at each tick.
    public void tick() {
        KeyspaceSnapshot current = open;
        if (current == null || !current.isCrowded()) {
            crowdedSinceMs = 0;
        } else if (crowdedSinceMs == 0) {
            crowdedSinceMs = loop.steadyMs();
        }
        sweep();
    }

    /// Starts to clean up after an abandoned snapshot, one slice per turn of the loop.
    void sweep() {
        KeyspaceSnapshot abandoned = open;
        if (!sweeping && abandoned != null && abandoned.needsSweep()) {
            sweeping = true;
            loop.submitNextTurn(this::sweepSlice);
        }
    }

    /// Same as [#sweep], but finishes in this call.
    void sweepNow() {
        KeyspaceSnapshot abandoned = open;
        while (abandoned != null && abandoned.needsSweep()) {
            abandoned.sweep();
        }
    }

    private void sweepSlice() {
        KeyspaceSnapshot abandoned = open;
        if (abandoned != null && abandoned.needsSweep()) {
            abandoned.sweep();
            loop.submitNextTurn(this::sweepSlice);
        } else {
            sweeping = false;
        }
    }
}
