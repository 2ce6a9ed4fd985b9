// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// Collects the results of a function whose number is not known beforehand. Its memory counts as the script's before it is taken.
///
/// Thread: owned by the thread that runs the script.
public final class LuaResults {
    private static final int FIRST_COUNT = 4;

    private final LuaState state;
    private Object[] values;
    private int count;

    public LuaResults(LuaState state) {
        this.state = state;
        this.values = state.newValues(FIRST_COUNT);
    }

    public int count() {
        return count;
    }

    public void add(@Nullable Object value) {
        state.step();
        if (count == values.length) {
            values = copy(count + count / 2);
        }
        values[count++] = value;
    }

    /// {@return the value that was added last, nil when there is none}
    public @Nullable Object removeLast() {
        return count == 0 ? null : values[--count];
    }

    public Object[] toArray() {
        return copy(count);
    }

    private Object[] copy(int length) {
        Object[] copy = state.newValues(length);
        System.arraycopy(values, 0, copy, 0, count);
        return copy;
    }
}
