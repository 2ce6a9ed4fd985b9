// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// A function that was written in Lua. All functions of one script share a generated class and differ by their number.
public abstract class Closure extends LuaFunction {
    /// What a function takes, and each of its outer variables with its cell.
    private static final int PART_BYTES = 40;

    public final LuaState state;
    public final int number;

    /// The variables of outer functions that this one uses: a [Cell] for each that changes, the value of each that does not.
    public final Object[] outer;

    protected Closure(LuaState state, int number, Object[] outer) {
        state.allocate((1L + outer.length) * PART_BYTES);
        this.state = state;
        this.number = number;
        this.outer = outer;
    }

    /// {@return another function of the same script}
    public abstract Closure create(LuaState newState, int newNumber, Object[] newOuter);

    /// Same as [#callAll], but the result may be a [PendingCall].
    public abstract @Nullable Object begin(Object[] arguments);

    /// {@return all functions of the script for the interpreter, by their numbers}
    ///
    /// @throws LuaError when they have to be written first, and the heap has no room
    public abstract Routine[] routines();
}
