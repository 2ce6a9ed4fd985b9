// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.memory.MemoryAccount;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.persistence.snapshot.OldValuesFile;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.node.persistence.snapshot.Spill;
import dev.dunlin.node.replication.sync.SnapshotPace;
import dev.dunlin.store.keyspace.Keyspace;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.concurrent.Executor;
import java.util.function.LongUnaryOperator;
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
        SYNC,

        /// A copy that is set aside.
        SET_ASIDE
    }

    /// How long writes wait for a disk that takes no old values. After that the snapshot may fail, because a disk that hangs
    /// must not stop writes. It does not in Redis either.
    private static final long HOLD_MS_MAX = 5_000;

    private final NodeLoop loop;
    private final Keyspace keyspace;
    private final Settings settings;
    private final BufferShares shares;
    private final MemoryAccount memory;
    private final DiskBudget diskBudget;
    private final Executor background;
    private final LongUnaryOperator dataMs;
    private final Runnable onRoom;
    private final SnapshotPace aheadPace = new SnapshotPace(System.nanoTime());
    private SnapshotMemoryRules rules;
    private @Nullable Spill spill;
    private boolean writingAhead;
    private @Nullable KeyspaceSnapshot open;
    private @Nullable Use use;
    private final LinkedHashSet<Use> reserved = new LinkedHashSet<>();
    private boolean sweeping;
    private boolean forbidden;

    /// When writes last did not wait, or the disk last ended a transfer.
    private long progressMs;

    private long transfersSeen;

    /// @param dataMs gives [SnapshotForm#dataMs] for the present Unix time
    /// @param onRoom called when [#holdsWrites] may have ended
    public Snapshots(
            NodeLoop loop,
            Keyspace keyspace,
            Settings settings,
            BufferShares shares,
            MemoryAccount memory,
            DiskBudget diskBudget,
            Executor background,
            LongUnaryOperator dataMs,
            Runnable onRoom) {
        this.loop = loop;
        this.keyspace = keyspace;
        this.settings = settings;
        this.shares = shares;
        this.diskBudget = diskBudget;
        this.background = background;
        this.dataMs = dataMs;
        this.onRoom = onRoom;
        this.rules = currentRules();
        this.memory = memory;
        memory.count(() -> spill == null ? 0 : spill.memoryBytes());
    }

    private SnapshotMemoryRules currentRules() {
        return new SnapshotMemoryRules(settings.get(Directives.MAX_MEMORY), shares.snapshotBytes());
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

    /// {@return the time that a file stores with the present data}
    long dataMs() {
        return dataMs.applyAsLong(loop.unixMs());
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
        Path directory = Path.of(settings.get(Directives.DIR));
        var file = new OldValuesFile(directory, diskBudget, background, loop::submit);
        rules = currentRules();
        var oldValues = new Spill(rules.heldBytesMax(), file, this::spilled);
        KeyspaceSnapshot opened =
                KeyspaceSnapshot.begin(
                        keyspace,
                        form.withDataMs(dataMs()),
                        loop.unixMs(),
                        this::released,
                        oldValues);
        opened.afterOldValue(() -> limit(opened, oldValues));
        open = opened;
        spill = oldValues;
        use = forUse;
        progressMs = loop.steadyMs();
        return opened;
    }

    private void released() {
        open = null;
        spill = null;
    }

    private void spilled() {
        onRoom.run();
        writeAhead();
    }

    /// {@return whether writes must wait, because they create old values faster than the local disk takes them} The receiver of a
    /// snapshot has no part in this.
    public boolean holdsWrites() {
        Spill oldValues = spill;
        return oldValues != null
                && oldValues.isBehind()
                && rules.waitsForDisk(keyspace.usedBytes(), oldValues.memoryBytes());
    }

    /// Watches the current snapshot, and cleans up after an abandoned one. Called at each tick.
    public void tick() {
        if (open != null && spill != null) {
            watch(open, spill);
        }
        sweep();
    }

    private void watch(KeyspaceSnapshot snapshot, Spill oldValues) {
        rules = currentRules();
        if (!holdsWrites() || oldValues.transfers() != transfersSeen) {
            transfersSeen = oldValues.transfers();
            progressMs = loop.steadyMs();
        } else if (loop.steadyMs() - progressMs > HOLD_MS_MAX) {
            oldValues.stall();
        }
        limit(snapshot, oldValues);
        writeAhead();
    }

    /// Called for each old value too, because one transaction can change all data before the next tick.
    private void limit(KeyspaceSnapshot snapshot, Spill oldValues) {
        long keptBytes = keyspace.keptBytes();
        long heldBytes = oldValues.memoryBytes();
        if (keptBytes + heldBytes > rules.excessBytesMax() && memory.isExhausted()) {
            snapshot.failForKept("old values have used up the free memory; raise the memory limit");
        } else if (!memory.borrows() && rules.fails(keyspace.usedBytes(), keptBytes, heldBytes)) {
            snapshot.failForKept(
                    "old values exceed maxmemory by more than "
                            + rules.excessBytesMax()
                            + " bytes; raise maxmemory");
        }
    }

    /// Moves kept data to disk, a slice per turn. A save or rewrite already does that as fast as it can.
    private void writeAhead() {
        if (!writingAhead
                && use == Use.SYNC
                && rules.writesAhead(keyspace.usedBytes(), keyspace.keptBytes())) {
            writingAhead = true;
            loop.submitNextTurn(this::writeSliceAhead);
        }
    }

    private void writeSliceAhead() {
        writingAhead = false;
        KeyspaceSnapshot snapshot = open;
        if (snapshot == null) {
            return;
        }
        boolean more = true;
        if (aheadPace.begin(System.nanoTime()) > 0) {
            more = snapshot.writeAhead();
            aheadPace.end(System.nanoTime());
        }
        if (more) {
            writeAhead();
        }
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
