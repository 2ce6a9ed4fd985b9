// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import static dev.dunlin.lua.library.Libraries.add;

import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.Builtin;
import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Ops;
import org.jspecify.annotations.Nullable;

/// The table `string`, whose functions are also the methods of strings.
final class StringLibrary {
    private static final String SPECIAL = "^$*+?.([%-";

    private static final int ITERATOR_BYTES = 128;

    private StringLibrary() {}

    static void open(LuaState state) {
        LuaTable string = Libraries.table(state, "string");
        add(string, "byte", arguments -> bytes(state, arguments));
        add(string, "char", arguments -> chars(state, arguments));
        add(string, "dump", StringLibrary::dump);
        add(string, "find", arguments -> find(state, arguments, true));
        add(string, "format", new FormatText(state)::format);
        var gmatch = new Builtin("gmatch", arguments -> matches(state, arguments));
        string.set(LuaString.of("gfind"), gmatch);
        string.set(LuaString.of("gmatch"), gmatch);
        add(string, "gsub", arguments -> replace(state, arguments));
        add(string, "len", arguments -> (double) arguments.string(0).length());
        add(string, "lower", arguments -> shift(state, arguments, 'A', 'Z', 32));
        add(string, "match", arguments -> find(state, arguments, false));
        add(string, "rep", arguments -> repeat(state, arguments));
        add(string, "reverse", arguments -> reverse(state, arguments));
        add(string, "sub", arguments -> part(state, arguments));
        add(string, "upper", arguments -> shift(state, arguments, 'a', 'z', -32));
        var metatable = new LuaTable(state);
        metatable.set(LuaString.of("__index"), string);
        state.stringMetatable(metatable);
    }

    /// {@return a position from the start, for one that may count from the end}
    private static int fromStart(int position, int length) {
        return position >= 0 ? position : Math.max(0, position + length + 1);
    }

    private static Object bytes(LuaState state, Arguments arguments) {
        LuaString s = arguments.string(0);
        int first = fromStart(arguments.integer(1, 1), s.length());
        int last = Math.min(fromStart(arguments.integer(2, first), s.length()), s.length());
        first = Math.max(1, first);
        int count = Math.max(0, last - first + 1);
        if (count > BaseLibrary.RESULTS_MAX) {
            throw LuaError.inBuiltin("stack overflow (string slice too long)");
        }
        Object[] codes = state.newValues(count);
        for (int i = 0; i < codes.length; i++) {
            state.step();
            codes[i] = (double) (s.bytes()[first - 1 + i] & 0xFF);
        }
        return codes;
    }

    private static Object chars(LuaState state, Arguments arguments) {
        var bytes = new LuaBuffer(state, arguments.count());
        for (int i = 0; i < arguments.count(); i++) {
            state.step();
            int code = arguments.integer(i);
            if (code < 0 || code > 255) {
                throw arguments.bad(i, "invalid value");
            }
            bytes.write(code);
        }
        return bytes.result();
    }

    private static Object dump(Arguments arguments) {
        LuaFunction _ = arguments.function(0);
        throw LuaError.inBuiltin("unable to dump given function");
    }

    private static Object shift(
            LuaState state, Arguments arguments, char from, char to, int distance) {
        byte[] text = arguments.string(0).bytes();
        return LuaString.create(
                state,
                text.length,
                bytes -> {
                    for (int i = 0; i < text.length; i++) {
                        byte c = text[i];
                        bytes[i] = c >= from && c <= to ? (byte) (c + distance) : c;
                    }
                });
    }

    private static Object repeat(LuaState state, Arguments arguments) {
        LuaString s = arguments.string(0);
        int count = Math.max(0, arguments.integer(1));
        long bytes = (long) s.length() * count;
        if (bytes > Integer.MAX_VALUE - 16) {
            throw LuaError.inBuiltin("resulting string too large");
        }
        return LuaString.create(
                state,
                bytes,
                all -> {
                    // Doubles what is there, which takes few calls even for a single character.
                    int filled = Math.min(s.length(), all.length);
                    System.arraycopy(s.bytes(), 0, all, 0, filled);
                    while (filled < all.length) {
                        int more = Math.min(filled, all.length - filled);
                        System.arraycopy(all, 0, all, filled, more);
                        filled += more;
                    }
                });
    }

    private static Object reverse(LuaState state, Arguments arguments) {
        byte[] from = arguments.string(0).bytes();
        return LuaString.create(
                state,
                from.length,
                to -> {
                    for (int i = 0; i < from.length; i++) {
                        to[from.length - 1 - i] = from[i];
                    }
                });
    }

    private static Object part(LuaState state, Arguments arguments) {
        LuaString s = arguments.string(0);
        int first = Math.max(1, fromStart(arguments.integer(1), s.length()));
        int last = Math.min(s.length(), fromStart(arguments.integer(2, -1), s.length()));
        return first > last ? LuaString.EMPTY : s.part(state, first - 1, last);
    }

    // Patterns

