// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.replication;

import io.netty.buffer.ByteBuf;

/// Receives the RDB bytes that a primary sends, in order.
///
/// Thread: the node's loop. No call blocks.
public interface SnapshotSink {
    /// Size of a data set that ends with a mark and does not announce its size.
    long UNKNOWN_BYTES = -1;

    /// The transfer begins.
    ///
    /// @param totalBytes its size, or [#UNKNOWN_BYTES]
    void onStart(long totalBytes);

    /// Some bytes of the data set: `length` bytes of `buffer` from `index` on. The caller reuses the buffer, so keep a
    /// copy or a retained slice.
    void onBytes(ByteBuf buffer, int index, int length);

    /// The data set is complete.
    void onEnd();
}
