// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// A function of a script that was not compiled.
public final class InterpretedClosure extends Closure {
    private final Routine[] routines;

    public InterpretedClosure(LuaState state, int number, Object[] outer, Routine[] routines) {
        super(state, number, outer);
        this.routines = routines;
    }

    @Override
    public Closure create(LuaState newState, int newNumber, Object[] newOuter) {
        return new InterpretedClosure(newState, newNumber, newOuter, routines);
    }

    @Override
    public Routine[] routines() {
        return routines;
    }

    @Override
    public @Nullable Object begin(Object[] arguments) {
        return callAll(arguments);
    }

    @Override
    public @Nullable Object callAll(Object[] arguments) {
        return new Interpreter(state, false).call(this, arguments);
    }
}
