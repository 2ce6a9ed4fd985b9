// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// What the operators of Lua do. Generated code calls these methods, so the usual case comes first and is small enough to be inlined.
///
/// The parameters named `what` say how the script has written an operand, for error messages: `local 'x'`, or null when it has no name.
@SuppressWarnings(
        "ReferenceEquality") // Most equal values are the same object, and there is only one false.
public final class Ops {
    private static final LuaString INDEX = LuaString.of("__index");
    private static final LuaString NEW_INDEX = LuaString.of("__newindex");
    private static final LuaString CALL = LuaString.of("__call");
    private static final LuaString EQ = LuaString.of("__eq");
    private static final LuaString LT = LuaString.of("__lt");
    private static final LuaString LE = LuaString.of("__le");
    private static final LuaString CONCAT = LuaString.of("__concat");
    private static final LuaString UNM = LuaString.of("__unm");
    private static final Object FALSE = false;

    /// How many tables may be looked at, one after the other, for one element.
    private static final int CHAIN_MAX = 100;

    private Ops() {}

    public static boolean isTrue(@Nullable Object value) {
        return value != null && value != FALSE;
    }

    public static String typeName(@Nullable Object value) {
        return switch (value) {
            case null -> "nil";
            case Boolean _ -> "boolean";
            case Double _ -> "number";
            case LuaString _ -> "string";
            case LuaTable _ -> "table";
            case LuaFunction _ -> "function";
            case Userdata _ -> "userdata";
            default -> "thread";
        };
    }

    /// {@return the text of a value for a message, without asking its metatable; a long string is cut}
    public static String rawText(@Nullable Object value) {
        return switch (value) {
            case null -> "nil";
            case Boolean b -> b ? "true" : "false";
            case Double d -> LuaNumbers.text(d).toString();
            case LuaString s -> s.toString();
            case Userdata _ -> "userdata: (nil)";
            default -> "%s: 0x%08x".formatted(typeName(value), System.identityHashCode(value));
        };
    }

    private static LuaError typeError(
            String action, @Nullable Object value, @Nullable String what) {
        String type = typeName(value);
        return LuaError.inOperator(
                "attempt to "
                        + action
                        + (what == null
                                ? " a " + type + " value"
                                : " " + what + " (a " + type + " value)"));
    }

    private static @Nullable Object metamethod(
            LuaState state, @Nullable Object value, LuaString event) {
        LuaTable metatable = state.metatable(value);
        return metatable == null ? null : metatable.get(event);
    }

    // Elements of tables

    public static @Nullable Object index(
            @Nullable Object table, LuaString key, LuaState state, @Nullable String what) {
        if (table instanceof LuaTable t) {
            Object value = t.get(key);
            if (value != null || t.metatable() == null) {
                return value;
            }
        }
        return search(table, key, state, what);
    }

    public static @Nullable Object index(
            @Nullable Object table, double key, LuaState state, @Nullable String what) {
        if (table instanceof LuaTable t) {
            Object value = t.get(key);
            if (value != null || t.metatable() == null) {
                return value;
            }
        }
        return search(table, key, state, what);
    }

    public static @Nullable Object index(
            @Nullable Object table, @Nullable Object key, LuaState state, @Nullable String what) {
        if (table instanceof LuaTable t) {
            Object value = t.get(key);
            if (value != null || t.metatable() == null) {
                return value;
            }
        }
        return search(table, key, state, what);
    }

    private static @Nullable Object search(
            @Nullable Object table, @Nullable Object key, LuaState state, @Nullable String what) {
        Object at = table;
        for (int i = 0; i < CHAIN_MAX; i++) {
            Object handler;
            if (at instanceof LuaTable t) {
                Object value = t.get(key);
                handler = value == null ? metamethod(state, t, INDEX) : null;
                if (handler == null) {
                    return value;
                }
            } else {
                handler = metamethod(state, at, INDEX);
                if (handler == null) {
                    throw typeError("index", at, what);
                }
            }
            if (handler instanceof LuaFunction f) {
                return LuaFunction.first(state.nested(f, new Object[] {at, key}));
            }
            at = handler;
        }
        throw LuaError.inOperator("loop in gettable");
    }

    /// A store counts as a step, because it may keep a number whose object has not been counted.
    public static void setIndex(
            @Nullable Object table,
            LuaString key,
            @Nullable Object value,
            LuaState state,
            @Nullable String what) {
        state.step();
        if (table instanceof LuaTable t && t.metatable() == null && !t.isReadOnly()) {
            t.set(key, value);
        } else {
            store(table, key, value, state, what);
        }
    }

