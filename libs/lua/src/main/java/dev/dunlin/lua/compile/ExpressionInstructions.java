// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.Opcode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes the interpreter's instructions for the expressions of one function. [ExpressionCode] does the same for the JVM.
final class ExpressionInstructions {
    private final RoutineBuilder code;
    private final FunctionBody function;
    private final Map<Variable, Integer> slots = new HashMap<>();

    ExpressionInstructions(RoutineBuilder code, FunctionBody function) {
        this.code = code;
        this.function = function;
    }

    // Variables

    /// Declares variables, whose first values are on top of the stack and stay there.
    void declare(List<Variable> variables) {
        int slot = code.height() - variables.size();
        for (Variable variable : variables) {
            slots.put(variable, slot);
            if (variable.isShared()) {
                code.add(Opcode.LOAD, slot);
                code.add(Opcode.NEW_CELL);
                code.add(Opcode.STORE, slot);
            }
            slot++;
        }
    }

    /// Pops a value into a variable.
    void store(Variable variable) {
        if (variable.isShared()) {
            pushCellOrValue(variable);
            code.add(Opcode.SET_CELL);
        } else {
            code.add(Opcode.STORE, Objects.requireNonNull(slots.get(variable)));
        }
    }

    private void pushCellOrValue(Variable variable) {
        Integer slot = slots.get(variable);
        if (slot == null) {
            code.add(Opcode.OUTER, function.outer.indexOf(variable));
        } else {
            code.add(Opcode.LOAD, slot);
        }
    }

    /// Pushes the table and the key of a global variable or an element.
    ///
    /// @return the name of the table in error messages
    @Nullable String pushPlace(Expression place) {
        return switch (place) {
            case Expression.Global(LuaString name, int _) -> {
                code.add(Opcode.GLOBALS);
                code.push(name);
                yield null;
            }
            case Expression.Index(Expression table, Expression key, int _) -> {
                push(table);
                push(key);
                yield function.describe(table);
            }
            default -> throw new IllegalStateException("not a global variable or an element");
        };
    }

    // Values

    /// Pushes the value; of several values only the first.
    void push(Expression expression) {
        switch (expression) {
            case Expression.Nil _ -> code.push(null);
            case Expression.Bool(boolean value) -> code.push(value);
            case Expression.Numeral(double value) -> code.push(function.constant(value));
            case Expression.Text(LuaString value) -> code.push(value);
            case Expression.Local(Variable variable) -> {
                pushCellOrValue(variable);
                if (variable.isShared()) {
                    code.add(Opcode.CELL_VALUE);
                }
            }
            case Expression.Global global -> index(global, global.line());
            case Expression.Index index -> index(index, index.line());
            case Expression.Single(Expression inner) -> push(inner);
            case Expression.Function(FunctionBody body) -> {
                body.outer.forEach(this::pushCellOrValue);
                code.add(Opcode.PACK, body.outer.size());
                code.add(Opcode.CLOSURE, body.number);
            }
            case Expression.Table table -> table(table);
            case Expression.Negative(Expression operand, int line) ->
                    unary(Opcode.NEGATE, operand, line);
            case Expression.Length(Expression operand, int line) ->
                    unary(Opcode.LENGTH, operand, line);
            case Expression.Not(Expression operand) -> {
                push(operand);
                code.add(Opcode.NOT);
            }
            case Expression.Binary binary -> binary(binary);
            case Expression.And(Expression left, Expression right) ->
                    either(Opcode.AND, left, right);
            case Expression.Or(Expression left, Expression right) -> either(Opcode.OR, left, right);
            case Expression.Dots _, Expression.Call _, Expression.MethodCall _ -> {
                pushAll(expression, Opcode.CALL);
                code.add(Opcode.FIRST);
            }
        }
    }

    private void index(Expression place, int line) {
        String what = pushPlace(place);
        code.line(line).addWith(Opcode.INDEX, what);
    }

    private void unary(Opcode opcode, Expression operand, int line) {
        push(operand);
        code.line(line).addWith(opcode, function.describe(operand));
    }

    private void binary(Expression.Binary binary) {
        Expression.Operator operator = binary.operator();
        List<Expression> operands =
                operator == Expression.Operator.CONCAT
                        ? binary.chain()
                        : List.of(binary.left(), binary.right());
        for (Expression operand : operands) {
            push(operand);
        }
        switch (operator) {
            case CONCAT -> code.add(Opcode.PACK, operands.size());
            case GREATER, GREATER_OR_EQUAL -> code.add(Opcode.SWAP);
            default -> {}
        }
        code.line(binary.line())
                .addWith(
                        opcodeOf(operator),
                        operator.compares() ? null : function.describeAll(operands));
        if (operator == Expression.Operator.NOT_EQUAL) {
            code.add(Opcode.NOT);
        }
    }

