// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import org.jspecify.annotations.Nullable;

/// Writes values as MessagePack. Numbers without a fraction become whole numbers, and tables with the keys 1, 2, 3 ... become arrays.
final class MessagePackWriter {
    /// Tables within more than this many others are written as nil.
    private static final int DEPTH_MAX = 16;

    private final LuaState state;
    private final LuaBuffer out;

    MessagePackWriter(LuaState state) {
        this.state = state;
        this.out = new LuaBuffer(state);
    }

    /// {@return everything that was written}
    LuaString result() {
        return out.result();
    }

    /// Writes a type and a number of this many bytes.
    private void put(int type, long value, int count) {
        out.write(type);
        for (int shift = 8 * (count - 1); shift >= 0; shift -= 8) {
            out.write((int) (value >> shift));
        }
    }

    void write(@Nullable Object value, int depth) {
        state.step();
        switch (value) {
            case LuaString text -> string(text);
            case Double number -> number(number);
            case Boolean truth -> put(truth ? 0xC3 : 0xC2, 0, 0);
            case LuaTable table when depth < DEPTH_MAX -> table(table, depth);
            case null, default -> put(0xC0, 0, 0);
        }
    }

    private void string(LuaString text) {
        int length = text.length();
        if (length < 32) {
            put(0xA0 | length, 0, 0);
        } else if (length <= 0xFF) {
            put(0xD9, length, 1);
        } else if (length <= 0xFFFF) {
            put(0xDA, length, 2);
        } else {
            put(0xDB, length, 4);
        }
        out.write(text);
    }

    private void number(double value) {
        if (value == (long) value && value < 0x1p63) {
            whole((long) value);
        } else if (value == (float) value) {
            put(0xCA, Float.floatToRawIntBits((float) value), 4);
        } else {
            put(0xCB, Double.doubleToRawLongBits(value), 8);
        }
    }

    private void whole(long value) {
        if (value >= -32 && value <= 127) {
            put((int) value, 0, 0);
        } else if (value >= 0) {
            int bits = 64 - Long.numberOfLeadingZeros(value);
            if (bits <= 8) {
                put(0xCC, value, 1);
            } else if (bits <= 16) {
                put(0xCD, value, 2);
            } else if (bits <= 32) {
                put(0xCE, value, 4);
            } else {
                put(0xCF, value, 8);
            }
        } else if (value >= Byte.MIN_VALUE) {
            put(0xD0, value, 1);
        } else if (value >= Short.MIN_VALUE) {
            put(0xD1, value, 2);
        } else if (value >= Integer.MIN_VALUE) {
            put(0xD2, value, 4);
        } else {
            put(0xD3, value, 8);
        }
    }

    private void table(LuaTable table, int depth) {
        int count = 0;
        double max = 0;
        boolean array = true;
        for (int place = table.after(-1); place >= 0; place = table.after(place)) {
            array =
                    array
                            && table.keyAt(place) instanceof Double key
                            && key > 0
                            && key == key.intValue();
            if (array) {
                max = Math.max(max, (Double) table.keyAt(place));
            }
            count++;
        }
        if (array && max == count) {
            header(0x90, 0xDC, count);
            for (int i = 1; i <= count; i++) {
                write(table.get(i), depth + 1);
            }
            return;
        }
        header(0x80, 0xDE, count);
        for (int place = table.after(-1); place >= 0; place = table.after(place)) {
            write(table.keyAt(place), depth + 1);
            write(table.valueAt(place), depth + 1);
        }
    }

    private void header(int shortType, int longType, int count) {
        if (count <= 15) {
            put(shortType | count, 0, 0);
        } else if (count <= 0xFFFF) {
            put(longType, count, 2);
        } else {
            put(longType + 1, count, 4);
        }
    }
}
