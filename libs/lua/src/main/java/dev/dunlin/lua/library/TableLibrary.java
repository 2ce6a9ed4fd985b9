// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import static dev.dunlin.lua.library.Libraries.add;

import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Ops;
import org.jspecify.annotations.Nullable;

/// The table `table`.
final class TableLibrary {
    private TableLibrary() {}

    static void open(LuaState state) {
        LuaTable table = Libraries.table(state, "table");
        add(table, "concat", arguments -> concat(state, arguments));
        add(table, "foreach", arguments -> forEach(state, arguments));
        add(table, "foreachi", arguments -> forEachElement(state, arguments));
        add(table, "getn", arguments -> (double) arguments.table(0).length());
        add(table, "insert", arguments -> insert(state, arguments));
        add(table, "maxn", TableLibrary::largestNumber);
        add(table, "remove", arguments -> remove(state, arguments));
        add(table, "setn", TableLibrary::obsolete);
        add(table, "sort", arguments -> sort(state, arguments));
    }

    private static Object concat(LuaState state, Arguments arguments) {
        LuaTable table = arguments.table(0);
        LuaString separator = arguments.isNil(1) ? LuaString.EMPTY : arguments.string(1);
        int first = arguments.integer(2, 1);
        int last = arguments.isNil(3) ? table.length() : arguments.integer(3);
        // Numbers are left out of the estimate, because their texts would have to be made twice.
        long bytes = 0;
        for (long i = first; i <= last && table.get((int) i) != null; i++) {
            state.step();
            bytes +=
                    (i > first ? separator.length() : 0)
                            + (table.get((int) i) instanceof LuaString s ? s.length() : 0L);
        }
        var result = new LuaBuffer(state, bytes);
        for (long i = first; i <= last; i++) {
            Object value = table.get((int) i);
            LuaString part =
                    switch (value) {
                        case LuaString s -> s;
                        case Double d -> LuaNumbers.text(d);
                        case null, default ->
                                throw LuaError.inBuiltin(
                                        "invalid value ("
                                                + Ops.typeName(value)
                                                + ") at index "
                                                + i
                                                + " in table for 'concat'");
                    };
            if (i > first) {
                result.write(separator);
            }
            result.write(part);
            state.step();
        }
        return result.result();
    }

    private static @Nullable Object forEach(LuaState state, Arguments arguments) {
        LuaTable table = arguments.table(0);
        LuaFunction function = arguments.function(1);
        Object key = null;
        while (true) {
            int place = table.after(table.placeOfKey(key));
            if (place < 0) {
                return LuaFunction.NONE;
            }
            key = table.keyAt(place);
            Object result =
                    LuaFunction.first(
                            state.nested(function, new Object[] {key, table.valueAt(place)}));
            if (result != null) {
                return result;
            }
        }
    }

    private static @Nullable Object forEachElement(LuaState state, Arguments arguments) {
        LuaTable table = arguments.table(0);
        LuaFunction function = arguments.function(1);
        int length = table.length();
        for (int i = 1; i <= length; i++) {
            Object result =
                    LuaFunction.first(
                            state.nested(function, new Object[] {(double) i, table.get(i)}));
            if (result != null) {
                return result;
            }
        }
        return LuaFunction.NONE;
    }

    private static Object insert(LuaState state, Arguments arguments) {
        LuaTable table = arguments.table(0);
        Ops.requireWritable(table);
        state.step();
        int end = table.length() + 1;
        switch (arguments.count()) {
            case 2 -> table.set(end, arguments.get(1));
            case 3 -> {
                int position = arguments.integer(1);
                for (int i = Math.max(end, position); i > position; i--) {
                    state.step();
                    table.set(i, table.get(i - 1));
                }
                table.set(position, arguments.get(2));
            }
            default -> throw LuaError.inBuiltin("wrong number of arguments to 'insert'");
        }
        return LuaFunction.NONE;
    }

    private static @Nullable Object remove(LuaState state, Arguments arguments) {
        LuaTable table = arguments.table(0);
        Ops.requireWritable(table);
        int length = table.length();
        int position = arguments.integer(1, length);
        if (position < 1 || position > length) {
            return LuaFunction.NONE;
        }
        Object removed = table.get(position);
        for (int i = position; i < length; i++) {
            state.step();
            table.set(i, table.get(i + 1));
        }
        table.set(length, null);
        return removed;
    }

    private static Object largestNumber(Arguments arguments) {
        LuaTable table = arguments.table(0);
        double max = 0;
        for (int place = table.after(-1); place >= 0; place = table.after(place)) {
            if (table.keyAt(place) instanceof Double number) {
                max = Math.max(max, number);
            }
        }
        return max;
    }

    private static Object obsolete(Arguments arguments) {
        LuaTable _ = arguments.table(0);
        throw LuaError.inBuiltin("'setn' is obsolete");
    }

    private static Object sort(LuaState state, Arguments arguments) {
        LuaTable table = arguments.table(0);
        Ops.requireWritable(table);
        LuaFunction order = arguments.isNil(1) ? null : arguments.function(1);
        new TableSort(state, table, order).sort(1, table.length());
        return LuaFunction.NONE;
    }
}