    private static @Nullable Object find(LuaState state, Arguments arguments, boolean find) {
        LuaString text = arguments.string(0);
        LuaString pattern = arguments.string(1);
        int start = fromStart(arguments.integer(2, 1), text.length()) - 1;
        start = Math.min(Math.max(0, start), text.length());
        if (find && (Ops.isTrue(arguments.get(3)) || isPlain(pattern))) {
            int at = indexOf(state, text.bytes(), pattern.bytes(), start);
            return at < 0 ? null : new Object[] {at + 1.0, (double) (at + pattern.length())};
        }
        boolean anchored = pattern.length() > 0 && pattern.bytes()[0] == '^';
        var matcher = new LuaPattern(state, text, pattern);
        for (int at = start; at <= text.length(); at++) {
            int end = matcher.match(at, anchored ? 1 : 0);
            if (end != LuaPattern.NO_MATCH) {
                if (!find) {
                    return matcher.all(at, end);
                }
                Object[] place = {at + 1.0, (double) end};
                return matcher.captures() == 0
                        ? place
                        : Ops.join(place, matcher.all(at, end), state);
            }
            if (anchored) {
                break;
            }
        }
        return null;
    }

    private static boolean isPlain(LuaString pattern) {
        for (byte b : pattern.bytes()) {
            if (b == 0) {
                return true;
            }
            if (SPECIAL.indexOf(b) >= 0) {
                return false;
            }
        }
        return true;
    }

    private static int indexOf(LuaState state, byte[] text, byte[] part, int from) {
        for (int at = from; at <= text.length - part.length; at++) {
            state.step();
            if (java.util.Arrays.equals(text, at, at + part.length, part, 0, part.length)) {
                return at;
            }
        }
        return -1;
    }

    private static Object matches(LuaState state, Arguments arguments) {
        LuaString text = arguments.string(0);
        LuaString pattern = arguments.string(1);
        state.allocate(ITERATOR_BYTES);
        int[] next = {0};
        return new Builtin(
                "gmatch",
                _ -> {
                    var matcher = new LuaPattern(state, text, pattern);
                    for (int at = next[0]; at <= text.length(); at++) {
                        int end = matcher.match(at, 0);
                        if (end != LuaPattern.NO_MATCH) {
                            // An empty match must not be found again.
                            next[0] = end == at ? end + 1 : end;
                            return matcher.all(at, end);
                        }
                    }
                    return LuaFunction.NONE;
                });
    }

    private static Object replace(LuaState state, Arguments arguments) {
        LuaString text = arguments.string(0);
        LuaString pattern = arguments.string(1);
        Object replacement = arguments.get(2);
        if (!(replacement instanceof LuaString
                || replacement instanceof Double
                || replacement instanceof LuaTable
                || replacement instanceof LuaFunction)) {
            throw arguments.bad(2, "string/function/table expected");
        }
        LuaString template =
                replacement instanceof LuaTable || replacement instanceof LuaFunction
                        ? null
                        : arguments.string(2);
        int max = arguments.integer(3, text.length() + 1);
        boolean anchored = pattern.length() > 0 && pattern.bytes()[0] == '^';
        var matcher = new LuaPattern(state, text, pattern);
        var result = new LuaBuffer(state, text.length());
        int at = 0;
        int count = 0;
        while (count < max) {
            int end = matcher.match(at, anchored ? 1 : 0);
            if (end != LuaPattern.NO_MATCH) {
                count++;
                if (template != null) {
                    expand(state, matcher, template, result, at, end);
                } else {
                    lookUp(state, matcher, replacement, result, at, end);
                }
            }
            if (end != LuaPattern.NO_MATCH && end > at) {
                at = end;
            } else if (at < text.length()) {
                result.write(text.bytes()[at++]);
            } else {
                break;
            }
            if (anchored) {
                break;
            }
        }
        if (at < text.length()) {
            result.write(text.bytes(), at, text.length());
        }
        return new Object[] {result.result(), (double) count};
    }

    /// Writes what a table has for a match, or what a function returns for it.
    private static void lookUp(
            LuaState state,
            LuaPattern matcher,
            @Nullable Object replacement,
            LuaBuffer result,
            int start,
            int end) {
        Object value =
                replacement instanceof LuaFunction function
                        ? LuaFunction.first(state.nested(function, matcher.all(start, end)))
                        : Ops.index(replacement, matcher.capture(0, start, end), state, null);
        if (Ops.isTrue(value)) {
            write(result, value);
        } else {
            matcher.writeWhole(result, start, end);
        }
    }

    private static void write(LuaBuffer result, @Nullable Object value) {
        switch (value) {
            case LuaString s -> result.write(s);
            case Double d -> result.write(LuaNumbers.text(d));
            case null, default ->
                    throw LuaError.inBuiltin(
                            "invalid replacement value (a " + Ops.typeName(value) + ")");
        }
    }

    /// Writes a replacement in which `%1` stands for a capture.
    private static void expand(
            LuaState state,
            LuaPattern matcher,
            LuaString template,
            LuaBuffer result,
            int start,
            int end) {
        byte[] bytes = template.bytes();

        int at = 0;
        while (at < bytes.length) {
            if (bytes[at] != '%') {
                result.write(bytes[at++]);
                continue;
            }
            int c = at + 1 < bytes.length ? bytes[at + 1] : 0;
            at += 2;
            state.step();
            if (c < '0' || c > '9') {
                result.write(c);
            } else if (c == '0') {
                matcher.writeWhole(result, start, end);
            } else {
                write(result, matcher.capture(c - '1', start, end));
            }
        }
    }
}
