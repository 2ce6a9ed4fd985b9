// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import static dev.dunlin.lua.library.Libraries.add;

import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.Builtin;
import dev.dunlin.lua.Closure;
import dev.dunlin.lua.LuaCoroutine;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Ops;
import org.jspecify.annotations.Nullable;

/// The table `coroutine`.
final class CoroutineLibrary {
    private CoroutineLibrary() {}

    static void open(LuaState state) {
        LuaTable coroutine = Libraries.table(state, "coroutine");
        add(coroutine, "create", args -> create(state, args));
        add(coroutine, "running", _ -> state.coroutine());
        add(coroutine, "status", args -> LuaString.of(coroutine(args).status()));
        coroutine.set(LuaString.of("yield"), LuaCoroutine.YIELD);
        add(coroutine, "resume", arguments -> resume(state, arguments));
        add(
                coroutine,
                "wrap",
                arguments -> {
                    var wrapped = create(state, arguments);
                    return new Builtin("wrap", inner -> resumeWrapped(state, wrapped, inner));
                });
    }

    private static LuaCoroutine create(LuaState state, Arguments arguments) {
        if (arguments.get(0) instanceof Closure function) {
            return new LuaCoroutine(state, function);
        }
        throw arguments.bad(0, "Lua function expected");
    }

    private static LuaCoroutine coroutine(Arguments arguments) {
        if (arguments.get(0) instanceof LuaCoroutine coroutine) {
            return coroutine;
        }
        throw arguments.bad(0, "coroutine expected");
    }

    private static Object resume(LuaState state, Arguments arguments) {
        LuaCoroutine coroutine = coroutine(arguments);
        try {
            return Ops.join(new Object[] {true}, coroutine.resume(arguments.from(1, state)), state);
        } catch (LuaError e) {
            return new Object[] {false, e.value()};
        }
    }

    /// An error is raised again, with the place of the caller.
    private static @Nullable Object resumeWrapped(
            LuaState state, LuaCoroutine coroutine, Arguments arguments) {
        try {
            return coroutine.resume(arguments.all());
        } catch (LuaError e) {
            throw LuaError.raised(e.value(), e.isNoMemory() ? 0 : 1, state);
        }
    }
}
