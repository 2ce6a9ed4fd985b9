// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the local variables that never hold anything but a number. They need no objects, which makes loops several times faster.
///
/// It begins with all variables for which that is possible, and drops those with a value that may be something else, until none is left
/// to drop.
final class NumberTypes {
    private NumberTypes() {}

    static void find(List<FunctionBody> functions, LuaState state) {
        var candidates = new ArrayList<Variable>();
        for (FunctionBody function : functions) {
            for (Variable variable : function.variables) {
                if (!variable.captured && !variable.values.isEmpty()) {
                    variable.isNumber = true;
                    candidates.add(variable);
                }
            }
        }
        while (candidates.removeIf(NumberTypes::mayBeOther)) {
            // Others may depend on the dropped ones.
            state.steps(candidates.size());
        }
    }

    private static boolean mayBeOther(Variable variable) {
        variable.isNumber = variable.values.stream().allMatch(NumberTypes::isNumber);
        return !variable.isNumber;
    }

    /// {@return whether the value is certainly a number} Arithmetic with a table can have any result, so both operands count.
    static boolean isNumber(@Nullable Expression expression) {
        return switch (expression) {
            case null -> false;
            case Expression.Numeral _, Expression.Length _ -> true;
            case Expression.Local(Variable variable) -> variable.isNumber;
            case Expression.Single(Expression inner) -> isNumber(inner);
            case Expression.Negative(Expression operand, int _) -> isNumber(operand);
            case Expression.Binary(
                            Expression.Operator operator,
                            Expression left,
                            Expression right,
                            int _) ->
                    operator.calculates() && isNumber(right) && isNumber(left);
            default -> false;
        };
    }
}
