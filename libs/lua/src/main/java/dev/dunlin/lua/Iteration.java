// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// One run of a `for ... in` loop. Tables are walked directly when the loop uses `next` or the iterator of `ipairs`; any other function is
/// called for each round.
@SuppressWarnings("ReferenceEquality") // It is about the very same function or array.
public final class Iteration {
    private final LuaState state;
    private final @Nullable Object function;
    private final @Nullable Object subject;
    private final @Nullable LuaTable pairs;
    private final @Nullable LuaTable elements;
    private @Nullable Object layout;
    private int place = -1;
    private int index;
    private @Nullable Object key;
    private @Nullable Object value;
    private @Nullable Object results;

    private Iteration(
            LuaState state,
            @Nullable Object function,
            @Nullable Object subject,
            @Nullable Object start) {
        this.state = state;
        this.function = function;
        this.subject = subject;
        this.key = start;
        LuaTable table = subject instanceof LuaTable t ? t : null;
        this.pairs = function == state.next() && start == null ? table : null;
        this.elements =
                function == state.nextElement() && start instanceof Double d && d == 0
                        ? table
                        : null;
        this.layout = table == null ? null : table.layout();
    }

    /// @param values the function, its subject and the first key, as the expressions after `in` have returned them
    public static Iteration of(@Nullable Object values, LuaState state) {
        return new Iteration(
                state,
                LuaFunction.result(values, 0),
                LuaFunction.result(values, 1),
                LuaFunction.result(values, 2));
    }

    /// Goes on to the next round.
    ///
    /// @return false when there is none
    public boolean next() {
        LuaTable table = pairs;
        if (table != null) {
            if (table.layout() != layout) {
                // The script has added keys, so the last one is at another place now.
                layout = table.layout();
                place = table.placeOfKey(key);
            }
            place = table.after(place);
            if (place < 0) {
                return false;
            }
            key = table.keyAt(place);
            value = table.valueAt(place);
            return true;
        }
        table = elements;
        if (table != null) {
            value = table.get(++index);
            key = (double) index;
            return value != null;
        }
        results = Ops.call(function, subject, key, state, null);
        key = LuaFunction.first(results);
        value = LuaFunction.result(results, 1);
        return key != null;
    }

    public @Nullable Object key() {
        return key;
    }

    public @Nullable Object value() {
        return value;
    }

    /// {@return the value of a third or later variable}
    public @Nullable Object other(int number) {
        return pairs != null || elements != null ? null : LuaFunction.result(results, number);
    }
}
