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
import dev.dunlin.lua.compile.Compiler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions without a table of their own: `pairs`, `pcall`, `tostring` and so on.
final class BaseLibrary {
    private static final LuaString TO_STRING = LuaString.of("__tostring");
    private static final LuaString METATABLE = LuaString.of("__metatable");
    private static final LuaString COUNT = LuaString.of("#");
    private static final LuaString ASSERTION_FAILED = LuaString.of("assertion failed!");
    private static final LuaString HANDLER_FAILED = LuaString.of("error in error handling");

    /// How often `xpcall` calls a handler that fails. Lua stops at about as many.
    private static final int HANDLER_CALLS_MAX = 200;

    /// How many values `unpack` and `string.byte` return at most.
    static final int RESULTS_MAX = 1_000_000;

    /// How much of a script's text its name may show, when it has no other.
    private static final int NAME_MAX = 43;

    private static final List<String> COLLECTOR_OPTIONS =
            List.of("stop", "restart", "collect", "count", "step", "setpause", "setstepmul");

    private BaseLibrary() {}

    static void open(LuaState state) {
        LuaTable globals = state.globals;
        globals.set(LuaString.of("_G"), globals);
        globals.set(LuaString.of("_VERSION"), LuaString.of("Lua 5.1"));
        add(globals, "assert", arguments -> assertTrue(state, arguments));
        add(globals, "collectgarbage", arguments -> collectGarbage(state, arguments));
        add(globals, "error", arguments -> error(state, arguments));
        add(globals, "gcinfo", _ -> (double) (state.takenBytes() >> 10));
        add(globals, "getmetatable", arguments -> getMetatable(state, arguments));
        add(globals, "load", arguments -> load(state, arguments));
        add(globals, "loadstring", arguments -> loadString(state, arguments));
        add(globals, "pcall", arguments -> protectedCall(state, arguments));
        add(globals, "rawequal", args -> Ops.rawEqual(args.any(0), args.any(1)));
        add(globals, "rawget", arguments -> arguments.table(0).get(arguments.any(1)));
        add(globals, "rawset", arguments -> rawSet(state, arguments));
        add(globals, "select", arguments -> select(state, arguments));
        add(globals, "setmetatable", BaseLibrary::setMetatable);
        add(globals, "tonumber", BaseLibrary::toNumber);
        add(globals, "tostring", arguments -> text(state, arguments.any(0)));
        add(globals, "type", args -> LuaString.of(Ops.typeName(args.any(0))));
        add(globals, "unpack", arguments -> unpack(state, arguments));
        add(globals, "xpcall", arguments -> callWithHandler(state, arguments));
        Builtin next = add(globals, "next", BaseLibrary::next);
        var nextElement = new Builtin("ipairs", BaseLibrary::nextElement);
        add(globals, "pairs", args -> new Object[] {next, args.table(0), null});
        add(globals, "ipairs", args -> new Object[] {nextElement, args.table(0), 0.0});
        state.iterators(next, nextElement);
    }

    private static @Nullable Object assertTrue(LuaState state, Arguments arguments) {
        if (!Ops.isTrue(arguments.any(0))) {
            throw LuaError.raised(
                    arguments.isNil(1) ? ASSERTION_FAILED : arguments.string(1), 1, state);
        }
        return arguments.all();
    }

    private static Object error(LuaState state, Arguments arguments) {
        throw LuaError.raised(arguments.get(0), arguments.integer(1, 1), state);
    }

    private static Object collectGarbage(LuaState state, Arguments arguments) {
        String option = arguments.isNil(0) ? "collect" : arguments.string(0).toString();
        if (!COLLECTOR_OPTIONS.contains(option)) {
            throw arguments.bad(0, "invalid option '" + option + "'");
        }
        // The JVM collects garbage when it has to, so there is nothing to do here.
        return switch (option) {
            case "count" -> state.takenBytes() / 1024.0;
            case "step" -> true;
            default -> 0.0;
        };
    }

