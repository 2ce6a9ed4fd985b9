// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// The running checksum of an append-only file, and the line that records it: `#SUM:<position>:<crc32c>\r\n` (ADR 48).
///
/// Both numbers are eight hexadecimal digits. The position is the low 32 bits of the offset at which the line begins. The checksum covers
/// all bytes of the file before the line. Other servers skip the line as a comment.
///
/// Thread: one at a time.
public final class AofChecksum {
    public static final int LINE_BYTES = 24;

    /// What [#stated] returns for other bytes than a checksum line at its own position.
    static final long NO_LINE = -1;

    private static final String PREFIX = "#SUM:";
    private static final byte[] BLANK = (PREFIX + "00000000:00000000\r\n").getBytes(ISO_8859_1);
    private static final int DIGITS = 8;
    private static final int POSITION_AT = PREFIX.length();
    private static final int CRC_AT = POSITION_AT + DIGITS + 1;
    private static final long LOW_BITS = 0xFFFF_FFFFL;

    private final CRC32C crc = new CRC32C();
    private long bytes;

    /// {@return how many bytes it covers}
    public long bytes() {
        return bytes;
    }

    public FileSum sum() {
        return new FileSum(bytes, (int) crc.getValue());
    }

    /// Adds the remaining bytes, and moves the buffer's position past them.
    public void update(ByteBuffer more) {
        bytes += more.remaining();
        crc.update(more);
    }

    public void update(byte[] more, int from, int count) {
        bytes += count;
        crc.update(more, from, count);
    }

    /// Fills `line` with the line for all bytes so far, and adds that line to the checksum.
    public void nextLine(byte[] line) {
        fill(line, bytes, crc.getValue());
        update(line, 0, LINE_BYTES);
    }

    /// {@return the line for a file with this size and checksum}
    public static String lineAfter(FileSum sum) {
        byte[] line = new byte[LINE_BYTES];
        fill(line, sum.bytes(), sum.crc32c());
        return new String(line, ISO_8859_1);
    }

    private static void fill(byte[] line, long position, long crc) {
        System.arraycopy(BLANK, 0, line, 0, LINE_BYTES);
        putNumber(line, POSITION_AT, position);
        putNumber(line, CRC_AT, crc);
    }

    private static void putNumber(byte[] line, int at, long number) {
        for (int i = 0; i < DIGITS; i++) {
            int digit = (int) (number >>> (4 * (DIGITS - 1 - i))) & 0xF;
            line[at + i] = (byte) Character.forDigit(digit, 16);
        }
    }

    /// {@return whether an annotation is a checksum line, wherever it stands}
    public static boolean isLine(String annotation) {
        return annotation.startsWith(PREFIX);
    }

    static boolean isLine(byte[] block, int at) {
        return Arrays.equals(block, at, at + POSITION_AT, BLANK, 0, POSITION_AT);
    }

    /// {@return whether a checksum line stands where it was written} If not, bytes before it were added or removed.
    ///
    /// @param annotation without its line feed
    public static boolean isInPlace(String annotation, long offset) {
        byte[] line = (annotation + "\n").getBytes(ISO_8859_1);
        return line.length == LINE_BYTES && stated(line, 0, offset) != NO_LINE;
    }

    /// {@return the unsigned checksum of the line at `at`, or [#NO_LINE]}
    ///
    /// @param offset where these bytes are in the file
    static long stated(byte[] block, int at, long offset) {
        boolean placed =
                isLine(block, at) && number(block, at + POSITION_AT) == (offset & LOW_BITS);
        return placed ? number(block, at + CRC_AT) : NO_LINE;
    }

    private static long number(byte[] block, int at) {
        long number = 0;
        for (int i = 0; i < DIGITS; i++) {
            int digit = Character.digit(block[at + i], 16);
            if (digit < 0) {
                return NO_LINE;
            }
            number = number << 4 | digit;
        }
        return number;
    }
}
