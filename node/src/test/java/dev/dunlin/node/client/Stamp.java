// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The beginning of a simulated value. It tells the client's side what must hold when the value reaches the socket.
///
/// @param number the position of its command in the client's round, from 1; 0 if it has none
/// @param offset the last write that it shows
record Stamp(int number, long offset, boolean needsLease) {
    static final int BYTES = 16;

    private static final int PLAIN = 0x5354_4D50;
    private static final int LEASED = PLAIN + 1;

    byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .putInt(needsLease ? LEASED : PLAIN)
                .putInt(number)
                .putLong(offset)
                .array();
    }

    /// {@return null if no stamp begins at the index}
    static @Nullable Stamp read(ByteBuf buffer, int at) {
        int kind = buffer.writerIndex() - at < BYTES ? 0 : buffer.getInt(at);
        return kind == PLAIN || kind == LEASED
                ? new Stamp(buffer.getInt(at + 4), buffer.getLong(at + 8), kind == LEASED)
                : null;
    }
}
