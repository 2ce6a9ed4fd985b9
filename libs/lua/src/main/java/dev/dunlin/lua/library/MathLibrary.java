// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import static dev.dunlin.lua.library.Libraries.add;

import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import java.util.function.DoubleUnaryOperator;

/// The tables `math` and `os`. Of the latter, scripts get only the clock.
///
/// Random numbers begin with the same ones in each run of a script, as in Redis, unless the script sets another seed.
final class MathLibrary {
    private static final double NEW_NAN = Double.longBitsToDouble(0xfff8000000000000L);
    private static final double RANDOM_MAX = Integer.MAX_VALUE;

    private MathLibrary() {}

    static void open(LuaState state) {
        LuaTable math = Libraries.table(state, "math");
        math.set(LuaString.of("pi"), Math.PI);
        math.set(LuaString.of("huge"), Double.POSITIVE_INFINITY);
        addAll(math);
        add(math, "atan2", args -> Math.atan2(args.number(0), args.number(1)));
        add(math, "fmod", args -> remainder(args.number(0), args.number(1)));
        add(math, "mod", args -> remainder(args.number(0), args.number(1)));
        add(math, "pow", args -> Math.pow(args.number(0), args.number(1)));
        add(math, "ldexp", args -> args.number(0) * Math.pow(2, args.integer(1)));
        add(math, "frexp", args -> parts(args.number(0)));
        add(math, "modf", MathLibrary::wholeAndFraction);
        add(math, "max", args -> extreme(args, 1));
        add(math, "min", args -> extreme(args, -1));
        add(math, "random", arguments -> random(state, arguments));
        add(
                math,
                "randomseed",
                arguments -> {
                    state.random().seed(arguments.integer(0));
                    return dev.dunlin.lua.LuaFunction.NONE;
                });
        add(Libraries.table(state, "os"), "clock", _ -> System.nanoTime() / 1e9);
    }

    /// As the C library on x86 does it: a NaN that goes in comes out with its sign, and a new one is negative.
    private static double remainder(double dividend, double divisor) {
        if (Double.isNaN(dividend)) {
            return dividend;
        }
        if (Double.isNaN(divisor)) {
            return divisor;
        }
        double remainder = dividend % divisor;
        return Double.isNaN(remainder) ? NEW_NAN : remainder;
    }

    private static void addAll(LuaTable math) {
        addUnary(math, "abs", Math::abs);
        addUnary(math, "acos", Math::acos);
        addUnary(math, "asin", Math::asin);
        addUnary(math, "atan", Math::atan);
        addUnary(math, "ceil", Math::ceil);
        addUnary(math, "cos", Math::cos);
        addUnary(math, "cosh", Math::cosh);
        addUnary(math, "deg", value -> value / (Math.PI / 180));
        addUnary(math, "exp", Math::exp);
        addUnary(math, "floor", Math::floor);
        addUnary(math, "log", Math::log);
        addUnary(math, "log10", Math::log10);
        addUnary(math, "rad", value -> value * (Math.PI / 180));
        addUnary(math, "sin", Math::sin);
        addUnary(math, "sinh", Math::sinh);
        addUnary(math, "sqrt", Math::sqrt);
        addUnary(math, "tan", Math::tan);
        addUnary(math, "tanh", Math::tanh);
    }

    private static void addUnary(LuaTable math, String name, DoubleUnaryOperator function) {
        Libraries.add(math, name, args -> function.applyAsDouble(args.number(0)));
    }

    private static Object extreme(Arguments arguments, int sign) {
        double result = arguments.number(0);
        for (int i = 1; i < arguments.count(); i++) {
            double next = arguments.number(i);
            if (sign > 0 ? next > result : next < result) {
                result = next;
            }
        }
        return result;
    }

    private static Object wholeAndFraction(Arguments arguments) {
        double value = arguments.number(0);
        double whole = value < 0 ? Math.ceil(value) : Math.floor(value);
        double fraction = Double.isInfinite(value) ? 0 : value - whole;
        return new Object[] {whole, Math.copySign(fraction, value)};
    }

    /// {@return the number as a fraction from 0.5 to below 1, and a power of two}
    private static Object parts(double value) {
        if (value == 0 || Double.isNaN(value) || Double.isInfinite(value)) {
            return new Object[] {value, 0.0};
        }
        int exponent = Math.getExponent(value) + 1;
        if (Math.abs(value) < Double.MIN_NORMAL) {
            exponent = Math.getExponent(value * 0x1p54) - 54 + 1;
        }
        return new Object[] {Math.scalb(value, -exponent), (double) exponent};
    }

    private static Object random(LuaState state, Arguments arguments) {
        double part = state.random().next() % RANDOM_MAX / RANDOM_MAX;
        return switch (arguments.count()) {
            case 0 -> part;
            case 1 -> {
                int high = arguments.integer(0);
                if (high < 1) {
                    throw arguments.bad(0, "interval is empty");
                }
                yield Math.floor(part * high) + 1;
            }
            case 2 -> {
                int low = arguments.integer(0);
                int high = arguments.integer(1);
                if (low > high) {
                    throw arguments.bad(1, "interval is empty");
                }
                yield Math.floor(part * ((double) high - low + 1)) + low;
            }
            default -> throw dev.dunlin.lua.LuaError.inBuiltin("wrong number of arguments");
        };
    }
}
