// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonEditor;
import dev.dunlin.store.value.json.JsonKind;

/// One operation with a fixed operand, on the numbers of a document. Two signed integers give an integer, and all other
/// pairs a double.
final class Arithmetic {
    enum Operator {
        ADD,
        MULTIPLY,
        POWER
    }

    private static final RespError BAD_OPERAND = RespError.of("bad input number");
    private static final RespError OVERFLOW = RespError.of("ERR numeric overflow");
    private static final RespError NOT_FINITE = RespError.of("ERR result is not a number");

    private final Operator operator;
    private final JsonDocument operand;
    private final boolean wraps;

    private boolean integral;
    private long integer;
    private double decimal;

    /// @param wraps whether integers wrap around. They do in RedisJSON 2.8, which alone replicates such a command
    Arithmetic(Operator operator, JsonDocument operand, boolean wraps) {
        check(operand.kind(operand.root()).isNumber(), BAD_OPERAND);
        this.operator = operator;
        this.operand = operand;
        this.wraps = wraps;
    }

    void load(JsonDocument document, int node) {
        integral =
                document.kind(node) == JsonKind.INTEGER
                        && operand.kind(operand.root()) == JsonKind.INTEGER;
        if (integral) {
            integer = document.longValue(node);
        } else {
            decimal = document.doubleValue(node);
        }
    }

    /// Applies the operation to the number that was loaded, or to the last result.
    void apply() {
        if (integral) {
            long by = operand.longValue(operand.root());
            integer = wraps ? wrapped(by) : exact(by);
            return;
        }
        double by = operand.doubleValue(operand.root());
        decimal =
                switch (operator) {
                    case ADD -> decimal + by;
                    case MULTIPLY -> decimal * by;
                    // Strict, because a replica on another CPU must get the same bits.
                    case POWER -> StrictMath.pow(decimal, by);
                };
        check(Double.isFinite(decimal), NOT_FINITE);
    }

    void store(JsonEditor editor, int node) {
        if (integral) {
            editor.setInteger(node, integer);
        } else {
            editor.setDouble(node, decimal);
        }
    }

    private long exact(long by) {
        try {
            return switch (operator) {
                case ADD -> Math.addExact(integer, by);
                case MULTIPLY -> Math.multiplyExact(integer, by);
                case POWER -> Math.powExact(integer, Math.toIntExact(by));
            };
        } catch (ArithmeticException tooLarge) {
            throw new CommandException(OVERFLOW);
        }
    }

    private long wrapped(long by) {
        return switch (operator) {
            case ADD -> integer + by;
            case MULTIPLY -> integer * by;
            case POWER -> {
                long result = 1;
                long square = integer;
                for (int bits = (int) by; bits != 0; bits >>>= 1, square *= square) {
                    result *= (bits & 1) == 0 ? 1 : square;
                }
                yield result;
            }
        };
    }
}
