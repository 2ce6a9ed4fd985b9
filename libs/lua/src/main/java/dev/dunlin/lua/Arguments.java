// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// The arguments of a [Builtin], with the checks and error messages of Lua's own functions. Numbers start at 0 here, and at 1 in messages.
public record Arguments(String function, Object[] all) {
    public int count() {
        return all.length;
    }

    /// {@return the argument, nil when there are fewer}
    public @Nullable Object get(int number) {
        return number < all.length ? all[number] : null;
    }

    /// {@return the argument, which may be nil but must be there}
    public @Nullable Object any(int number) {
        if (number >= all.length) {
            throw bad(number, "value expected");
        }
        return all[number];
    }

    public boolean isNil(int number) {
        return get(number) == null;
    }

    public double number(int number) {
        Object value = get(number);
        if (value instanceof Double d) {
            return d;
        }
        Double converted = LuaNumbers.convert(value);
        if (converted == null) {
            throw wrongType(number, "number");
        }
        return converted;
    }

    /// {@return the number without its fraction, as C converts it}
    public int integer(int number) {
        return LuaNumbers.toInt(number(number));
    }

    public int integer(int number, int otherwise) {
        return isNil(number) ? otherwise : integer(number);
    }

    /// {@return a string, or the text of a number}
    public LuaString string(int number) {
        Object value = get(number);
        if (value instanceof LuaString s) {
            return s;
        }
        if (value instanceof Double d) {
            return LuaNumbers.text(d);
        }
        throw wrongType(number, "string");
    }

    public LuaTable table(int number) {
        if (get(number) instanceof LuaTable table) {
            return table;
        }
        throw wrongType(number, "table");
    }

    public LuaFunction function(int number) {
        if (get(number) instanceof LuaFunction f) {
            return f;
        }
        throw wrongType(number, "function");
    }

    /// {@return an error about an argument; to be thrown}
    public LuaError bad(int number, String problem) {
        return LuaError.inBuiltin(
                "bad argument #" + (number + 1) + " to '" + function + "' (" + problem + ")");
    }

    public LuaError wrongType(int number, String expected) {
        String got = number < all.length ? Ops.typeName(all[number]) : "no value";
        return bad(number, expected + " expected, got " + got);
    }

    /// {@return the arguments from `first` on}
    public Object[] from(int first, LuaState state) {
        return Ops.rest(all, first, state);
    }
}
