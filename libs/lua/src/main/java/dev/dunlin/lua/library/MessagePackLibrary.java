// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import static dev.dunlin.lua.library.Libraries.add;

import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaResults;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Ops;

/// The table `cmsgpack`.
final class MessagePackLibrary {
    private MessagePackLibrary() {}

    static void open(LuaState state) {
        LuaTable library = Libraries.table(state, "cmsgpack");
        library.set(LuaString.of("_NAME"), LuaString.of("cmsgpack"));
        library.set(LuaString.of("_VERSION"), LuaString.of("lua-cmsgpack 0.4.0"));
        library.set(
                LuaString.of("_COPYRIGHT"),
                LuaString.of("Copyright (C) 2012, Salvatore Sanfilippo"));
        library.set(
                LuaString.of("_DESCRIPTION"), LuaString.of("MessagePack C implementation for Lua"));
        add(library, "pack", arguments -> pack(state, arguments));
        add(library, "unpack", args -> unpack(state, args, 0, 0));
        add(library, "unpack_one", args -> unpack(state, args, 1, args.integer(1, 0)));
        add(
                library,
                "unpack_limit",
                args -> unpack(state, args, args.integer(1), args.integer(2, 0)));
    }

    private static Object pack(LuaState state, Arguments arguments) {
        if (arguments.count() == 0) {
            throw arguments.bad(-1, "MessagePack pack needs input.");
        }
        var writer = new MessagePackWriter(state);
        for (Object value : arguments.all()) {
            writer.write(value, 0);
        }
        return writer.result();
    }

    /// @param limit how many values to read; 0, with an offset of 0, for all
    private static Object unpack(LuaState state, Arguments arguments, int limit, int offset) {
        byte[] data = arguments.string(0).bytes();
        if (offset < 0 || limit < 0) {
            throw LuaError.inBuiltin(
                    "Invalid request to unpack with offset of "
                            + offset
                            + " and limit of "
                            + data.length
                            + ".");
        }
        if (offset > data.length) {
            throw LuaError.inBuiltin(
                    "Start offset " + offset + " greater than input length " + data.length + ".");
        }
        boolean all = limit == 0 && offset == 0;
        var reader = new MessagePackReader(state, data, offset);
        var values = new LuaResults(state);
        while (reader.hasMore() && (all || values.count() < limit)) {
            values.add(reader.read());
        }
        Object[] next = {reader.hasMore() ? (double) reader.position() : -1.0};
        return all ? values.toArray() : Ops.join(next, values.toArray(), state);
    }
}
