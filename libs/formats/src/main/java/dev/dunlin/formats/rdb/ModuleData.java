// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Skips the data that Redis modules put into files. It consists of opcodes with values, which are enough to find its end.
public final class ModuleData {
    public static final int END = 0;
    private static final int SIGNED = 1;
    public static final int UNSIGNED = 2;
    private static final int FLOAT = 3;
    public static final int DOUBLE = 4;
    public static final int STRING = 5;

    private static final String NAME_LETTERS =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final int NAME_CHARS = 9;
    private static final int VERSION_BITS = 10;

    private ModuleData() {}

    /// Skips a value whose type has been read.
    static void skipValue(RdbDecoder decoder) throws IOException {
        skipToEnd(decoder);
    }

    /// Skips data that belongs to no key. {@return null if it is only zeros, as a module writes them that is loaded but not used}
    static RdbRecord.@Nullable ModuleAux skipAux(RdbDecoder decoder) throws IOException {
        String name = name(decoder.readNumber());
        long opcode = decoder.readNumber();
        if (opcode != UNSIGNED) {
            throw decoder.corrupt(
                    "module data: moment expected, found opcode " + Long.toUnsignedString(opcode));
        }
        decoder.readNumber();
        return skipToEnd(decoder) ? new RdbRecord.ModuleAux(name) : null;
    }

    /// Skips the metadata of a key: a count, then four bytes of name and the data for each module.
    static void skipKeyMetadata(RdbDecoder decoder) throws IOException {
        for (long left = decoder.readCount("kinds of key metadata", 5); left > 0; left--) {
            decoder.input().skip(Integer.BYTES);
            skipToEnd(decoder);
        }
    }

    /// {@return whether there was anything but integers that are 0}
    private static boolean skipToEnd(RdbDecoder decoder) throws IOException {
        boolean hasData = false;
        for (int opcode = opcode(decoder); opcode != END; opcode = opcode(decoder)) {
            hasData |= opcode != SIGNED && opcode != UNSIGNED;
            switch (opcode) {
                case SIGNED, UNSIGNED -> hasData |= decoder.readNumber() != 0;
                case FLOAT -> decoder.input().skip(Float.BYTES);
                case DOUBLE -> decoder.input().skip(Double.BYTES);
                case STRING -> decoder.readStringValue().drain();
                default -> throw decoder.corrupt("module data: unknown opcode " + opcode);
            }
        }
        return hasData;
    }

    static void expect(RdbDecoder decoder, int opcode) throws IOException {
        long found = decoder.readNumber();
        if (found != opcode) {
            throw decoder.corrupt("module data: opcode " + found + " in place of " + opcode);
        }
    }

    private static int opcode(RdbDecoder decoder) throws IOException {
        return decoder.readSmallNumber("module data: unknown opcode");
    }

    /// Nine letters of six bits, then the version of the encoding.
    static String name(long id) {
        var name = new StringBuilder();
        for (int i = NAME_CHARS - 1; i >= 0; i--) {
            name.append(NAME_LETTERS.charAt((int) (id >>> (VERSION_BITS + 6 * i)) & 0x3f));
        }
        return name.toString();
    }
}
