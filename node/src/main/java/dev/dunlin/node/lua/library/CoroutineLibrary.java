// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lua.library;

import static dev.dunlin.node.lua.library.Libraries.add;

import dev.dunlin.node.lua.Arguments;
import dev.dunlin.node.lua.Builtin;
import dev.dunlin.node.lua.LuaCoroutine;
import dev.dunlin.node.lua.LuaError;
import dev.dunlin.node.lua.LuaState;
import dev.dunlin.node.lua.LuaString;
import dev.dunlin.node.lua.LuaTable;
import dev.dunlin.node.lua.Ops;
import org.jspecify.annotations.Nullable;

/// The table `coroutine`.
final class CoroutineLibrary {
    private CoroutineLibrary() {}

    static void open(LuaState state) {
        LuaTable coroutine = Libraries.table(state, "coroutine");
        add(coroutine, "create", args -> new LuaCoroutine(state, args.function(0)));
        add(coroutine, "running", _ -> state.coroutine());
        add(coroutine, "status", args -> LuaString.of(coroutine(args).status()));
        add(coroutine, "yield", arguments -> suspend(state, arguments));
        add(coroutine, "resume", arguments -> resume(state, arguments));
        add(
                coroutine,
                "wrap",
                arguments -> {
                    var wrapped = new LuaCoroutine(state, arguments.function(0));
                    return new Builtin("wrap", inner -> wrapped.resume(inner.all()));
                });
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

    private static @Nullable Object suspend(LuaState state, Arguments arguments) {
        LuaCoroutine running = state.coroutine();
        if (running == null) {
            throw LuaError.inBuiltin("attempt to yield across metamethod/C-call boundary");
        }
        return running.suspend(arguments.all());
    }
}
