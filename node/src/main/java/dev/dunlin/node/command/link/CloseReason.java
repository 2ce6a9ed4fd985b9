// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.link;

/// Why a client's connection ends.
public enum CloseReason {
    /// The client has closed it, or it broke.
    DISCONNECTED,
    /// Its last reply has been sent, for example after QUIT or a protocol error.
    FINISHED,
    /// It did not read its last replies.
    LAST_REPLIES_UNREAD,
    IDLE_TIMEOUT,
    /// CLIENT KILL, or a change of its user.
    KILLED,
    QUERY_BUFFER_LIMIT,
    OUTPUT_BUFFER_LIMIT,
    /// It was chosen because clients take too much memory.
    EVICTED,
    /// There was no memory for what it sends or is sent.
    OUT_OF_MEMORY,
    /// Clients that have not authenticated take too much memory.
    UNAUTHENTICATED,
    /// Its replies may never be sent, because the writes before them may be lost.
    UNCONFIRMED_WRITES,
    /// It asked for a stream while earlier replies were waiting.
    STREAM_BEHIND_REPLIES,
    /// The node no longer has the role for which the client has come.
    ROLE_CHANGED,
    /// It belongs to a slot migration that has ended.
    MIGRATION_ENDED,
    SHUTDOWN,
    INTERNAL_ERROR
}
