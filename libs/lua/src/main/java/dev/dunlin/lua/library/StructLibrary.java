// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import static dev.dunlin.lua.library.Libraries.add;

import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaResults;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;

/// The table `struct`: numbers and strings as C lays them out in memory.
///
/// ```
/// > < ! ! n   big endian, little endian, alignment        b B h H l L T   whole numbers; capital letters are unsigned
/// x           a byte of padding                           i I n           whole numbers of n bytes
/// f d         numbers with a fraction                     s c n           strings: up to a zero byte, of n bytes
/// ```
final class StructLibrary {
    private static final int ALIGNMENT_MAX = 8;
    private static final int WHOLE_BYTES_MAX = 32;

    private StructLibrary() {}

    static void open(LuaState state) {
        LuaTable struct = Libraries.table(state, "struct");
        add(struct, "pack", arguments -> pack(state, arguments));
        add(struct, "unpack", arguments -> unpack(state, arguments));
        add(struct, "size", StructLibrary::size);
    }

    /// Reads a format, letter by letter.
    private static final class Format {
        private final byte[] text;
        private int at;
        private boolean bigEndian;
        private int alignment = 1;
        private int letter;
        private int size;

        Format(LuaString text) {
            this.text = text.bytes();
        }

        /// Goes on to the next letter that stands for a value or a byte of padding.
        boolean next() {
            while (at < text.length && text[at] != 0) {
                letter = text[at++];
                size = sizeOf(letter);
                if (size >= 0) {
                    return true;
                }
            }
            return false;
        }

        private int number(int otherwise) {
            if (at >= text.length || text[at] < '0' || text[at] > '9') {
                return otherwise;
            }
            long value = 0;
            while (at < text.length && text[at] >= '0' && text[at] <= '9') {
                value = value * 10 + text[at++] - '0';
                if (value > Integer.MAX_VALUE) {
                    throw LuaError.inBuiltin("integral size overflow");
                }
            }
            return (int) value;
        }

        /// {@return the size of a value, or -1 when the letter only changes how the following ones are read}
        private int sizeOf(int c) {
            return switch (c) {
                case 'b', 'B', 'x' -> 1;
                case 'h', 'H' -> 2;
                case 'f' -> 4;
                case 'l', 'L', 'T', 'd' -> 8;
                case 's' -> 0;
                case 'c' -> number(1);
                case 'i', 'I' -> {
                    int bytes = number(4);
                    if (bytes > WHOLE_BYTES_MAX) {
                        throw LuaError.inBuiltin(
                                "integral size "
                                        + bytes
                                        + " is larger than limit of "
                                        + WHOLE_BYTES_MAX);
                    }
                    yield bytes;
                }
                case ' ' -> -1;
                case '>' -> {
                    bigEndian = true;
                    yield -1;
                }
                case '<' -> {
                    bigEndian = false;
                    yield -1;
                }
                case '!' -> {
                    int bytes = number(ALIGNMENT_MAX);
                    if (Integer.bitCount(bytes) != 1) {
                        throw LuaError.inBuiltin("alignment " + bytes + " is not a power of 2");
                    }
                    alignment = bytes;
                    yield -1;
                }
                default -> throw LuaError.inBuiltin("invalid format option '" + (char) c + "'");
            };
        }

        /// {@return how many bytes of padding come before the value at `position`}
        int padding(int position) {
            if (size == 0 || letter == 'c') {
                return 0;
            }
            int unit = Math.min(size, alignment);
            return (unit - (position & (unit - 1))) & (unit - 1);
        }
    }

