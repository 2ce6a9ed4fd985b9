// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.formats.memory.Memory;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;

/// The commands that one turn of the loop adds to the file, and the checksum line that follows them.
///
/// The parts belong to the batch until it is released.
///
/// @param line empty if the parts are
/// @param bytes those of the parts and the line
/// @param endOffset offset of the log after the last of them
@SuppressWarnings("ArrayRecordComponent") // Batches are not compared.
record AofBatch(List<ByteBuf> parts, byte[] line, long bytes, long endOffset) {
    static AofBatch of(List<ByteBuf> parts, long endOffset) {
        long bytes = 0;
        for (int i = 0; i < parts.size(); i++) {
            bytes += parts.get(i).readableBytes();
        }
        byte[] line = new byte[bytes == 0 ? 0 : AofChecksum.LINE_BYTES];
        return new AofBatch(parts, line, bytes + line.length, endOffset);
    }

    /// Fills in the checksum line. Call it once, when `file` covers all earlier batches.
    void seal(AofChecksum file) {
        if (bytes > 0) {
            for (ByteBuf part : parts) {
                file.update(part.nioBuffer());
            }
            file.nextLine(line);
        }
    }

    /// Same as [#seal], for a batch that is not empty. Also copies it into `copy`, a direct buffer with enough room, which is then ready to be written.
    void sealInto(ByteBuffer copy, long copyAddress, AofChecksum file) {
        int at = 0;
        for (int i = 0; i < parts.size(); i++) {
            ByteBuf part = parts.get(i);
            int length = part.readableBytes();
            if (part.hasMemoryAddress()) {
                Memory.copy(part.memoryAddress() + part.readerIndex(), copyAddress + at, length);
            } else {
                copy.clear().position(at).put(part.nioBuffer());
            }
            at += length;
        }
        file.update(copy.clear().limit(at));
        file.nextLine(line);
        Memory.copyIn(line, 0, copyAddress + at, line.length);
        copy.clear().limit(at + line.length);
    }

    /// Adds what has to be written, in order.
    void addBuffers(List<ByteBuffer> buffers) {
        for (ByteBuf part : parts) {
            buffers.add(part.nioBuffer());
        }
        buffers.add(ByteBuffer.wrap(line));
    }

    void release() {
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).release();
        }
    }
}
