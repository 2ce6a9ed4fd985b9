// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaState;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Writes the method of one function.
final class StatementCode {
    private static final MethodTypeDesc RESULT =
            MethodTypeDesc.of(Names.OBJECT, Names.OBJECT, Names.INT);
    private static final MethodTypeDesc COUNT = MethodTypeDesc.of(Names.VOID, Names.INT);

    private final CodeBuilder code;
    private final FunctionBody function;
    private final ExpressionCode expressions;

    /// About how many variables a call takes on the stack, those of the JVM's own frame included.
    private final int weight;

    /// Where `break` jumps to, the innermost loop first.
    private final Deque<Label> loopEnds = new ArrayDeque<>();

    StatementCode(CodeBuilder code, FunctionBody function, Constants constants, LuaState state) {
        this.code = code;
        this.function = function;
        int parameters = function.parameters.size();
        this.expressions =
                new ExpressionCode(
                        code,
                        function,
                        constants,
                        state,
                        1 + parameters + (function.takesMore ? 1 : 0));
        this.weight = 20 + function.variables.size();
    }

    void write() {
        code.lineNumber(Math.max(1, function.line));
        code.aload(0).getfield(Names.CLOSURE, "state", Names.STATE).astore(expressions.stateSlot());
        expressions.pushState();
        code.loadConstant(weight).invokevirtual(Names.STATE, "enter", COUNT);
        placeParameters();
        placeOuterVariables();
        block(function.statements);
        code.getstatic(Names.FUNCTION, "NONE", Names.OBJECTS);
        leave();
    }

    private void placeParameters() {
        for (int i = 0; i < function.parameters.size(); i++) {
            Variable parameter = function.parameters.get(i);
            expressions.place(parameter, i + 1);
            if (parameter.isShared()) {
                code.aload(i + 1)
                        .invokestatic(Names.CELL, "of", MethodTypeDesc.of(Names.CELL, Names.OBJECT))
                        .astore(i + 1);
            }
        }
        Variable old = function.oldArguments;
        if (old != null && old.isUsed) {
            if (function.usesDots) {
                code.aconst_null();
            } else {
                code.aload(function.parameters.size() + 1);
                expressions.pushState();
                code.invokestatic(
                        Names.OPS,
                        "oldArguments",
                        MethodTypeDesc.of(Names.TABLE, Names.OBJECTS, Names.STATE));
            }
            expressions.declare(old);
        }
    }

    private void placeOuterVariables() {
        for (int i = 0; i < function.outer.size(); i++) {
            Variable variable = function.outer.get(i);
            int slot = expressions.takeSlots(1);
            code.aload(0).getfield(Names.CLOSURE, "outer", Names.OBJECTS).loadConstant(i).aaload();
            if (variable.isShared()) {
                code.checkcast(Names.CELL);
            }
            code.astore(slot);
            expressions.place(variable, slot);
        }
    }

    private void leave() {
        expressions.pushState();
        code.loadConstant(weight).invokevirtual(Names.STATE, "leave", COUNT).areturn();
    }

    private void block(List<Statement> statements) {
        int used = expressions.usedSlots();
        statements.forEach(this::statement);
        expressions.releaseSlots(used);
    }

    private void statement(Statement statement) {
        switch (statement) {
            case Statement.Declaration(
                            List<Variable> variables,
                            List<Expression> values,
                            int line) -> {
                code.lineNumber(line);
                declaration(variables, values);
            }
            case Statement.LocalFunction(Variable variable, Expression.Function value) -> {
                if (variable.isShared()) {
                    code.aconst_null();
                    expressions.declare(variable);
                    expressions.push(value);
                    expressions.store(variable);
                } else {
                    expressions.push(value);
                    expressions.declare(variable);
                }
            }
            case Statement.Assignment(
                            List<Expression> targets,
                            List<Expression> values,
                            int line) -> {
                code.lineNumber(line);
                assignment(targets, values, line);
            }
            case Statement.Call(Expression call) -> {
                expressions.pushAll(call);
                code.pop();
            }
            case Statement.Block(List<Statement> statements) -> block(statements);
            case Statement.While(Expression condition, List<Statement> body) ->
                    whileLoop(condition, body);
            case Statement.Repeat(List<Statement> body, Expression condition) ->
                    repeatLoop(body, condition);
            case Statement.If(
                            Expression condition,
                            List<Statement> body,
                            List<Statement> otherwise) ->
                    choice(condition, body, otherwise);
            case Statement.CountingLoop loop -> countingLoop(loop);
            case Statement.IteratingLoop loop -> iteratingLoop(loop);
            case Statement.Return result -> result(result);
            case Statement.Break _ -> code.goto_(loopEnds.getFirst());
        }
    }

    private void result(Statement.Return result) {
        List<Expression> values = result.values();
        code.lineNumber(result.line());
        if (result.isTailCall()) {
            expressions.pushAll(values.getFirst(), true);
        } else if (values.isEmpty()) {
            code.getstatic(Names.FUNCTION, "NONE", Names.OBJECTS);
        } else if (values.size() == 1) {
            expressions.pushAll(values.getFirst());
        } else {
            expressions.values(values);
        }
        leave();
    }

