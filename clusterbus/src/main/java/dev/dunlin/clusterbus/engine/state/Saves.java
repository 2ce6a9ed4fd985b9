// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.Invariant;

/// Numbers the saves of nodes.conf, and knows which outputs wait for which of them (ADR 126).
///
/// One save runs at a time. All changes that are made meanwhile go into the next one.
public final class Saves {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long SOON_MS = 1000;

    private long begun;
    private long ended;
    private long beganMs;
    private boolean wanted;
    private boolean synced;
    private boolean tested;

    /// When a change that can wait has to be saved.
    private long dueMs = NEVER;

    // The last save of each kind.
    private long lastSync;
    private long lastBinding;
    private long lastPromise;
    private long lastOwnRecord;

    /// Asks for a save without a sync. Nothing waits for it.
    void write() {
        wanted = true;
    }

    void writeSoon(long nowMs) {
        dueMs = Math.min(dueMs, nowMs + SOON_MS);
    }

    /// Asks for a sync. Nothing waits for it.
    ///
    /// @return its number
    public long sync() {
        wanted = true;
        synced = true;
        lastSync = begun + 1;
        return lastSync;
    }

    /// Asks for a test of the disk, which is numbered like a save. A full disk passes it, while a save might end the node.
    ///
    /// @return its number
    public long test() {
        tested = true;
        return begun + 1;
    }

    /// Asks for a sync for which votes, requests for votes and messages about records wait.
    ///
    /// @return its number
    public long syncPromise() {
        lastPromise = sync();
        return lastPromise;
    }

    /// The same for a record of our own shard. The `InSyncView` waits too.
    public void syncOwnRecord() {
        lastOwnRecord = syncPromise();
    }

    /// Asks for a save for which all messages, views and orders wait.
    void bind() {
        wanted = true;
        lastBinding = begun + 1;
    }

    /// {@return whether a save must begin now}
    public boolean isDue(long nowMs) {
        return begun == ended && (wanted || nowMs >= dueMs);
    }

    /// Call this if no save is due. {@return whether a test begins now}
    public boolean beginsTest(long nowMs) {
        if (!tested || begun != ended) {
            return false;
        }
        begun++;
        beganMs = nowMs;
        tested = false;
        return true;
    }

    /// {@return whether there is a change that no running save has}
    public boolean hasUnsaved() {
        return wanted || dueMs != NEVER;
    }

    /// A save of the present state begins.
    ///
    /// @return whether it must be synced
    public boolean begin(long nowMs) {
        boolean withSync = synced || tested;
        tested = false;
        begun++;
        beganMs = nowMs;
        wanted = false;
        synced = false;
        dueMs = NEVER;
        return withSync;
    }

    public void end() {
        Invariant.check(ended < begun, "only a save that has begun ends");
        ended++;
    }

    public boolean hasEnded(long number) {
        return number <= ended;
    }

    /// {@return for how long the present save has been running, or 0}
    public long runningMs(long nowMs) {
        return begun == ended ? 0 : nowMs - beganMs;
    }

    /// {@return the number of the save that has all changes so far}
    long latest() {
        return wanted ? begun + 1 : begun;
    }

    long lastBinding() {
        return lastBinding;
    }

    long lastPromise() {
        return lastPromise;
    }

    public boolean awaitsBinding() {
        return !hasEnded(lastBinding);
    }

    public boolean awaitsSync() {
        return !hasEnded(lastSync);
    }

    public boolean awaitsOwnRecord() {
        return !hasEnded(lastOwnRecord);
    }
}
