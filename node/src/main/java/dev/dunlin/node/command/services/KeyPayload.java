// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import io.netty.buffer.ByteBuf;
import java.util.List;

/// Writes the commands with which keys are sent to another node, into buffers in native memory.
///
/// Thread: stateless.
public final class KeyPayload {
    /// Room for a line with a length, and for the end of the line after it.
    private static final int LINE_BYTES_MAX = 16;

    private static final short CRLF = '\r' | '\n' << 8;

    private KeyPayload() {}

    public static void command(ByteBuf payload, List<byte[]> words) {
        header(payload, '*', words.size());
        for (byte[] word : words) {
            bulk(payload, word);
        }
    }

    public static void bulk(ByteBuf payload, byte[] value) {
        header(payload, '$', value.length);
        endLine(payload.writeBytes(value));
    }

    public static void bulk(ByteBuf payload, long address, int bytes) {
        long base = payload.ensureWritable(LINE_BYTES_MAX + bytes).memoryAddress();
        long at = line(base + payload.writerIndex(), '$', bytes);
        Memory.copy(address, at, bytes);
        Memory.putShort(at + bytes, CRLF);
        payload.writerIndex((int) (at - base) + bytes + Short.BYTES);
    }

    public static void endLine(ByteBuf payload) {
        payload.writeShortLE(CRLF);
    }

    /// Appends the line that says how many arguments (`*`) or bytes (`$`) follow.
    public static void header(ByteBuf payload, char type, int number) {
        long base = payload.ensureWritable(LINE_BYTES_MAX).memoryAddress();
        payload.writerIndex((int) (line(base + payload.writerIndex(), type, number) - base));
    }

    /// {@return the address after the line}
    private static long line(long at, char type, int number) {
        long end = at + 2;
        for (int rest = number / 10; rest > 0; rest /= 10) {
            end++;
        }
        Memory.putByte(at, (byte) type);
        int rest = number;
        for (long digit = end - 1; digit > at; digit--) {
            Memory.putByte(digit, (byte) ('0' + rest % 10));
            rest /= 10;
        }
        Memory.putShort(end, CRLF);
        return end + Short.BYTES;
    }

    public static byte[] word(String text) {
        return text.getBytes(UTF_8);
    }
}
