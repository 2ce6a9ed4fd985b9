// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// A call of a Lua function that has not begun yet. It is not a value of Lua.
///
/// The JVM has no tail calls. So a function that ends with `return f(x)` returns this in place of its results, and its caller makes the call.
public final class PendingCall {
    final Closure function;
    final Object[] arguments;

    private PendingCall(Closure function, Object[] arguments) {
        this.function = function;
        this.arguments = arguments;
    }

    /// {@return a pending call, or the results if the function is not written in Lua} Such a function runs at once, because its errors name
    /// the line of its caller.
    ///
    /// @param what see [Ops]
    public static @Nullable Object of(
            @Nullable Object function, Object[] arguments, LuaState state, @Nullable String what) {
        if (function instanceof Closure closure) {
            return new PendingCall(closure, arguments);
        }
        if (function instanceof LuaFunction builtin) {
            return builtin.callAll(arguments);
        }
        return of(
                Ops.callHandler(function, state, what),
                Ops.join(new Object[] {function}, arguments, state),
                state,
                what);
    }

    /// {@return the results of a function, after the tail calls that it has left}
    public static @Nullable Object finish(@Nullable Object results) {
        return results instanceof PendingCall call ? call.run() : results;
    }

    /// [LuaStack] knows this method by its name.
    private @Nullable Object run() {
        Object results = this;
        while (results instanceof PendingCall call) {
            results = call.function.begin(call.arguments);
        }
        return results;
    }
}
