// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Memory;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Stores when the fields of a hash expire in a DUMP payload, which every Redis since 7.0 reads as a hash without such times.
///
/// ```
/// | type | value ... | u32 bytes, field, i64 time ... | u32 bytes of all these | "dunlinHX" | u16 RDB version | u64 CRC-64 |
/// ```
///
/// This works because RESTORE ignores what is between the value and the footer, and the checksum covers it too. Redis before 7.4
/// would refuse the types that 7.4 has for such hashes.
///
/// Thread: one reader.
public final class FieldTtlTrailer {
    /// A field and when it expires.
    ///
    /// @param field its address in the payload
    /// @param timeMs Unix time in milliseconds, positive
    public record FieldTtl(long field, int fieldBytes, long timeMs) {}

    /// The latest expiry time of a field. In the store, the next number means that no field expires.
    static final long TIME_MAX_MS = Long.MAX_VALUE - 1;

    private static final long MARK =
            ByteBuffer.wrap("dunlinHX".getBytes(US_ASCII)).order(ByteOrder.LITTLE_ENDIAN).getLong();
    private static final int END_BYTES = Integer.BYTES + 8;
    private static final int FIELD_BYTES_MIN = Integer.BYTES + Long.BYTES;

    /// Where in the payload the fields end, and where the next one begins.
    private final int to;

    private int at;

    /// Begins to read the trailer of an intact payload in native memory, which need not have one.
    public FieldTtlTrailer(long payload, int payloadBytes) {
        to = payloadBytes - DumpPayload.FOOTER_BYTES - END_BYTES;
        boolean marked = to >= 0 && Memory.getLong(payload + to + Integer.BYTES) == MARK;
        int bytes = marked ? Memory.getInt(payload + to) : 0;
        at = bytes < 0 || bytes > to ? to : to - bytes;
    }

    /// Appends a field. Both it and the buffer are in native memory.
    public static void add(ByteBuf out, long field, int bytes, long timeMs) {
        long at = RdbEncoder.append(out, FIELD_BYTES_MIN + bytes);
        Memory.putInt(at, bytes);
        Memory.copy(field, at + Integer.BYTES, bytes);
        Memory.putLong(at + Integer.BYTES + bytes, timeMs);
    }

    /// Ends a trailer whose fields were written from `start` on, if there are any.
    public static void end(ByteBuf out, int start) {
        if (out.writerIndex() > start) {
            out.writeIntLE(out.writerIndex() - start);
            out.writeLongLE(MARK);
        }
    }

    /// {@return the next field, or null when no valid one follows}
    ///
    /// @param payload where the payload is now
    public @Nullable FieldTtl next(long payload) {
        int room = to - at - FIELD_BYTES_MIN;
        int bytes = room < 0 ? -1 : Memory.getInt(payload + at);
        if (bytes < 0 || bytes > room) {
            return null;
        }
        long field = payload + at + Integer.BYTES;
        at += FIELD_BYTES_MIN + bytes;
        long timeMs = Memory.getLong(payload + at - Long.BYTES);
        return timeMs > 0 ? new FieldTtl(field, bytes, Math.min(timeMs, TIME_MAX_MS)) : null;
    }
}
