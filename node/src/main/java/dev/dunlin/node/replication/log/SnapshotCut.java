// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.log;

/// The point in the log at which a snapshot was taken: it contains everything up to `offset`, and nothing after it.
///
/// @param id history the offset belongs to
/// @param offset bytes of the stream before the cut
/// @param streamDb database selected in the stream at the cut (`repl-stream-db`); our own replicas must know it, because a
///     replica cannot add a SELECT to its primary's stream. Never negative: 0 when the stream begins with SELECT anyway.
public record SnapshotCut(ReplicationId id, long offset, int streamDb) {}
