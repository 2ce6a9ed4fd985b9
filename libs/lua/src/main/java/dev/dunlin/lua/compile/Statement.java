// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Something that a script does.
sealed interface Statement {
    record Declaration(List<Variable> variables, List<Expression> values, int line)
            implements Statement {}

    record LocalFunction(Variable variable, Expression.Function function) implements Statement {}

    record Assignment(List<Expression> targets, List<Expression> values, int line)
            implements Statement {}

    record Call(Expression call) implements Statement {}

    record Block(List<Statement> statements) implements Statement {}

    record While(Expression condition, List<Statement> body) implements Statement {}

    record Repeat(List<Statement> body, Expression condition) implements Statement {}

    record If(Expression condition, List<Statement> body, List<Statement> otherwise)
            implements Statement {}

    /// @param step null for 1
    record CountingLoop(
            Variable variable,
            Expression start,
            Expression limit,
            @Nullable Expression step,
            List<Statement> body,
            int line)
            implements Statement {}

    record IteratingLoop(
            List<Variable> variables, List<Expression> values, List<Statement> body, int line)
            implements Statement {}

    record Return(List<Expression> values, int line) implements Statement {
        boolean isTailCall() {
            return values.size() == 1
                    && (values.getFirst() instanceof Expression.Call
                            || values.getFirst() instanceof Expression.MethodCall);
        }
    }

    record Break() implements Statement {}
}