    private static @Nullable Object getMetatable(LuaState state, Arguments arguments) {
        LuaTable metatable = state.metatable(arguments.any(0));
        if (metatable == null) {
            return null;
        }
        Object shown = metatable.get(METATABLE);
        return shown == null ? metatable : shown;
    }

    private static Object setMetatable(Arguments arguments) {
        LuaTable table = arguments.table(0);
        Object metatable = arguments.get(1);
        if (arguments.count() < 2 || !(metatable == null || metatable instanceof LuaTable)) {
            throw arguments.bad(1, "nil or table expected");
        }
        LuaTable old = table.metatable();
        if (old != null && old.get(METATABLE) != null) {
            throw LuaError.inBuiltin("cannot change a protected metatable");
        }
        Ops.requireWritable(table);
        table.metatable((LuaTable) metatable);
        return table;
    }

    private static Object rawSet(LuaState state, Arguments arguments) {
        state.step();
        LuaTable table = arguments.table(0);
        Ops.requireWritable(table);
        table.set(arguments.any(1), arguments.any(2));
        return table;
    }

    private static Object next(Arguments arguments) {
        LuaTable table = arguments.table(0);
        int place = table.after(table.placeOfKey(arguments.get(1)));
        return place < 0
                ? new Object[] {null}
                : new Object[] {table.keyAt(place), table.valueAt(place)};
    }

    private static Object nextElement(Arguments arguments) {
        int index = arguments.integer(1) + 1;
        Object value = arguments.table(0).get(index);
        return value == null ? LuaFunction.NONE : new Object[] {(double) index, value};
    }

    private static Object select(LuaState state, Arguments arguments) {
        int count = arguments.count();
        if (COUNT.equals(arguments.get(0))) {
            return count - 1.0;
        }
        int first = arguments.integer(0);
        if (first < 0) {
            first += count;
        }
        if (first < 1) {
            throw arguments.bad(0, "index out of range");
        }
        return arguments.from(first, state);
    }

    private static Object unpack(LuaState state, Arguments arguments) {
        LuaTable table = arguments.table(0);
        int first = arguments.integer(1, 1);
        int last = arguments.isNil(2) ? table.length() : arguments.integer(2);
        if (first > last) {
            return LuaFunction.NONE;
        }
        long count = (long) last - first + 1;
        if (count > RESULTS_MAX) {
            throw LuaError.inBuiltin("too many results to unpack");
        }
        Object[] all = state.newValues((int) count);
        for (int i = 0; i < all.length; i++) {
            state.step();
            all[i] = table.get(first + i);
        }
        return all;
    }

    private static @Nullable Object toNumber(Arguments arguments) {
        int base = arguments.integer(1, 10);
        if (base == 10) {
            return LuaNumbers.convert(arguments.any(0));
        }
        LuaString numeral = arguments.string(0);
        if (numeral.length() > LuaNumbers.NUMERAL_BYTES_MAX) {
            throw arguments.bad(0, "longer than " + LuaNumbers.NUMERAL_BYTES_MAX + " characters");
        }
        String text =
                numeral.abbreviated(numeral.length()).strip().toLowerCase(java.util.Locale.ROOT);
        if (base < 2 || base > 36) {
            throw arguments.bad(1, "base out of range");
        }
        boolean negative = text.startsWith("-");
        String digits = negative || text.startsWith("+") ? text.substring(1) : text;
        if (base == 16 && digits.startsWith("0x")) {
            digits = digits.substring(2);
        }
        if (digits.isEmpty() || !digits.chars().allMatch(c -> Character.digit(c, base) >= 0)) {
            return null;
        }
        // As in C, a number that is too large becomes the largest, and a negative one starts from
        // above.
        var value = new java.math.BigInteger(digits, base);
        if (value.bitLength() > 64) {
            return 0x1p64;
        }
        return negative && value.signum() != 0
                ? java.math.BigInteger.ONE.shiftLeft(64).subtract(value).doubleValue()
                : value.doubleValue();
    }

