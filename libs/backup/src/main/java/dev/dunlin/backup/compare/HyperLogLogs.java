// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Decodes the strings that are HyperLogLogs. Equal ones can differ in their bytes: a directive chooses between the two
/// encodings, and PFCOUNT on a replica updates the cached count only there.
final class HyperLogLogs {
    private static final byte[] MAGIC = "HYLL".getBytes(US_ASCII);
    private static final int HEADER_BYTES = 16;
    private static final int REGISTERS = 16_384;
    private static final int REGISTER_BITS = 6;
    private static final int DENSE = 0;
    private static final int SPARSE = 1;

    private HyperLogLogs() {}

    /// {@return a byte for each register; null if the string is no valid HyperLogLog}
    static byte @Nullable [] registers(byte[] string) {
        if (string.length <= HEADER_BYTES
                || !Arrays.equals(string, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            return null;
        }
        return switch (string[MAGIC.length]) {
            case DENSE -> dense(string);
            case SPARSE -> sparse(string);
            default -> null;
        };
    }

    private static byte @Nullable [] dense(byte[] string) {
        if (string.length != HEADER_BYTES + REGISTERS * REGISTER_BITS / Byte.SIZE) {
            return null;
        }
        byte[] registers = new byte[REGISTERS];
        for (int i = 0; i < REGISTERS; i++) {
            int at = HEADER_BYTES + i * REGISTER_BITS / Byte.SIZE;
            int both = (string[at] & 0xff) | (at + 1 < string.length ? string[at + 1] << 8 : 0);
            registers[i] = (byte) ((both >> (i * REGISTER_BITS % Byte.SIZE)) & 0x3f);
        }
        return registers;
    }

    /// Runs of registers: `00llllll` and `01llllll llllllll` are zeros, and `1vvvvvll` has a value. All count from 1.
    private static byte @Nullable [] sparse(byte[] string) {
        byte[] registers = new byte[REGISTERS];
        int filled = 0;
        int at = HEADER_BYTES;
        while (at < string.length) {
            int code = string[at++] & 0xff;
            int run = 1 + (code & (code >= 0x80 ? 3 : 0x3f));
            if (code >> 6 == 1) {
                if (at == string.length) {
                    return null;
                }
                run = 1 + (((code & 0x3f) << 8) | (string[at++] & 0xff));
            }
            if (filled + run > REGISTERS) {
                return null;
            }
            if (code >= 0x80) {
                Arrays.fill(registers, filled, filled + run, (byte) (1 + ((code >> 2) & 0x1f)));
            }
            filled += run;
        }
        return filled == REGISTERS ? registers : null;
    }
}
