// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.node.replication.log.ReplicationHistory;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.sync.PsyncRequest;

/// A primary's answer to [PsyncRequest]: continue from the requested offset, or send the whole data set.
public sealed interface PsyncDecision {
    /// The backlog has everything that the replica is missing.
    record Partial(long nextByte) implements PsyncDecision {}

    /// The replica needs the whole data set.
    record Full(Reason reason) implements PsyncDecision {}

    /// Why a partial sync is not possible. For the log line.
    enum Reason {
        /// `?`, or a text that is not a replication id.
        NO_HISTORY,
        /// Neither our id nor our previous one.
        UNKNOWN_HISTORY,
        /// Our previous id, but the replica has bytes of that history that we never had.
        AFTER_FORK,
        /// There is no backlog, because no replica has been attached, or not for a long time.
        NO_BACKLOG,
        /// The backlog has dropped some of the bytes that the replica needs.
        BEFORE_BACKLOG,
        /// The replica is ahead of us: it asks for bytes that do not exist yet.
        AFTER_BACKLOG,
        /// The replica is Valkey, and lacks a JSON write that may leave other data there.
        JSON_FOR_VALKEY
    }

    /// Decides from plain values. The ids are compared first, because an offset of another history may be in the
    /// backlog's range by accident.
    ///
    /// @param backlogActive whether a backlog exists
    /// @param firstByte `repl_backlog_first_byte_offset`
    /// @param historyBytes `repl_backlog_histlen`
    static PsyncDecision decide(
            PsyncRequest request,
            ReplicationHistory history,
            boolean backlogActive,
            long firstByte,
            long historyBytes) {
        if (request.id().isEmpty()) {
            return new Full(Reason.NO_HISTORY);
        }
        ReplicationId id = request.id().get();
        if (!history.covers(id, request.nextByte())) {
            return new Full(
                    id.equals(history.previous()) ? Reason.AFTER_FORK : Reason.UNKNOWN_HISTORY);
        }
        if (!backlogActive) {
            return new Full(Reason.NO_BACKLOG);
        }
        if (request.nextByte() < firstByte) {
            return new Full(Reason.BEFORE_BACKLOG);
        }
        // The byte after the last is valid: an empty partial sync.
        if (request.nextByte() > firstByte + historyBytes) {
            return new Full(Reason.AFTER_BACKLOG);
        }
        return new Partial(request.nextByte());
    }

    /// Same as [#decide(PsyncRequest, ReplicationHistory, boolean, long, long)], but takes the values from `log`.
    ///
    /// @param firstOffset the oldest offset that this reader may get
    static PsyncDecision decide(
            PsyncRequest request,
            ReplicationHistory history,
            ReplicationLog log,
            long firstOffset) {
        return decide(
                request, history, log.backlogActive(), firstOffset + 1, log.offset() - firstOffset);
    }
}