    private void declaration(List<Variable> variables, List<Expression> values) {
        for (int i = 0; i < variables.size(); i++) {
            boolean last = i == values.size() - 1;
            if (last && variables.size() > values.size() && values.get(i).hasManyValues()) {
                declareResults(variables.subList(i, variables.size()), values.get(i));
                return;
            }
            Variable variable = variables.get(i);
            if (i >= values.size()) {
                code.aconst_null();
            } else if (variable.isNumber) {
                expressions.pushNumber(values.get(i));
            } else {
                expressions.push(values.get(i));
            }
            expressions.declare(variable);
        }
        dropValues(values, variables.size());
    }

    private void declareResults(List<Variable> variables, Expression call) {
        expressions.pushAll(call);
        int results = expressions.takeSlots(1);
        code.astore(results);
        for (int i = 0; i < variables.size(); i++) {
            code.aload(results).loadConstant(i).invokestatic(Names.FUNCTION, "result", RESULT);
            expressions.declare(variables.get(i));
        }
    }

    /// Evaluates unused values, because they may have side effects.
    private void dropValues(List<Expression> values, int wanted) {
        for (int i = wanted; i < values.size(); i++) {
            expressions.push(values.get(i));
            code.pop();
        }
    }

    private void assignment(List<Expression> targets, List<Expression> values, int line) {
        if (targets.size() > 1 || values.size() > 1) {
            assignAll(targets, values, line);
            return;
        }
        Expression value = values.getFirst();
        if (targets.getFirst() instanceof Expression.Local(Variable variable)) {
            if (variable.isNumber) {
                expressions.pushNumber(value);
            } else {
                expressions.push(value);
            }
            expressions.store(variable);
        } else {
            expressions.assign(targets.getFirst(), value, line);
        }
    }

    /// Computes all tables, keys and values first, and then assigns from right to left, as Lua does.
    private void assignAll(List<Expression> targets, List<Expression> values, int line) {
        int used = expressions.usedSlots();
        int places = expressions.takeSlots(2 * targets.size());
        for (int i = 0; i < targets.size(); i++) {
            if (targets.get(i)
                    instanceof Expression.Index(Expression table, Expression key, int _)) {
                expressions.push(table);
                code.astore(places + 2 * i);
                expressions.push(key);
                code.astore(places + 2 * i + 1);
            }
        }
        int results = storeValues(values, targets.size());
        for (int i = targets.size() - 1; i >= 0; i--) {
            switch (targets.get(i)) {
                case Expression.Local(Variable variable) -> {
                    code.aload(results + i);
                    if (variable.isNumber) {
                        code.checkcast(Names.DOUBLE)
                                .invokevirtual(
                                        Names.DOUBLE,
                                        "doubleValue",
                                        MethodTypeDesc.of(Names.NUMBER));
                    }
                    expressions.store(variable);
                }
                case Expression.Global(var name, int _) -> {
                    expressions.pushGlobal(name);
                    code.aload(results + i);
                    expressions.setIndex(Names.TEXT, null, line);
                }
                case Expression.Index(Expression table, Expression _, int _) -> {
                    code.aload(places + 2 * i).aload(places + 2 * i + 1).aload(results + i);
                    expressions.setIndex(Names.OBJECT, function.describe(table), line);
                }
                default -> throw new IllegalStateException("not assignable");
            }
        }
        expressions.releaseSlots(used);
    }

    /// Computes the values of an assignment to `wanted` targets.
    ///
    /// @return the first of the local variables that hold them
    private int storeValues(List<Expression> values, int wanted) {
        int first = expressions.takeSlots(wanted);
        for (int i = 0; i < wanted; i++) {
            boolean last = i == values.size() - 1;
            if (last && wanted > values.size() && values.get(i).hasManyValues()) {
                expressions.pushAll(values.get(i));
                int results = expressions.takeSlots(1);
                code.astore(results);
                for (int j = i; j < wanted; j++) {
                    code.aload(results)
                            .loadConstant(j - i)
                            .invokestatic(Names.FUNCTION, "result", RESULT)
                            .astore(first + j);
                }
                return first;
            }
            if (i < values.size()) {
                expressions.push(values.get(i));
            } else {
                code.aconst_null();
            }
            code.astore(first + i);
        }
        dropValues(values, wanted);
        return first;
    }

    private void choice(Expression condition, List<Statement> body, List<Statement> otherwise) {
        Label no = code.newLabel();
        expressions.jumpIf(condition, false, no);
        block(body);
        if (otherwise.isEmpty()) {
            code.labelBinding(no);
            return;
        }
        Label end = code.newLabel();
        code.goto_(end);
        code.labelBinding(no);
        block(otherwise);
        code.labelBinding(end);
    }

    // Loops

    private void countRound() {
        expressions.pushState();
        code.invokevirtual(Names.STATE, "step", MethodTypeDesc.of(Names.VOID));
    }

