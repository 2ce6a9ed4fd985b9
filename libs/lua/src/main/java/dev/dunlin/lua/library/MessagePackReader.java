// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import org.jspecify.annotations.Nullable;

/// Reads values from MessagePack.
final class MessagePackReader {
    /// More than any writer produces, and few enough for the stack.
    private static final int DEPTH_MAX = 10_000;

    private final LuaState state;
    private final byte[] data;
    private int at;
    private int depth;

    MessagePackReader(LuaState state, byte[] data, int offset) {
        this.state = state;
        this.data = data;
        this.at = offset;
    }

    boolean hasMore() {
        return at < data.length;
    }

    int position() {
        return at;
    }

    private void require(long count) {
        if (count > data.length - at) {
            throw LuaError.inBuiltin("Missing bytes in input.");
        }
    }

    /// {@return an unsigned number of this many bytes}
    private long number(int count) {
        require(count);
        long value = 0;
        for (int i = 0; i < count; i++) {
            value = value << 8 | (data[at++] & 0xFF);
        }
        return value;
    }

    @Nullable Object read() {
        state.step();
        int type = (int) number(1);
        if (type < 0x80) {
            return (double) type;
        }
        if (type >= 0xE0) {
            return (double) (byte) type;
        }
        if (type < 0x90) {
            return map(type & 0x0F);
        }
        if (type < 0xA0) {
            return array(type & 0x0F);
        }
        if (type < 0xC0) {
            return string(type & 0x1F);
        }
        return switch (type) {
            case 0xC0 -> null;
            case 0xC2 -> false;
            case 0xC3 -> true;
            case 0xCA -> (double) Float.intBitsToFloat((int) number(4));
            case 0xCB -> Double.longBitsToDouble(number(8));
            case 0xCC -> (double) number(1);
            case 0xCD -> (double) number(2);
            case 0xCE -> (double) number(4);
            case 0xCF -> {
                long value = number(8);
                yield value >= 0 ? (double) value : (value >>> 1) * 2.0 + (value & 1);
            }
            case 0xD0 -> (double) (byte) number(1);
            case 0xD1 -> (double) (short) number(2);
            case 0xD2 -> (double) (int) number(4);
            case 0xD3 -> (double) number(8);
            case 0xC4, 0xD9 -> string(number(1));
            case 0xC5, 0xDA -> string(number(2));
            case 0xC6, 0xDB -> string(number(4));
            case 0xDC -> array(number(2));
            case 0xDD -> array(number(4));
            case 0xDE -> map(number(2));
            case 0xDF -> map(number(4));
            default -> throw LuaError.inBuiltin("Bad data format in input.");
        };
    }

    private LuaString string(long length) {
        require(length);

        int start = at;
        at += (int) length;
        return LuaString.copy(state, data, start, at);
    }

    private void enter(long elements) {
        // Each element takes at least one byte, so a wrong number is noticed before memory is taken
        // for it.
        require(elements);
        if (++depth > DEPTH_MAX) {
            throw LuaError.inBuiltin("Bad data format in input.");
        }
    }

    private LuaTable array(long length) {
        enter(length);
        var table = new LuaTable(state);
        for (int i = 1; i <= length; i++) {
            table.set(i, read());
        }
        depth--;
        return table;
    }

    private LuaTable map(long pairs) {
        enter(2 * pairs);
        var table = new LuaTable(state);
        for (long i = 0; i < pairs; i++) {
            Object key = read();
            table.set(key, read());
        }
        depth--;
        return table;
    }
}
