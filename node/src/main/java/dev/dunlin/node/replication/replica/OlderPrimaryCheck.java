// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

import dev.dunlin.node.replication.log.ReplicationId;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Decides whether a full sync would take writes away from a standalone replica, because its primary has restarted from an older
/// file, or empty.
///
/// Offsets of different histories say nothing about each other: a restarted primary soon passes the replica's offset with new
/// writes. So the primary must show that its data contains the replica's own history, up to the last write. PINGs after that write
/// do not count.
///
/// Thread: none of its own.
final class OlderPrimaryCheck {
    /// The history of the replica's data. Null when any data set is welcome: before the first sync, and after REPLICAOF.
    private @Nullable ReplicationId history;

    private long lastWriteOffset;
    private boolean detected;

    /// The replica's data is that of `id` at `offset`, which may be the offset of a write.
    void loaded(ReplicationId id, long offset) {
        history = id;
        lastWriteOffset = offset;
        detected = false;
    }

    /// The primary has accepted a partial sync at `offset`, and calls the history `id`.
    void continued(ReplicationId id, long offset) {
        loaded(id, history == null ? offset : lastWriteOffset);
    }

    /// The replica has applied a write that ends at `offset`.
    void written(long offset) {
        lastWriteOffset = offset;
    }

    /// The next full sync is accepted, whatever it contains.
    void acceptAny() {
        history = null;
        detected = false;
    }

    /// Judges the primary's offer of a full sync, and remembers the result.
    ///
    /// @param id the primary's history, if it has named one
    /// @param offset the offset of its data set
    /// @param sharedOffset up to where its data contains the history that the replica asked for, if it says so
    /// @return whether the data set may lack writes that the replica has
    boolean lacksWrites(@Nullable ReplicationId id, long offset, OptionalLong sharedOffset) {
        ReplicationId own = history;
        detected =
                own != null
                        && (own.equals(id) ? offset : sharedOffset.orElse(-1)) < lastWriteOffset;
        return detected;
    }

    /// {@return whether the last offer lacked writes, and no sync has succeeded since}
    boolean isDetected() {
        return detected;
    }

    long lastWriteOffset() {
        return lastWriteOffset;
    }
}
