// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// A data set as RDB bytes, created in slices on the node's loop: the reading end of the cooperative snapshot.
///
/// Opening one fixes the cut, in the same turn of the loop in which the log's offset is read. From then on the keyspace
/// passes each entry to the snapshot before it is changed for the first time, so the bytes describe the data at the
/// cut, with each key once.
///
/// Thread: the node's loop. One call of [#next] does at most a slice of work; it never waits.
public interface SnapshotSource extends AutoCloseable {
    /// {@return the exact size, or [SnapshotSink#UNKNOWN_BYTES] while it is not known} A source with a known size can serve
    /// replicas that do not understand an end mark.
    long totalBytes();

    /// {@return the next bytes, about `maxBytes` of them, which the caller must release; null when there are none right now}
    @Nullable ByteBuf next(int maxBytes);

    /// {@return whether all bytes were returned}
    boolean ended();

    /// {@return why the snapshot cannot be completed, or null} Such a source returns no more bytes.
    @Nullable String failure();

    /// Sets what is called, on the loop, when [#next] may have bytes again after it had none.
    void onMore(Runnable callback);

    /// Releases the snapshot, and abandons it when it has not ended. Called exactly once.
    @Override
    void close();
}