    /// {@return what `tostring` returns}
    static @Nullable Object text(LuaState state, @Nullable Object value) {
        LuaTable metatable = state.metatable(value);
        if (metatable != null && metatable.get(TO_STRING) instanceof LuaFunction handler) {
            return LuaFunction.first(state.nested(handler, new Object[] {value}));
        }
        return value instanceof LuaString ? value : LuaString.of(Ops.rawText(value));
    }

    // Errors

    private static Object protectedCall(LuaState state, Arguments arguments) {
        Object function = arguments.any(0);
        try {
            Object results = state.protect(() -> call(state, function, arguments.from(1, state)));
            return Ops.join(new Object[] {true}, results, state);
        } catch (LuaError e) {
            return new Object[] {false, e.value()};
        }
    }

    private static Object callWithHandler(LuaState state, Arguments arguments) {
        Object function = arguments.get(0);
        Object handler = arguments.any(1);
        try {
            Object results = state.protect(() -> call(state, function, LuaFunction.NONE));
            return Ops.join(new Object[] {true}, results, state);
        } catch (LuaError e) {
            return new Object[] {false, handle(state, handler, e.value())};
        }
    }

    /// {@return the first result of the handler of `xpcall`} As in Lua, an error of the handler goes to the handler again.
    private static @Nullable Object handle(
            LuaState state, @Nullable Object handler, @Nullable Object error) {
        if (handler instanceof LuaFunction function) {
            Object[] arguments = {error};
            for (int i = 0; i < HANDLER_CALLS_MAX; i++) {
                try {
                    return LuaFunction.first(
                            state.protect(() -> state.nested(function, arguments.clone())));
                } catch (LuaError e) {
                    if (e.isNoMemory()) {
                        // Each further try could cost a garbage collection.
                        return e.value();
                    }
                    arguments[0] = e.value();
                }
            }
        }
        return HANDLER_FAILED;
    }

    private static @Nullable Object call(
            LuaState state, @Nullable Object function, Object[] arguments) {
        return function instanceof LuaFunction f
                ? state.nested(f, arguments)
                : Ops.callAll(function, arguments, state, null);
    }

    // Scripts within scripts

    private static Object loadString(LuaState state, Arguments arguments) {
        LuaString source = arguments.string(0);
        return compile(state, source, arguments.isNil(1) ? source : arguments.string(1));
    }

    private static Object load(LuaState state, Arguments arguments) {
        LuaFunction reader = arguments.function(0);
        String name = arguments.isNil(1) ? "=(load)" : arguments.string(1).toString();
        var source = new LuaBuffer(state);
        try {
            state.protect(() -> read(state, reader, source));
            return compile(state, source.result(), LuaString.of(name));
        } catch (LuaError e) {
            return new Object[] {null, e.value()};
        }
    }

    /// Calls the reader of `load` until it has no more text.
    private static LuaBuffer read(LuaState state, LuaFunction reader, LuaBuffer source) {
        while (true) {
            Object part = LuaFunction.first(state.nested(reader, LuaFunction.NONE));
            LuaString text =
                    switch (part) {
                        case null -> LuaString.EMPTY;
                        case LuaString string -> string;
                        case Double number -> LuaNumbers.text(number);
                        default -> throw LuaError.inBuiltin("reader function must return a string");
                    };
            if (text.length() == 0) {
                return source;
            }
            source.write(text);
        }
    }

    private static Object compile(LuaState state, LuaString source, LuaString name) {
        try {
            return Compiler.compile(source.bytes(), shown(name.toString()), state).code();
        } catch (LuaError e) {
            return new Object[] {null, e.value()};
        }
    }

    /// {@return how error messages call a script: its name without the first `@` or `=`, or the start of its text}
    private static String shown(String name) {
        if (name.startsWith("@") || name.startsWith("=")) {
            return name.substring(1);
        }
        int end = 0;
        while (end < name.length()
                && end < NAME_MAX
                && name.charAt(end) != '\n'
                && name.charAt(end) != '\r') {
            end++;
        }
        return "[string \"" + name.substring(0, end) + (end < name.length() ? "...\"]" : "\"]");
    }
}