    private static Opcode opcodeOf(Expression.Operator operator) {
        return switch (operator) {
            case ADD -> Opcode.ADD;
            case SUBTRACT -> Opcode.SUBTRACT;
            case MULTIPLY -> Opcode.MULTIPLY;
            case DIVIDE -> Opcode.DIVIDE;
            case MODULO -> Opcode.MODULO;
            case POWER -> Opcode.POWER;
            case CONCAT -> Opcode.CONCAT;
            case EQUAL, NOT_EQUAL -> Opcode.EQUAL;
            case LESS, GREATER -> Opcode.LESS;
            case LESS_OR_EQUAL, GREATER_OR_EQUAL -> Opcode.LESS_OR_EQUAL;
        };
    }

    private void either(Opcode opcode, Expression left, Expression right) {
        push(left);
        int decided = code.jump(opcode);
        push(right);
        code.land(decided);
    }

    // Several values

    /// Pushes all values of an expression, in the form in which functions return them.
    ///
    /// @param call the instruction for the call, if the expression is one
    void pushAll(Expression expression, Opcode call) {
        switch (expression) {
            case Expression.Dots _ -> code.add(Opcode.DOTS);
            case Expression.Call(Expression callee, List<Expression> arguments, int line) -> {
                push(callee);
                pushArray(arguments, 0);
                code.line(line).addWith(call, function.describe(callee));
            }
            case Expression.MethodCall(
                            Expression object,
                            LuaString name,
                            List<Expression> arguments,
                            int line) -> {
                push(object);
                code.add(Opcode.LOAD, code.height() - 1);
                code.push(name);
                code.line(line).addWith(Opcode.INDEX, function.describe(object));
                code.add(Opcode.SWAP);
                pushArray(arguments, 1);
                code.line(line).addWith(call, "method '" + name + "'");
            }
            default -> push(expression);
        }
    }

    /// Pushes an array of all values of these expressions.
    ///
    /// @param pushed how many values come before them, and are on the stack already
    void pushArray(List<Expression> values, int pushed) {
        boolean open = !values.isEmpty() && values.getLast().hasManyValues();
        int fixed = values.size() - (open ? 1 : 0);
        values.subList(0, fixed).forEach(this::push);
        code.add(Opcode.PACK, pushed + fixed);
        if (open) {
            pushAll(values.getLast(), Opcode.CALL);
            code.add(Opcode.JOIN);
        }
    }

    /// Computes all expressions, and pushes exactly so many of their values.
    void pushExactly(List<Expression> values, int wanted) {
        int end = code.height() + wanted;
        for (int i = 0; i < values.size(); i++) {
            if (i == values.size() - 1 && wanted > values.size() && values.get(i).hasManyValues()) {
                pushAll(values.get(i), Opcode.CALL);
                code.add(Opcode.SPREAD, wanted - i);
            } else {
                push(values.get(i));
            }
        }
        while (code.height() < end) {
            code.push(null);
        }
        code.truncate(end);
    }

    // Table constructors

    private void table(Expression.Table table) {
        int slot = code.height();
        int elements = table.elements();
        code.push((double) Expression.Table.sizeHint(elements));
        code.push((double) Expression.Table.sizeHint(table.keys()));
        code.line(table.line()).add(Opcode.NEW_TABLE);
        int done = 0;
        for (Expression.Field field : table.fields()) {
            int waiting = code.height() - slot - 1;
            if (field.key() != null) {
                push(field.key());
                push(field.value());
                code.line(field.line()).add(Opcode.SET_FIELD, slot);
            } else if (done + waiting == elements) {
                done += setWaiting(slot, done);
                pushAll(field.value(), Opcode.CALL);
                setElements(slot, done);
            } else {
                push(field.value());
                if (waiting + 1 == Expression.Table.WAITING_MAX) {
                    done += setWaiting(slot, done);
                }
            }
        }
        setWaiting(slot, done);
    }

    /// Sets the elements that are on the stack above the table. {@return how many there were}
    private int setWaiting(int slot, int done) {
        int waiting = code.height() - slot - 1;
        if (waiting > 0) {
            code.add(Opcode.PACK, waiting);
            setElements(slot, done);
        }
        return waiting;
    }

    private void setElements(int slot, int done) {
        code.push(done + 1.0);
        code.add(Opcode.SET_ELEMENTS, slot);
    }
}
