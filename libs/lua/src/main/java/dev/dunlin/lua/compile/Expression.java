// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expression of the syntax tree. Its line numbers are those that error messages show.
sealed interface Expression {
    record Nil() implements Expression {}

    record Bool(boolean value) implements Expression {}

    record Numeral(double value) implements Expression {}

    record Text(LuaString value) implements Expression {}

    /// `...`
    record Dots() implements Expression {}

    record Function(FunctionBody body) implements Expression {}

    record Local(Variable variable) implements Expression {}

    record Global(LuaString name, int line) implements Expression {}

    record Index(Expression table, Expression key, int line) implements Expression {}

    record Call(Expression function, List<Expression> arguments, int line) implements Expression {}

    record MethodCall(Expression object, LuaString name, List<Expression> arguments, int line)
            implements Expression {}

    record Binary(Operator operator, Expression left, Expression right, int line)
            implements Expression {
        /// {@return all operands of a chain of this operator, which binds to the right} `a .. b .. c` is read as `a .. (b .. c)`.
        List<Expression> chain() {
            var operands = new ArrayList<Expression>();
            Expression rest = this;
            while (rest instanceof Binary link && link.operator == operator) {
                operands.add(link.left);
                rest = link.right;
            }
            operands.add(rest);
            return operands;
        }
    }

    record Negative(Expression operand, int line) implements Expression {}

    record Length(Expression operand, int line) implements Expression {}

    record Not(Expression operand) implements Expression {}

    record And(Expression left, Expression right) implements Expression {}

    record Or(Expression left, Expression right) implements Expression {}

    /// An expression in parentheses, which has exactly one value.
    record Single(Expression inner) implements Expression {}

    record Table(List<Field> fields, int line) implements Expression {
        /// How many elements without a key are kept back and then set together, as in Lua: such an element replaces an earlier one with
        /// the same number as its key.
        static final int WAITING_MAX = 50;

        /// {@return how many elements without a key have exactly one value} The one after these has all values of a call.
        int elements() {
            boolean open =
                    !fields.isEmpty()
                            && fields.getLast().key() == null
                            && fields.getLast().value().hasManyValues();
            return fields.size() - keys() - (open ? 1 : 0);
        }

        int keys() {
            return (int) fields.stream().filter(field -> field.key() != null).count();
        }

        /// {@return the size rounded up as in Lua, which keeps it in a byte} The order of the elements depends on it.
        static int sizeHint(int size) {
            int mantissa = size;
            int exponent = 0;
            while (mantissa >= 16) {
                mantissa = (mantissa + 1) >> 1;
                exponent++;
            }
            return mantissa << exponent;
        }
    }

    /// An element of a table constructor.
    ///
    /// @param key null for the next number
    record Field(@Nullable Expression key, Expression value, int line) {}

    /// The operators with two operands, except `and` and `or`.
    enum Operator {
        ADD,
        SUBTRACT,
        MULTIPLY,
        DIVIDE,
        MODULO,
        POWER,
        CONCAT,
        EQUAL,
        NOT_EQUAL,
        LESS,
        LESS_OR_EQUAL,
        GREATER,
        GREATER_OR_EQUAL;

        boolean calculates() {
            return compareTo(CONCAT) < 0;
        }

        boolean compares() {
            return compareTo(CONCAT) > 0;
        }
    }

    /// {@return the same with another line, if it reads a global variable or an element} Lua writes the code for such a read only when it
    /// knows what the value is for, and gives it the line of the last token by then.
    default Expression readAt(int line) {
        return switch (this) {
            case Global global -> new Global(global.name, line);
            case Index index -> new Index(index.table, index.key, line);
            default -> this;
        };
    }

    /// {@return whether it may have any number of values}
    default boolean hasManyValues() {
        return this instanceof Call || this instanceof MethodCall || this instanceof Dots;
    }
}
