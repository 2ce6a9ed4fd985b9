// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import static dev.dunlin.lua.library.Libraries.add;

import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import java.util.function.IntBinaryOperator;
import java.util.function.IntUnaryOperator;

/// The table `bit`: operations on whole numbers of 32 bits.
final class BitLibrary {
    /// Added to a number, this leaves its lowest 32 bits in the lowest bits of the sum.
    private static final double SHIFT = 0x1.8p52;

    private BitLibrary() {}

    static void open(LuaState state) {
        LuaTable bit = Libraries.table(state, "bit");
        unary(bit, "tobit", value -> value);
        unary(bit, "bnot", value -> ~value);
        unary(bit, "bswap", Integer::reverseBytes);
        combine(bit, "band", (a, b) -> a & b);
        combine(bit, "bor", (a, b) -> a | b);
        combine(bit, "bxor", (a, b) -> a ^ b);
        shift(bit, "lshift", (value, count) -> value << count);
        shift(bit, "rshift", (value, count) -> value >>> count);
        shift(bit, "arshift", (value, count) -> value >> count);
        shift(bit, "rol", Integer::rotateLeft);
        shift(bit, "ror", Integer::rotateRight);
        add(bit, "tohex", BitLibrary::hexadecimal);
    }

    private static int bits(Arguments arguments, int number) {
        return (int) Double.doubleToRawLongBits(arguments.number(number) + SHIFT);
    }

    private static void unary(LuaTable bit, String name, IntUnaryOperator operator) {
        add(bit, name, args -> (double) operator.applyAsInt(bits(args, 0)));
    }

    private static void combine(LuaTable bit, String name, IntBinaryOperator operator) {
        add(
                bit,
                name,
                args -> {
                    int result = bits(args, 0);
                    for (int i = 1; i < args.count(); i++) {
                        result = operator.applyAsInt(result, bits(args, i));
                    }
                    return (double) result;
                });
    }

    private static void shift(LuaTable bit, String name, IntBinaryOperator operator) {
        add(bit, name, args -> (double) operator.applyAsInt(bits(args, 0), bits(args, 1) & 31));
    }

    private static Object hexadecimal(Arguments arguments) {
        int value = bits(arguments, 0);
        int digits = arguments.isNil(1) ? 8 : bits(arguments, 1);
        String text = "%08x".formatted(value);
        if (digits < 0) {
            text = text.toUpperCase(java.util.Locale.ROOT);
        }
        int shown = digits == Integer.MIN_VALUE ? 8 : Math.min(8, Math.abs(digits));
        return LuaString.of(text.substring(8 - shown));
    }
}
