// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A coroutine: a function that can stop in the middle and go on later.
///
/// It runs in an [Interpreter] of its own, on the thread that resumes it. While it is suspended it is only objects on the heap.
///
/// Thread: owned by the thread that runs the script.
public final class LuaCoroutine {
    /// `coroutine.yield`. The interpreter of a coroutine suspends in place of calling it, so a call means that nothing can be suspended.
    public static final Builtin YIELD =
            new Builtin(
                    "yield",
                    _ -> {
                        throw LuaError.of(
                                LuaString.of("attempt to yield across metamethod/C-call boundary"));
                    });

    private static final int OBJECT_BYTES = 96;

    private enum Status {
        SUSPENDED,
        RUNNING,
        NORMAL,
        DEAD
    }

    private final LuaState state;
    private final Closure function;
    private Status status = Status.SUSPENDED;

    /// Null unless it has yielded.
    private @Nullable Interpreter suspended;

    public LuaCoroutine(LuaState state, Closure function) {
        state.allocate(OBJECT_BYTES);
        this.state = state;
        this.function = function;
    }

    public String status() {
        return status.name().toLowerCase(Locale.ROOT);
    }

    /// Runs the coroutine until it yields or ends. {@return what it yields or returns}
    ///
    /// @throws LuaError when the coroutine ends with an error, or cannot be resumed
    public @Nullable Object resume(Object[] arguments) {
        if (status != Status.SUSPENDED) {
            throw LuaError.of(LuaString.of("cannot resume " + status() + " coroutine"));
        }
        state.enterBuiltin();
        LuaCoroutine resumer = state.coroutine();
        if (resumer != null) {
            resumer.status = Status.NORMAL;
        }
        status = Status.RUNNING;
        state.coroutine(this);
        try {
            return state.protect(() -> run(arguments));
        } finally {
            status = suspended == null ? Status.DEAD : Status.SUSPENDED;
            state.leaveBuiltin();
            state.coroutine(resumer);
            if (resumer != null) {
                resumer.status = Status.RUNNING;
            }
        }
    }

    private @Nullable Object run(Object[] arguments) {
        Interpreter interpreter = suspended;
        suspended = null;
        Object results;
        if (interpreter == null) {
            interpreter = new Interpreter(state, true);
            results = interpreter.call(function, arguments);
        } else {
            results = interpreter.resume(arguments);
        }
        if (interpreter.innermost() != null) {
            suspended = interpreter;
        }
        return results;
    }
}
