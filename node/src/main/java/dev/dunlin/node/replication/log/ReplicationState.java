// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.log;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.LogPosition;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The log, together with the history that its offsets belong to. Both sides of replication share it.
///
/// Thread: the node's loop.
public final class ReplicationState {
    private static final int ANCESTORS_MAX = 8;

    private final ReplicationLog log;
    private final RandomGenerator random;
    private final ReplicationStats stats = new ReplicationStats();
    private ReplicationHistory history;
    private HistoryStamp stamp = HistoryStamp.UNKNOWN;
    private byte[] loadedLogEnd = {};

    /// Where the history ended when the backlog was last dropped. The data still contains its writes.
    private @Nullable SnapshotCut dropped;

    /// Where the histories have ended that the present one continues, the newest first. A restart forgets them.
    private final ArrayDeque<LogPosition> ancestors = new ArrayDeque<>();

    private long markedMs;

    public ReplicationState(ReplicationLog log, RandomGenerator random) {
        this.log = log;
        this.random = random;
        this.history = ReplicationHistory.startingWith(ReplicationId.random(random));
    }

    public ReplicationLog log() {
        return log;
    }

    public ReplicationStats stats() {
        return stats;
    }

    public RandomGenerator random() {
        return random;
    }

    public ReplicationHistory history() {
        return history;
    }

    /// The primary has marked this Unix time in its log.
    public void timeMarked(long unixMs) {
        markedMs = Math.max(markedMs, unixMs);
    }

    /// {@return the latest time that the primary has marked since the last call, or 0}
    public long takeMarkedMs() {
        long latest = markedMs;
        markedMs = 0;
        return latest;
    }

    private void enter(ReplicationHistory next) {
        if (next.forkOffset() < 0) {
            ancestors.clear();
        } else if (!next.equals(history) && !next.previous().equals(ReplicationId.DIVERGED)) {
            if (ancestors.size() == ANCESTORS_MAX) {
                ancestors.removeLast();
            }
            ancestors.addFirst(new LogPosition(next.previous().hex(), next.forkOffset() - 1));
        }
        history = next;
    }

    public List<LogPosition> histories() {
        return Stream.concat(
                        Stream.of(new LogPosition(history.id().hex(), log.offset())),
                        ancestors.stream())
                .toList();
    }

    public void forgetAncestors() {
        ancestors.clear();
    }

    /// The histories that this node begins from now on have this stamp.
    public void stamp(HistoryStamp next) {
        stamp = next;
    }

    private ReplicationId newId() {
        return new ReplicationId(stamp.newReplicationId(random));
    }

    /// Restores the history and the offset that were saved with a data set.
    public void restore(ReplicationHistory restored, long offset, int streamDb) {
        enter(restored);
        log.startAt(offset, streamDb);
        log.enableBacklog();
        log.prepend(loadedLogEnd);
        loadedLogEnd = new byte[0];
    }

    public void loadedLogEnd(byte[] bytes) {
        loadedLogEnd = bytes;
    }

    /// The first replica attaches: from here on bytes are counted, under a new replication id.
    public void ensureBacklog() {
        if (!log.backlogActive()) {
            enter(history.backlogCreated(newId()));
            log.enableBacklog();
        }
    }

    public void dropBacklog() {
        dropped = new SnapshotCut(history.id(), log.offset(), 0);
        enter(history.backlogDropped(newId()));
        log.dropBacklog();
    }

    public void promoted() {
        enter(history.promoted(newId(), log.offset()));
        log.lead();
    }

    /// The node becomes a primary with a new history, because its data matches no offset of a known one.
    public void startAnew() {
        enter(ReplicationHistory.startingWith(newId()));
        log.lead();
    }

    /// A write of the primary could not be applied. What was applied before it is still published under the old id.
    public void diverged() {
        log.publish();
        enter(ReplicationHistory.startingWith(ReplicationId.DIVERGED));
    }

    /// {@return up to which offset the data contains the history `id`; empty if it is not known to contain any of it}
    public OptionalLong sharedOffset(ReplicationId id) {
        if (id.equals(history.id())) {
            return OptionalLong.of(log.offset());
        }
        if (id.equals(history.previous()) && history.forkOffset() > 0) {
            return OptionalLong.of(history.forkOffset() - 1);
        }
        SnapshotCut end = dropped;
        return end != null && id.equals(end.id())
                ? OptionalLong.of(end.offset())
                : OptionalLong.empty();
    }

    /// The primary's data set was loaded: our data is that of the history `id` at `offset`.
    public void fullSynced(ReplicationId id, long offset, int streamDb) {
        dropped = null;
        enter(history.fullSynced(id));
        log.resetTo(offset, streamDb);
        log.enableBacklog();
    }

    /// {@return whether the replication id has changed, so that our own replicas must reconnect}
    public boolean continued(ReplicationId id) {
        ReplicationHistory before = history;
        enter(history.continued(id, log.offset()));
        log.enableBacklog();
        return !before.equals(history);
    }
}