    private void whileLoop(Expression condition, List<Statement> body) {
        Label top = code.newLabel();
        Label end = code.newLabel();
        code.labelBinding(top);
        expressions.jumpIf(condition, false, end);
        loopEnds.push(end);
        block(body);
        loopEnds.pop();
        countRound();
        code.goto_(top);
        code.labelBinding(end);
    }

    /// The condition may use variables of the body.
    private void repeatLoop(List<Statement> body, Expression condition) {
        Label top = code.newLabel();
        Label end = code.newLabel();
        int used = expressions.usedSlots();
        code.labelBinding(top);
        loopEnds.push(end);
        body.forEach(this::statement);
        loopEnds.pop();
        countRound();
        expressions.jumpIf(condition, false, top);
        code.labelBinding(end);
        expressions.releaseSlots(used);
    }

    private void countingLoop(Statement.CountingLoop loop) {
        int used = expressions.usedSlots();
        int at = expressions.takeSlots(2);
        int limit = expressions.takeSlots(2);
        int step = expressions.takeSlots(2);
        Expression stepValue = loop.step() == null ? new Expression.Numeral(1) : loop.step();
        control(List.of(loop.start(), loop.limit(), stepValue), List.of(at, limit, step), loop);
        // As in Lua, the step is subtracted first and then added in every round.
        code.dload(at).dload(step).dsub().dstore(at);
        Label top = code.newLabel();
        Label end = code.newLabel();
        code.labelBinding(top);
        code.dload(at).dload(step).dadd().dstore(at);
        if (stepValue instanceof Expression.Numeral(double constant)) {
            if (constant > 0) {
                code.dload(at).dload(limit);
            } else {
                code.dload(limit).dload(at);
            }
            code.dcmpg().ifgt(end);
        } else {
            code.dload(at)
                    .dload(limit)
                    .dload(step)
                    .invokestatic(
                            Names.OPS,
                            "isWithin",
                            MethodTypeDesc.of(Names.FLAG, Names.NUMBER, Names.NUMBER, Names.NUMBER))
                    .ifeq(end);
        }
        Variable variable = loop.variable();
        if (variable.isNumber && !variable.changes) {
            expressions.place(variable, at);
        } else {
            code.dload(at);
            if (!variable.isNumber) {
                code.invokestatic(
                        Names.DOUBLE, "valueOf", MethodTypeDesc.of(Names.DOUBLE, Names.NUMBER));
            }
            expressions.declare(variable);
        }
        loopEnds.push(end);
        block(loop.body());
        loopEnds.pop();
        countRound();
        code.goto_(top);
        code.labelBinding(end);
        expressions.releaseSlots(used);
    }

    /// Computes what controls a loop. All values are computed before the first is checked.
    private void control(
            List<Expression> values, List<Integer> slots, Statement.CountingLoop loop) {
        List<String> roles = List.of("initial value", "limit", "step");
        List<Integer> unchecked = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            if (NumberTypes.isNumber(values.get(i))) {
                expressions.pushNumber(values.get(i));
                code.dstore(slots.get(i));
            } else {
                expressions.push(values.get(i));
                code.astore(slots.get(i));
                unchecked.add(i);
            }
        }
        code.lineNumber(loop.line());
        for (int i : unchecked) {
            code.aload(slots.get(i))
                    .loadConstant(roles.get(i))
                    .invokestatic(
                            Names.OPS,
                            "control",
                            MethodTypeDesc.of(Names.NUMBER, Names.OBJECT, Names.STRING))
                    .dstore(slots.get(i));
        }
    }

    private void iteratingLoop(Statement.IteratingLoop loop) {
        int used = expressions.usedSlots();
        if (loop.values().size() == 1) {
            expressions.pushAll(loop.values().getFirst());
        } else {
            expressions.values(loop.values());
        }
        expressions.pushState();
        code.invokestatic(
                Names.ITERATION,
                "of",
                MethodTypeDesc.of(Names.ITERATION, Names.OBJECT, Names.STATE));
        int iteration = expressions.takeSlots(1);
        code.astore(iteration);
        Label top = code.newLabel();
        Label end = code.newLabel();
        code.labelBinding(top);
        code.lineNumber(loop.line());
        code.aload(iteration)
                .invokevirtual(Names.ITERATION, "next", MethodTypeDesc.of(Names.FLAG))
                .ifeq(end);
        for (int i = 0; i < loop.variables().size(); i++) {
            code.aload(iteration);
            if (i < 2) {
                code.invokevirtual(
                        Names.ITERATION, i == 0 ? "key" : "value", MethodTypeDesc.of(Names.OBJECT));
            } else {
                code.loadConstant(i)
                        .invokevirtual(
                                Names.ITERATION,
                                "other",
                                MethodTypeDesc.of(Names.OBJECT, Names.INT));
            }
            expressions.declare(loop.variables().get(i));
        }
        loopEnds.push(end);
        block(loop.body());
        loopEnds.pop();
        countRound();
        code.goto_(top);
        code.labelBinding(end);
        expressions.releaseSlots(used);
    }
}