    public static void setIndex(
            @Nullable Object table,
            double key,
            @Nullable Object value,
            LuaState state,
            @Nullable String what) {
        state.step();
        if (table instanceof LuaTable t && t.metatable() == null && !t.isReadOnly()) {
            t.set(key, value);
        } else {
            store(table, key, value, state, what);
        }
    }

    public static void setIndex(
            @Nullable Object table,
            @Nullable Object key,
            @Nullable Object value,
            LuaState state,
            @Nullable String what) {
        state.step();
        if (table instanceof LuaTable t && t.metatable() == null && !t.isReadOnly()) {
            t.set(key, value);
        } else {
            store(table, key, value, state, what);
        }
    }

    private static void store(
            @Nullable Object table,
            @Nullable Object key,
            @Nullable Object value,
            LuaState state,
            @Nullable String what) {
        Object at = table;
        for (int i = 0; i < CHAIN_MAX; i++) {
            Object handler;
            if (at instanceof LuaTable t) {
                requireWritable(t);
                handler = t.get(key) == null ? metamethod(state, t, NEW_INDEX) : null;
                if (handler == null) {
                    t.set(key, value);
                    return;
                }
            } else {
                handler = metamethod(state, at, NEW_INDEX);
                if (handler == null) {
                    throw typeError("index", at, what);
                }
            }
            if (handler instanceof LuaFunction f) {
                state.nested(f, new Object[] {at, key, value});
                return;
            }
            at = handler;
        }
        throw LuaError.inOperator("loop in settable");
    }

    /// @throws LuaError when scripts may not change the table
    public static void requireWritable(LuaTable table) {
        if (table.isReadOnly()) {
            throw LuaError.inOperator("Attempt to modify a readonly table");
        }
    }

    // Calls

    public static @Nullable Object call(
            @Nullable Object function, LuaState state, @Nullable String what) {
        return function instanceof LuaFunction f
                ? f.call0()
                : callAll(function, LuaFunction.NONE, state, what);
    }

    public static @Nullable Object call(
            @Nullable Object function, @Nullable Object a, LuaState state, @Nullable String what) {
        return function instanceof LuaFunction f
                ? f.call1(a)
                : callAll(function, new Object[] {a}, state, what);
    }

    public static @Nullable Object call(
            @Nullable Object function,
            @Nullable Object a,
            @Nullable Object b,
            LuaState state,
            @Nullable String what) {
        return function instanceof LuaFunction f
                ? f.call2(a, b)
                : callAll(function, new Object[] {a, b}, state, what);
    }

    public static @Nullable Object call(
            @Nullable Object function,
            @Nullable Object a,
            @Nullable Object b,
            @Nullable Object c,
            LuaState state,
            @Nullable String what) {
        return function instanceof LuaFunction f
                ? f.call3(a, b, c)
                : callAll(function, new Object[] {a, b, c}, state, what);
    }

    public static @Nullable Object callAll(
            @Nullable Object function, Object[] arguments, LuaState state, @Nullable String what) {
        if (function instanceof LuaFunction f) {
            return f.callAll(arguments);
        }
        return callHandler(function, state, what)
                .callAll(join(new Object[] {function}, arguments, state));
    }

    /// {@return the function that is called in place of a value that is not a function}
    static LuaFunction callHandler(@Nullable Object value, LuaState state, @Nullable String what) {
        if (metamethod(state, value, CALL) instanceof LuaFunction handler) {
            return handler;
        }
        throw typeError("call", value, what);
    }

    /// {@return the values of `first` and then all results in `last`}
    public static Object[] join(Object[] first, @Nullable Object last, LuaState state) {
        Object[] all;
        if (last instanceof Object[] results) {
            all = state.newValues(first.length + results.length);
            System.arraycopy(results, 0, all, first.length, results.length);
        } else {
            all = new Object[first.length + 1];
            all[first.length] = last;
        }
        System.arraycopy(first, 0, all, 0, first.length);
        return all;
    }

    // Arithmetic

    public static @Nullable Object add(
            @Nullable Object a, @Nullable Object b, LuaState state, @Nullable String what) {
        return a instanceof Double x && b instanceof Double y
                ? (Object) (x + y)
                : arithmetic(Arithmetic.ADD, a, b, state, what);
    }

    public static @Nullable Object subtract(
            @Nullable Object a, @Nullable Object b, LuaState state, @Nullable String what) {
        return a instanceof Double x && b instanceof Double y
                ? (Object) (x - y)
                : arithmetic(Arithmetic.SUB, a, b, state, what);
    }

    public static @Nullable Object multiply(
            @Nullable Object a, @Nullable Object b, LuaState state, @Nullable String what) {
        return a instanceof Double x && b instanceof Double y
                ? (Object) (x * y)
                : arithmetic(Arithmetic.MUL, a, b, state, what);
    }

