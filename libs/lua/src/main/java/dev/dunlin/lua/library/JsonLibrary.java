// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import static dev.dunlin.lua.library.Libraries.add;

import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Userdata;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;

/// The table `cjson`. Each instance has options of its own, which scripts can change.
final class JsonLibrary {
    private static final int DIGITS_MAX = 16;

    /// Limits nesting whatever the options say, so that the stack has room.
    static final int DEPTH_MAX = 10_000;

    /// In the metatable of a table that is encoded as an array even when it is empty.
    static final LuaString IS_ARRAY = LuaString.of("__is_cjson_array");

    private JsonLibrary() {}

    /// The options of one instance.
    static final class Options {
        int encodeDepthMax = 1000;
        int decodeDepthMax = 1000;
        int digits = 14;

        /// Whether a table with too many gaps becomes an object; if not, it is an error.
        boolean convertSparse;

        /// How many times as many gaps as elements a table may have, and from which size on that counts.
        int sparseRatio = 2;

        int sparseSafe = 10;
        boolean keepBuffer = true;
        boolean decodeInvalid = true;

        /// Whether decoded arrays get a metatable with [#IS_ARRAY].
        boolean marksArrays;

        Invalid encodeInvalid = Invalid.ERROR;
    }

    /// What happens to numbers that JSON does not have.
    enum Invalid {
        ERROR,
        TEXT,
        NULL
    }

    static void open(LuaState state) {
        state.globals.set(LuaString.of("cjson"), create(state));
    }

    private static LuaTable create(LuaState state) {
        var options = new Options();
        var json = new LuaTable(state);
        json.set(LuaString.of("_NAME"), LuaString.of("cjson"));
        json.set(LuaString.of("_VERSION"), LuaString.of("2.1.0"));
        json.set(LuaString.of("null"), Userdata.NULL);
        add(json, "new", _ -> create(state));
        add(
                json,
                "encode",
                arguments -> {
                    requireOne(arguments);
                    return new JsonWriter(state, options).write(arguments.get(0));
                });
        add(
                json,
                "decode",
                arguments -> {
                    requireOne(arguments);
                    return new JsonReader(state, options, arguments.string(0).bytes()).read();
                });
        addOptions(json, options);
        return json;
    }

    private static void requireOne(Arguments arguments) {
        if (arguments.count() != 1) {
            throw arguments.bad(0, "expected 1 argument");
        }
    }

    private static void addOptions(LuaTable json, Options options) {
        number(
                json,
                "encode_max_depth",
                () -> options.encodeDepthMax,
                value -> options.encodeDepthMax = value,
                Integer.MAX_VALUE);
        number(
                json,
                "decode_max_depth",
                () -> options.decodeDepthMax,
                value -> options.decodeDepthMax = value,
                Integer.MAX_VALUE);
        number(
                json,
                "encode_number_precision",
                () -> options.digits,
                value -> options.digits = value,
                DIGITS_MAX);
        add(
                json,
                "encode_keep_buffer",
                args -> {
                    options.keepBuffer = flag(args, options.keepBuffer);
                    return options.keepBuffer;
                });
        add(
                json,
                "decode_invalid_numbers",
                args -> {
                    options.decodeInvalid = flag(args, options.decodeInvalid);
                    return options.decodeInvalid;
                });
        add(
                json,
                "decode_array_with_array_mt",
                args -> {
                    options.marksArrays = flag(args, options.marksArrays);
                    return options.marksArrays;
                });
        add(json, "encode_invalid_numbers", args -> encodeInvalid(args, options));
        add(
                json,
                "encode_sparse_array",
                args -> {
                    options.convertSparse = flag(args, options.convertSparse);
                    options.sparseRatio =
                            option(args, 1, options.sparseRatio, 0, Integer.MAX_VALUE);
                    options.sparseSafe = option(args, 2, options.sparseSafe, 0, Integer.MAX_VALUE);
                    return new Object[] {
                        options.convertSparse,
                        (double) options.sparseRatio,
                        (double) options.sparseSafe
                    };
                });
    }

    /// Adds a function that returns an option, and changes it when called with a number.
    private static void number(
            LuaTable json, String name, IntSupplier option, IntConsumer change, int max) {
        add(
                json,
                name,
                args -> {
                    change.accept(option(args, 0, option.getAsInt(), 1, max));
                    return (double) option.getAsInt();
                });
    }

    private static int option(Arguments arguments, int number, int old, int min, int max) {
        if (arguments.isNil(number)) {
            return old;
        }
        int value = arguments.integer(number);
        if (value < min || value > max) {
            throw arguments.bad(number, "expected integer between " + min + " and " + max);
        }
        return value;
    }

    private static boolean flag(Arguments arguments, boolean old) {
        return switch (arguments.get(0)) {
            case null -> old;
            case Boolean value -> value;
            default ->
                    switch (arguments.string(0).toString()) {
                        case "on" -> true;
                        case "off" -> false;
                        default ->
                                throw arguments.bad(
                                        0, "invalid option '" + arguments.string(0) + "'");
                    };
        };
    }

    private static Object encodeInvalid(Arguments arguments, Options options) {
        if (LuaString.of("null").equals(arguments.get(0))) {
            options.encodeInvalid = Invalid.NULL;
        } else if (!arguments.isNil(0)) {
            options.encodeInvalid = flag(arguments, false) ? Invalid.TEXT : Invalid.ERROR;
        }
        return switch (options.encodeInvalid) {
            case ERROR -> false;
            case TEXT -> true;
            case NULL -> LuaString.of("null");
        };
    }
}