    private static Object pack(LuaState state, Arguments arguments) {
        var format = new Format(arguments.string(0));
        var result = new LuaBuffer(state);
        int argument = 1;
        while (format.next()) {
            state.step();
            for (int i = format.padding(result.size()); i > 0; i--) {
                result.write(0);
            }
            switch (format.letter) {
                case 'x' -> result.write(0);
                case 'f' -> {
                    int bits = Float.floatToRawIntBits((float) arguments.number(argument++));
                    write(result, bits, format);
                }
                case 'd' ->
                        write(
                                result,
                                Double.doubleToRawLongBits(arguments.number(argument++)),
                                format);
                case 's', 'c' -> {
                    LuaString text = arguments.string(argument);
                    int size = format.size == 0 ? text.length() : format.size;
                    if (text.length() < size) {
                        // The number is that of the next argument, as in the original.
                        throw arguments.bad(argument + 1, "string too short");
                    }
                    argument++;
                    result.write(text.bytes(), 0, size);
                    if (format.letter == 's') {
                        result.write(0);
                    }
                }
                default ->
                        write(result, LuaNumbers.toUnsigned(arguments.number(argument++)), format);
            }
        }
        return result.result();
    }

    private static void write(LuaBuffer result, long value, Format format) {
        for (int i = 0; i < format.size; i++) {
            int place = format.bigEndian ? format.size - 1 - i : i;
            result.write(place < 8 ? (int) (value >> (8 * place)) : 0);
        }
    }

    private static Object unpack(LuaState state, Arguments arguments) {
        var format = new Format(arguments.string(0));
        byte[] data = arguments.string(1).bytes();
        int at = arguments.integer(2, 1) - 1;
        if (at < 0) {
            throw arguments.bad(2, "offset must be 1 or greater");
        }
        var values = new LuaResults(state);
        while (format.next()) {
            at += format.padding(at);
            requireData(arguments, data, at, format.size);
            int size = format.size;
            switch (format.letter) {
                case 'x' -> {
                    // Padding has no value.
                }
                case 'f' -> values.add((double) Float.intBitsToFloat((int) read(data, at, format)));
                case 'd' -> values.add(Double.longBitsToDouble(read(data, at, format)));
                case 'c' -> {
                    if (size == 0) {
                        if (!(values.removeLast() instanceof Double previous)) {
                            throw LuaError.inBuiltin("format 'c0' needs a previous size");
                        }
                        size = previous.intValue();
                        requireData(arguments, data, at, size);
                    }
                    values.add(LuaString.copy(state, data, at, at + size));
                }
                case 's' -> {
                    int end = at;
                    while (end < data.length && data[end] != 0) {
                        end++;
                    }
                    if (end == data.length) {
                        throw LuaError.inBuiltin("unfinished string in data");
                    }
                    values.add(LuaString.copy(state, data, at, end));
                    size = end + 1 - at;
                }
                default -> values.add(number(read(data, at, format), format));
            }
            at += size;
        }
        values.add(at + 1.0);
        return values.toArray();
    }

    private static void requireData(Arguments arguments, byte[] data, int at, int size) {
        if (size < 0 || at > data.length || size > data.length - at) {
            throw arguments.bad(1, "data string too short");
        }
    }

    private static long read(byte[] data, int at, Format format) {
        long value = 0;
        for (int i = 0; i < format.size; i++) {
            int place = format.bigEndian ? format.size - 1 - i : i;
            if (place < 8) {
                value |= (data[at + i] & 0xFFL) << (8 * place);
            }
        }
        return value;
    }

    private static double number(long bits, Format format) {
        int unused = 64 - 8 * Math.min(8, format.size);
        if (format.letter >= 'a') {
            return unused == 64 ? 0 : (double) (bits << unused >> unused);
        }
        return bits >= 0 ? (double) bits : (bits >>> 1) * 2.0 + (bits & 1);
    }

    private static Object size(Arguments arguments) {
        var format = new Format(arguments.string(0));
        int bytes = 0;
        while (format.next()) {
            if (format.letter == 's') {
                throw arguments.bad(0, "variable-size format in size calculation");
            }
            if (format.letter == 'c' && format.size == 0) {
                throw arguments.bad(0, "variable-length format");
            }
            bytes += format.padding(bytes) + format.size;
        }
        return (double) bytes;
    }
}