    public static @Nullable Object divide(
            @Nullable Object a, @Nullable Object b, LuaState state, @Nullable String what) {
        return a instanceof Double x && b instanceof Double y
                ? (Object) (x / y)
                : arithmetic(Arithmetic.DIV, a, b, state, what);
    }

    public static @Nullable Object modulo(
            @Nullable Object a, @Nullable Object b, LuaState state, @Nullable String what) {
        return a instanceof Double x && b instanceof Double y
                ? (Object) modulo(x.doubleValue(), y.doubleValue())
                : arithmetic(Arithmetic.MOD, a, b, state, what);
    }

    public static @Nullable Object power(
            @Nullable Object a, @Nullable Object b, LuaState state, @Nullable String what) {
        return a instanceof Double x && b instanceof Double y
                ? (Object) Math.pow(x, y)
                : arithmetic(Arithmetic.POW, a, b, state, what);
    }

    public static double modulo(double a, double b) {
        return a - Math.floor(a / b) * b;
    }

    public static @Nullable Object negate(
            @Nullable Object a, LuaState state, @Nullable String what) {
        Double number = LuaNumbers.convert(a);
        if (number != null) {
            return -number;
        }
        if (metamethod(state, a, UNM) instanceof LuaFunction handler) {
            return LuaFunction.first(state.nested(handler, new Object[] {a, a}));
        }
        throw typeError("perform arithmetic on", a, what);
    }

    /// @param what both operands, separated by a line break
    private static @Nullable Object arithmetic(
            Arithmetic operation,
            @Nullable Object a,
            @Nullable Object b,
            LuaState state,
            @Nullable String what) {
        Double x = LuaNumbers.convert(a);
        Double y = LuaNumbers.convert(b);
        if (x != null && y != null) {
            return operation.of(x, y);
        }
        Object handler = binaryHandler(state, a, b, operation.event());
        if (handler != null) {
            return LuaFunction.first(callAll(handler, new Object[] {a, b}, state, null));
        }
        boolean second = x != null;
        throw typeError("perform arithmetic on", second ? b : a, part(what, second ? 1 : 0));
    }

    private static @Nullable Object binaryHandler(
            LuaState state, @Nullable Object a, @Nullable Object b, LuaString event) {
        Object handler = metamethod(state, a, event);
        return handler != null ? handler : metamethod(state, b, event);
    }

    /// {@return one line of `what`, null when it is empty}
    private static @Nullable String part(@Nullable String what, int number) {
        if (what == null) {
            return null;
        }
        String line = what.split("\n", -1)[number];
        return line.isEmpty() ? null : line;
    }

    // Comparison

    public static boolean equal(@Nullable Object a, @Nullable Object b, LuaState state) {
        if (rawEqual(a, b)) {
            return true;
        }
        if (!(a instanceof LuaTable t && b instanceof LuaTable u)) {
            return false;
        }
        Object handler = metamethod(state, t, EQ);
        return handler != null
                && rawEqual(handler, metamethod(state, u, EQ))
                && isTrue(LuaFunction.first(callAll(handler, new Object[] {t, u}, state, null)));
    }

    public static boolean rawEqual(@Nullable Object a, @Nullable Object b) {
        if (a instanceof Double x) {
            return b instanceof Double y && x.doubleValue() == y.doubleValue();
        }
        return a == b || (a instanceof LuaString s && s.equals(b));
    }

    public static boolean less(@Nullable Object a, @Nullable Object b, LuaState state) {
        if (a instanceof Double x && b instanceof Double y) {
            return x < y;
        }
        if (a instanceof LuaString s && b instanceof LuaString t) {
            return s.compareTo(t) < 0;
        }
        return isTrue(order(a, b, LT, state).orElseThrow(() -> incomparable(a, b)));
    }

    public static boolean lessOrEqual(@Nullable Object a, @Nullable Object b, LuaState state) {
        if (a instanceof Double x && b instanceof Double y) {
            return x <= y;
        }
        if (a instanceof LuaString s && b instanceof LuaString t) {
            return s.compareTo(t) <= 0;
        }
        return order(a, b, LE, state)
                .map(Ops::isTrue)
                .or(() -> order(b, a, LT, state).map(greater -> !isTrue(greater)))
                .orElseThrow(() -> incomparable(a, b));
    }

    public static boolean greater(@Nullable Object a, @Nullable Object b, LuaState state) {
        return less(b, a, state);
    }

    public static boolean greaterOrEqual(@Nullable Object a, @Nullable Object b, LuaState state) {
        return lessOrEqual(b, a, state);
    }

