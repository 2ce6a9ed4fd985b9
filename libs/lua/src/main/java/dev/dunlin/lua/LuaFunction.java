// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// A function, as scripts call it.
///
/// Most calls have few arguments and one result, so these need no array. A function returns its only result as it is, and any other
/// number of results as an `Object[]`, which is not a value of Lua:
///
/// ```
/// return x         ->  x
/// return           ->  an empty array
/// return x, y      ->  an array of both
/// ```
///
/// Arrays of arguments and results must not be modified.
public abstract class LuaFunction {
    /// No results, or no arguments.
    public static final Object[] NONE = {};

    /// Calls the function with any number of arguments.
    public abstract @Nullable Object callAll(Object[] arguments);

    public @Nullable Object call0() {
        return callAll(NONE);
    }

    public @Nullable Object call1(@Nullable Object a) {
        return callAll(new Object[] {a});
    }

    public @Nullable Object call2(@Nullable Object a, @Nullable Object b) {
        return callAll(new Object[] {a, b});
    }

    public @Nullable Object call3(@Nullable Object a, @Nullable Object b, @Nullable Object c) {
        return callAll(new Object[] {a, b, c});
    }

    /// {@return the first of the results, nil when there is none}
    public static @Nullable Object first(@Nullable Object results) {
        if (results instanceof Object[] all) {
            return all.length == 0 ? null : all[0];
        }
        return results;
    }

    /// {@return the results as an array}
    public static Object[] all(@Nullable Object results) {
        return results instanceof Object[] all ? all : new Object[] {results};
    }

    /// {@return one of the results, nil when there are fewer}
    public static @Nullable Object result(@Nullable Object results, int number) {
        if (results instanceof Object[] all) {
            return number < all.length ? all[number] : null;
        }
        return number == 0 ? results : null;
    }
}
