// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Ops;
import dev.dunlin.lua.Userdata;
import dev.dunlin.lua.library.JsonLibrary.Options;
import org.jspecify.annotations.Nullable;

/// Writes a value as JSON. A table whose keys are all positive whole numbers becomes an array, every other one an object; the empty table is
/// an object.
final class JsonWriter {
    private static final int USUAL_DIGITS = 14;
    private static final String HEXADECIMAL = "0123456789abcdef";

    private final LuaState state;
    private final LuaBuffer out;
    private final Options options;

    JsonWriter(LuaState state, Options options) {
        this.state = state;
        this.out = new LuaBuffer(state);
        this.options = options;
    }

    LuaString write(@Nullable Object value) {
        append(value, 0);
        return out.result();
    }

    private void put(char c) {
        out.write(c);
    }

    private void put(String text) {
        out.write(LuaString.of(text));
    }

    private static LuaError refusal(@Nullable Object value, String reason) {
        return LuaError.inBuiltin("Cannot serialise " + Ops.typeName(value) + ": " + reason);
    }

    private void append(@Nullable Object value, int depth) {
        state.step();
        switch (value) {
            case LuaString text -> string(text.bytes());
            case Double number -> number(number);
            case Boolean truth -> put(truth ? "true" : "false");
            case LuaTable table -> table(table, depth + 1);
            case Userdata _ -> put("null");
            case null -> put("null");
            default -> throw refusal(value, "type not supported");
        }
    }

    private void number(double value) {
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            switch (options.encodeInvalid) {
                case ERROR -> throw refusal(value, "must not be NaN or Inf");
                case TEXT -> put(Double.isNaN(value) ? "nan" : LuaNumbers.special(value));
                case NULL -> put("null");
            }
        } else if (options.digits == USUAL_DIGITS) {
            out.write(LuaNumbers.text(value));
        } else {
            put(FormatText.general(value, options.digits));
        }
    }

    private void string(byte[] text) {
        put('"');
        int plain = 0;
        for (int i = 0; i < text.length; i++) {
            byte c = text[i];
            if ((c >= 0 && c < ' ') || c == '"' || c == '\\' || c == '/' || c == 127) {
                out.write(text, plain, i);
                escape(c);
                plain = i + 1;
            }
        }
        out.write(text, plain, text.length);
        put('"');
    }

    private void escape(byte c) {
        put('\\');
        switch (c) {
            case '"', '\\', '/' -> put((char) c);
            case '\b' -> put('b');
            case '\t' -> put('t');
            case '\n' -> put('n');
            case '\f' -> put('f');
            case '\r' -> put('r');
            default -> {
                put("u00");
                put(HEXADECIMAL.charAt(c >> 4));
                put(HEXADECIMAL.charAt(c & 15));
            }
        }
    }

    private void table(LuaTable table, int depth) {
        if (depth > Math.min(options.encodeDepthMax, JsonLibrary.DEPTH_MAX)) {
            throw LuaError.inBuiltin("Cannot serialise, excessive nesting (" + depth + ")");
        }
        LuaTable metatable = table.metatable();
        boolean marked = metatable != null && Ops.isTrue(metatable.get(JsonLibrary.IS_ARRAY));
        int length = marked ? table.length() : arrayLength(table);
        if (marked || length > 0) {
            put('[');
            for (int i = 1; i <= length; i++) {
                if (i > 1) {
                    put(',');
                }
                append(table.get(i), depth);
            }
            put(']');
        } else {
            object(table, depth);
        }
    }

    /// {@return the largest key if all are positive whole numbers, else -1}
    private int arrayLength(LuaTable table) {
        int max = 0;
        int count = 0;
        for (int place = table.after(-1); place >= 0; place = table.after(place)) {
            if (!(table.keyAt(place) instanceof Double key) || key < 1 || key != Math.floor(key)) {
                return -1;
            }
            if (key > max) {
                // The original keeps an int here, so a key that is too large makes an object of the
                // table.
                max = key <= Integer.MAX_VALUE ? key.intValue() : Integer.MIN_VALUE;
            }
            count++;
        }
        boolean sparse =
                options.sparseRatio > 0
                        && max > (long) count * options.sparseRatio
                        && max > options.sparseSafe;
        if (sparse && !options.convertSparse) {
            throw refusal(table, "excessively sparse array");
        }
        return sparse ? -1 : max;
    }

    private void object(LuaTable table, int depth) {
        put('{');
        boolean first = true;
        for (int place = table.after(-1); place >= 0; place = table.after(place)) {
            if (!first) {
                put(',');
            }
            first = false;
            switch (table.keyAt(place)) {
                case LuaString name -> string(name.bytes());
                case Double number -> {
                    put('"');
                    number(number);
                    put('"');
                }
                default ->
                        throw refusal(table.keyAt(place), "table key must be a number or string");
            }
            put(':');
            append(table.valueAt(place), depth);
        }
        put('}');
    }
}
