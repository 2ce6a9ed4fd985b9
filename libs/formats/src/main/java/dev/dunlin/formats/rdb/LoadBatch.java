// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import io.netty.buffer.ByteBuf;
import java.util.List;

/// Steps that are carried out in one go, in this order.
///
/// @param bytes roughly how much memory the steps take
/// @param fileOffset bytes of the file that were read so far, for progress
/// @param emptyKeysSkipped in the last batch: how many keys of the file were skipped, because their collection has no elements
/// @param last whether the file has ended, and its checksum is correct
/// @param longStrings the native memory that the steps refer to
public record LoadBatch(
        List<LoadStep> steps,
        long bytes,
        long fileOffset,
        long emptyKeysSkipped,
        boolean last,
        List<ByteBuf> longStrings) {
    /// Frees the long elements. The receiver of a batch calls this once, whether or not it has carried out the steps.
    public void release() {
        longStrings.forEach(ByteBuf::release);
    }

    /// {@return whether it holds an element so long that the next batch should not be read before this one is done}
    public boolean isOversized() {
        return bytes > 4 << 20;
    }
}
