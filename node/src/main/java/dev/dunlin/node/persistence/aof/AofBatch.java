// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.formats.aof.AofChecksum;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/// The commands that one turn of the loop adds to the file, and the checksum line that follows them.
///
/// The parts belong to the batch until it is released.
///
/// @param endOffset offset of the log after the last of them
record AofBatch(List<ByteBuf> parts, long bytes, long endOffset) {
    static AofBatch of(List<ByteBuf> parts, long endOffset) {
        long bytes = 0;
        for (ByteBuf part : parts) {
            bytes += part.readableBytes();
        }
        if (bytes == 0) {
            return new AofBatch(parts, 0, endOffset);
        }
        List<ByteBuf> all = new ArrayList<>(parts.size() + 1);
        all.addAll(parts);
        all.add(Unpooled.wrappedBuffer(new byte[AofChecksum.LINE_BYTES]));
        return new AofBatch(all, bytes + AofChecksum.LINE_BYTES, endOffset);
    }

    /// Fills in the checksum line. Call it once, when `file` covers all earlier batches.
    void seal(AofChecksum file) {
        if (bytes > 0) {
            for (int i = 0; i < parts.size() - 1; i++) {
                file.update(parts.get(i).nioBuffer());
            }
            file.nextLine(parts.getLast().array());
        }
    }

    void release() {
        parts.forEach(ByteBuf::release);
    }
}
