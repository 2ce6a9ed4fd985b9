// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import dev.dunlin.lua.Builtin;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;

/// Puts all libraries into the global variables of a state.
public final class Libraries {
    private Libraries() {}

    public static void open(LuaState state) {
        BaseLibrary.open(state);
        StringLibrary.open(state);
        TableLibrary.open(state);
        MathLibrary.open(state);
        CoroutineLibrary.open(state);
        BitLibrary.open(state);
        JsonLibrary.open(state);
        MessagePackLibrary.open(state);
        StructLibrary.open(state);
    }

    /// {@return a new table in the global variables}
    static LuaTable table(LuaState state, String name) {
        var table = new LuaTable(state);
        state.globals.set(LuaString.of(name), table);
        return table;
    }

    /// Adds a function to a library.
    static Builtin add(LuaTable library, String name, Builtin.Body body) {
        var function = new Builtin(name, body);
        library.set(LuaString.of(name), function);
        return function;
    }
}
