// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Ops;
import org.jspecify.annotations.Nullable;

/// `table.sort`: the quicksort of Lua 5.1, step by step. Elements that compare as equal end up in the same order as there, and the
/// script's own function is asked the same questions.
final class TableSort {
    private final LuaState state;
    private final LuaTable table;
    private final @Nullable LuaFunction order;

    /// @param order null for the operator `<`
    TableSort(LuaState state, LuaTable table, @Nullable LuaFunction order) {
        this.state = state;
        this.table = table;
        this.order = order;
    }

    private boolean isLess(@Nullable Object a, @Nullable Object b) {
        state.step();
        return order == null
                ? Ops.less(a, b, state)
                : Ops.isTrue(LuaFunction.first(state.nested(order, new Object[] {a, b})));
    }

    /// Puts the smaller of two elements first.
    private void sortPair(int low, int high) {
        Object a = table.get(low);
        Object b = table.get(high);
        if (isLess(b, a)) {
            table.set(low, b);
            table.set(high, a);
        }
    }

    private void swap(int i, int j) {
        Object a = table.get(i);
        table.set(i, table.get(j));
        table.set(j, a);
    }

    void sort(int from, int to) {
        int low = from;
        int high = to;
        while (low < high) {
            sortPair(low, high);
            if (high - low == 1) {
                return;
            }
            int middle = (low + high) >>> 1;
            if (isLess(table.get(middle), table.get(low))) {
                swap(middle, low);
            } else if (isLess(table.get(high), table.get(middle))) {
                swap(middle, high);
            }
            if (high - low == 2) {
                return;
            }
            int border = partition(low, high, middle);
            // The smaller part is sorted by a call, the larger one by this loop, so that few calls
            // are open at a time.
            if (border - low < high - border) {
                sort(low, border - 1);
                low = border + 1;
            } else {
                sort(border + 1, high);
                high = border - 1;
            }
        }
    }

    /// Moves smaller elements before the middle one and larger ones after it.
    ///
    /// @return where the middle one is then
    private int partition(int low, int high, int middle) {
        Object pivot = table.get(middle);
        swap(middle, high - 1);
        int i = low;
        int j = high - 1;
        while (true) {
            while (isLess(table.get(++i), pivot)) {
                requireWithin(i <= high);
            }
            while (isLess(pivot, table.get(--j))) {
                requireWithin(j >= low);
            }
            if (j < i) {
                swap(high - 1, i);
                return i;
            }
            swap(i, j);
        }
    }

    private static void requireWithin(boolean within) {
        if (!within) {
            throw LuaError.inBuiltin("invalid order function for sorting");
        }
    }
}