    /// {@return what the metamethod says, false for nil; empty when the values have none in common}
    private static java.util.Optional<Object> order(
            @Nullable Object a, @Nullable Object b, LuaString event, LuaState state) {
        Object handler = typeName(a).equals(typeName(b)) ? metamethod(state, a, event) : null;
        if (handler == null || !rawEqual(handler, metamethod(state, b, event))) {
            return java.util.Optional.empty();
        }
        Object result = LuaFunction.first(callAll(handler, new Object[] {a, b}, state, null));
        return java.util.Optional.of(result == null ? FALSE : result);
    }

    private static LuaError incomparable(@Nullable Object a, @Nullable Object b) {
        String left = typeName(a);
        String right = typeName(b);
        return LuaError.inOperator(
                left.equals(right)
                        ? "attempt to compare two " + left + " values"
                        : "attempt to compare " + left + " with " + right);
    }

    // Length and concatenation

    public static double length(@Nullable Object value, @Nullable String what) {
        return switch (value) {
            case LuaTable table -> table.length();
            case LuaString s -> s.length();
            case null, default -> throw typeError("get length of", value, what);
        };
    }

    /// Joins the texts of all operands.
    ///
    /// @param what all operands, separated by line breaks
    public static @Nullable Object concat(
            Object[] operands, LuaState state, @Nullable String what) {
        long bytes = 0;
        LuaString[] texts = new LuaString[operands.length];
        for (int i = operands.length - 1; i >= 0; i--) {
            LuaString text = text(operands[i]);
            if (text == null) {
                return concatOthers(operands, state, what);
            }
            texts[i] = text;
            bytes += text.length();
        }
        return join(texts, bytes, state);
    }

    /// {@return the strings as one}
    private static LuaString join(LuaString[] texts, long bytes, LuaState state) {
        if (bytes > LuaState.BYTES_MAX) {
            throw LuaError.inOperator("string length overflow");
        }
        byte[] all = state.newBytes(bytes);
        int at = 0;
        for (LuaString text : texts) {
            System.arraycopy(text.bytes(), 0, all, at, text.length());
            at += text.length();
        }
        return LuaString.wrap(all);
    }

    private static @Nullable LuaString text(@Nullable Object value) {
        return value instanceof LuaString s
                ? s
                : value instanceof Double d ? LuaNumbers.text(d) : null;
    }

    /// Joins two operands at a time, beginning with the last, because some have a metamethod for it.
    private static @Nullable Object concatOthers(
            Object[] operands, LuaState state, @Nullable String what) {
        Object result = operands[operands.length - 1];
        for (int i = operands.length - 2; i >= 0; i--) {
            LuaString left = text(operands[i]);
            LuaString right = text(result);
            if (left != null && right != null) {
                result =
                        join(
                                new LuaString[] {left, right},
                                (long) left.length() + right.length(),
                                state);
                continue;
            }
            Object handler = binaryHandler(state, operands[i], result, CONCAT);
            if (handler == null) {
                throw left == null
                        ? typeError("concatenate", operands[i], part(what, i))
                        : typeError("concatenate", result, part(what, i + 1));
            }
            result =
                    LuaFunction.first(
                            callAll(handler, new Object[] {operands[i], result}, state, null));
        }
        return result;
    }

    // Arguments and loops

    /// {@return an argument, nil when there are fewer}
    public static @Nullable Object argument(Object[] arguments, int number) {
        return number < arguments.length ? arguments[number] : null;
    }

    /// {@return the arguments from `first` on}
    public static Object[] rest(Object[] arguments, int first, LuaState state) {
        if (first == 0) {
            return arguments;
        }
        if (first >= arguments.length) {
            return LuaFunction.NONE;
        }
        Object[] rest = state.newValues(arguments.length - first);
        System.arraycopy(arguments, first, rest, 0, rest.length);
        return rest;
    }

    /// {@return the table `arg`, which functions had before there was `...`}
    public static LuaTable oldArguments(Object[] arguments, LuaState state) {
        var table = new LuaTable(state, arguments.length, 1);
        table.setAll(1, arguments);
        table.set(LuaString.of("n"), (double) arguments.length);
        return table;
    }

    /// {@return whether a counting loop goes on}
    public static boolean isWithin(double at, double limit, double step) {
        return step > 0 ? at <= limit : limit <= at;
    }

    /// {@return a number that controls a `for` loop}
    public static double control(@Nullable Object value, String role) {
        Double number = LuaNumbers.convert(value);
        if (number == null) {
            throw LuaError.inOperator("'for' " + role + " must be a number");
        }
        return number;
    }
}
