// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One call of a function in the [Interpreter]. It is on the heap, so it can outlast the Java methods that ran it.
///
/// Thread: owned by the thread that runs the script.
final class CallFrame {
    private static final int OBJECT_BYTES = 80;

    final Closure function;

    /// All functions of the script. A compiled script keeps them only while a frame does.
    private final Routine[] script;

    final @Nullable CallFrame caller;
    final int depth;

    /// Whether it has replaced the function that called it.
    final boolean isTailCall;

    /// The values of `...`.
    final Object[] more;

    final Object[] slots;

    /// How many slots are in use.
    int height;

    /// The next instruction.
    int next;

    CallFrame(
            Closure function, Object[] arguments, @Nullable CallFrame caller, boolean isTailCall) {
        this.function = function;
        this.script = function.routines();
        this.caller = caller;
        this.depth = caller == null ? 1 : caller.depth + 1;
        this.isTailCall = isTailCall;
        Routine routine = routine();
        function.state.allocate(OBJECT_BYTES);
        this.slots = function.state.newValues(routine.slots());
        this.height = routine.parameters();
        System.arraycopy(arguments, 0, slots, 0, Math.min(height, arguments.length));
        this.more =
                routine.takesMore()
                        ? Ops.rest(arguments, height, function.state)
                        : LuaFunction.NONE;
    }

    Routine routine() {
        return script[function.number];
    }

    /// {@return the place of the instruction that runs}
    LuaError.Place place() {
        return new LuaError.Place(routine().source(), routine().lines()[Math.max(0, next - 1)]);
    }

    void push(@Nullable Object value) {
        slots[height++] = value;
    }

    /// Clears the slot, so that it does not keep a large value from being collected.
    @Nullable Object pop() {
        Object value = slots[--height];
        slots[height] = null;
        return value;
    }

    /// Pops a value whose type the code has made sure of.
    <T> T pop(Class<T> type) {
        return type.cast(Objects.requireNonNull(pop()));
    }

    <T> T at(int slot, Class<T> type) {
        return type.cast(Objects.requireNonNull(slots[slot]));
    }

    void truncate(int kept) {
        while (height > kept) {
            slots[--height] = null;
        }
    }
}
