// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs coroutines, scripts that have not run much yet, and those that are too long for a class of the JVM (ADR 19).
///
/// A call of a Lua function takes a [CallFrame] and none of the JVM's stack, so a coroutine yields by simply returning from here. Builtins
/// and metamethods are Java calls. What they call in turn cannot yield, as in Lua 5.1.
///
/// Thread: owned by the thread that runs the script.
final class Interpreter {
    /// How deep calls may be, as in Lua.
    private static final int DEPTH_MAX = 20_000;

    /// What the methods of this class take of the JVM's stack; see [LuaState#enter].
    private static final int STACK_VARIABLES = 40;

    /// The innermost interpreter that runs, for [LuaStack].
    private static final ThreadLocal<@Nullable Interpreter> RUNNING = new ThreadLocal<>();

    private final LuaState state;
    final boolean isCoroutine;

    /// The innermost call; null when the function has returned.
    private @Nullable CallFrame innermost;

    /// The interpreter that was running when this one was called or resumed.
    private @Nullable Interpreter enclosing;

    Interpreter(LuaState state, boolean isCoroutine) {
        this.state = state;
        this.isCoroutine = isCoroutine;
    }

    static @Nullable Interpreter running() {
        return RUNNING.get();
    }

    @Nullable Interpreter enclosing() {
        return enclosing;
    }

    @Nullable CallFrame innermost() {
        return innermost;
    }

    /// {@return what the function returns or yields}
    @Nullable Object call(Closure function, Object[] arguments) {
        innermost = new CallFrame(function, arguments, null, false);
        return run();
    }

    /// Continues after a yield, which returns `values`. {@return what the function returns or yields}
    @Nullable Object resume(Object[] values) {
        Objects.requireNonNull(innermost).push(values);
        return run();
    }

    private @Nullable Object run() {
        state.enter(STACK_VARIABLES);
        enclosing = RUNNING.get();
        RUNNING.set(this);
        try {
            return runFrames();
        } finally {
            RUNNING.set(enclosing);
            enclosing = null;
            state.leave(STACK_VARIABLES);
        }
    }

    /// [LuaStack] knows this method by its name.
    @SuppressWarnings("ReferenceEquality") // It is about the very same function.
    private @Nullable Object runFrames() {
        CallFrame frame = Objects.requireNonNull(innermost);
        while (true) {
            Opcode opcode = Instructions.runUntilCallOrReturn(frame, state);
            if (opcode == Opcode.RETURN) {
                Object results = frame.pop();
                innermost = frame.caller;
                if (frame.caller == null) {
                    return results;
                }
                frame = frame.caller;
                frame.push(results);
                continue;
            }
            Object[] arguments = frame.pop(Object[].class);
            Object function = frame.pop();
            if (isCoroutine && function == LuaCoroutine.YIELD) {
                return arguments;
            }
            Routine routine = frame.routine();
            var what = (String) routine.constants()[routine.operands()[frame.next - 1]];
            Object results = PendingCall.of(function, arguments, state, what);
            if (results instanceof PendingCall call) {
                frame = enter(call, frame, opcode == Opcode.TAIL_CALL);
                innermost = frame;
            } else {
                frame.push(results);
            }
        }
    }

    private static CallFrame enter(PendingCall call, CallFrame from, boolean isTailCall) {
        if (!isTailCall && from.depth >= DEPTH_MAX) {
            throw LuaError.inOperator("stack overflow");
        }
        return new CallFrame(
                call.function, call.arguments, isTailCall ? from.caller : from, isTailCall);
    }
}
