// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.Opcode;
import dev.dunlin.lua.Routine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Writes one function for the interpreter. [StatementCode] does the same for the JVM.
final class StatementInstructions {
    private final RoutineBuilder code;
    private final FunctionBody function;
    private final ExpressionInstructions expressions;

    /// The jumps that leave each loop, the innermost loop first.
    private final Deque<List<Integer>> exits = new ArrayDeque<>();

    StatementInstructions(FunctionBody function, LuaState state) {
        this.code = new RoutineBuilder(state, function.parameters.size());
        this.function = function;
        this.expressions = new ExpressionInstructions(code, function);
    }

    /// @param source the script's name in error messages
    Routine write(String source) {
        code.line(Math.max(1, function.line));
        expressions.declare(function.parameters);
        Variable old = function.oldArguments;
        if (old != null && old.isUsed) {
            if (function.usesDots) {
                code.push(null);
            } else {
                code.add(Opcode.DOTS);
                code.add(Opcode.OLD_ARGUMENTS);
            }
            expressions.declare(List.of(old));
        }
        function.statements.forEach(this::statement);
        code.add(Opcode.PACK, 0);
        code.add(Opcode.RETURN);
        return code.build(source, function);
    }

    private void block(List<Statement> statements) {
        int height = code.height();
        for (Statement statement : statements) {
            statement(statement);
        }
        code.truncate(height);
    }

    private void statement(Statement statement) {
        int height = code.height();
        switch (statement) {
            case Statement.Declaration(
                            List<Variable> variables,
                            List<Expression> values,
                            int line) -> {
                code.line(line);
                expressions.pushExactly(values, variables.size());
                expressions.declare(variables);
                height += variables.size();
            }
            case Statement.LocalFunction(Variable variable, Expression.Function value) -> {
                code.push(null);
                expressions.declare(List.of(variable));
                expressions.push(value);
                expressions.store(variable);
                height++;
            }
            case Statement.Assignment assignment -> assignment(assignment);
            case Statement.Call(Expression call) -> expressions.pushAll(call, Opcode.CALL);
            case Statement.Block(List<Statement> statements) -> block(statements);
            case Statement.While(Expression condition, List<Statement> body) ->
                    loop(() -> {
                        expressions.push(condition);
                        exit(Opcode.JUMP_IF_FALSE);
                        block(body);
                    });
            case Statement.Repeat(List<Statement> body, Expression condition) ->
                    loop(() -> {
                        // The condition may use variables of the body.
                        body.forEach(this::statement);
                        expressions.push(new Expression.Not(condition));
                        exit(Opcode.JUMP_IF_FALSE);
                    });
            case Statement.If choice -> choice(choice);
            case Statement.CountingLoop loop -> countingLoop(loop);
            case Statement.IteratingLoop loop -> iteratingLoop(loop);
            case Statement.Return result -> result(result);
            case Statement.Break _ -> exit(Opcode.JUMP);
        }
        code.truncate(height);
    }

    private void result(Statement.Return result) {
        code.line(result.line());
        if (result.values().size() == 1) {
            expressions.pushAll(result.values().getFirst(), Opcode.TAIL_CALL);
        } else {
            expressions.pushArray(result.values(), 0);
        }
        code.add(Opcode.RETURN);
    }

    /// Computes all tables, keys and values first, and then assigns from right to left, as Lua does.
    private void assignment(Statement.Assignment assignment) {
        List<Expression> targets = assignment.targets();
        code.line(assignment.line());
        var names = new String[targets.size()];
        for (int i = 0; i < targets.size(); i++) {
            if (!(targets.get(i) instanceof Expression.Local)) {
                names[i] = expressions.pushPlace(targets.get(i));
            }
        }
        int place = code.height();
        expressions.pushExactly(assignment.values(), targets.size());
        for (int i = targets.size() - 1; i >= 0; i--) {
            if (targets.get(i) instanceof Expression.Local(Variable variable)) {
                expressions.store(variable);
                continue;
            }
            place -= 2;
            if (targets.size() > 1) {
                // Other values may lie between the key and its value.
                code.add(Opcode.LOAD, place);
                code.add(Opcode.SWAP);
                code.add(Opcode.LOAD, place + 1);
                code.add(Opcode.SWAP);
            }
            code.line(assignment.line()).addWith(Opcode.SET_INDEX, names[i]);
        }
    }

    private void choice(Statement.If choice) {
        expressions.push(choice.condition());
        int no = code.jump(Opcode.JUMP_IF_FALSE);
        block(choice.body());
        if (choice.otherwise().isEmpty()) {
            code.land(no);
            return;
        }
        int end = code.jump(Opcode.JUMP);
        code.land(no);
        block(choice.otherwise());
        code.land(end);
    }

    // Loops

    /// Repeats what `round` writes until one of its [#exit]s is taken.
    private void loop(Runnable round) {
        int height = code.height();
        int top = code.position();
        exits.push(new ArrayList<>());
        round.run();
        code.truncate(height);
        code.add(Opcode.JUMP, top);
        exits.pop().forEach(code::land);
        // An exit may leave variables of the round behind.
        code.add(Opcode.TRUNCATE, height);
    }

    private void exit(Opcode jump) {
        exits.getFirst().add(code.jump(jump));
    }

    private void countingLoop(Statement.CountingLoop loop) {
        expressions.push(loop.start());
        expressions.push(loop.limit());
        expressions.push(loop.step() == null ? new Expression.Numeral(1) : loop.step());
        code.line(loop.line()).add(Opcode.BEGIN_COUNT);
        loop(() -> {
            exit(Opcode.COUNT);
            expressions.declare(List.of(loop.variable()));
            loop.body().forEach(this::statement);
        });
    }

    private void iteratingLoop(Statement.IteratingLoop loop) {
        expressions.pushArray(loop.values(), 0);
        code.line(loop.line()).add(Opcode.BEGIN_ITERATION);
        loop(() -> {
            exit(Opcode.ITERATE);
            code.add(Opcode.ITERATION_VALUES, loop.variables().size());
            expressions.declare(loop.variables());
            loop.body().forEach(this::statement);
        });
    }
}
