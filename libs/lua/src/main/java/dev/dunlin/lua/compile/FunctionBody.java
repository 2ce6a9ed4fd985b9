// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A function of the script; number 0 is the script itself.
final class FunctionBody {
    final int number;
    final @Nullable FunctionBody parent;
    final int line;
    final List<Variable> parameters = new ArrayList<>();

    /// Variables of outer functions that this one, or one inside it, uses.
    final List<Variable> outer = new ArrayList<>();

    /// All variables that it declares.
    final List<Variable> variables = new ArrayList<>();

    /// Set only for the script itself.
    int lastLine;

    boolean takesMore;

    /// Whether the function uses `...` itself.
    boolean usesDots;

    /// Whether it has a statement `return f(x)`.
    boolean hasTailCall;

    /// The table of further arguments that Lua 5.0 had instead of `...`.
    @Nullable Variable oldArguments;

    List<Statement> statements = List.of();

    private double zero = Double.NaN;

    FunctionBody(int number, @Nullable FunctionBody parent, int line) {
        this.number = number;
        this.parent = parent;
        this.line = line;
    }

    /// {@return the number that a literal of this function stands for} In Lua 0 and -0 are one constant, so whichever comes first in a
    /// function stands for both.
    double constant(double value) {
        if (value != 0) {
            return value;
        }
        if (Double.isNaN(zero)) {
            zero = value;
        }
        return zero;
    }

    /// {@return the name of an operand in error messages, null when it has no name}
    @Nullable String describe(Expression operand) {
        return switch (operand) {
            case Expression.Local(Variable variable) ->
                    (variable.owner == this ? "local '" : "upvalue '") + variable.name + "'";
            case Expression.Global(LuaString name, int _) -> "global '" + name + "'";
            case Expression.Index(Expression _, Expression key, int _) ->
                    "field '" + (key instanceof Expression.Text(LuaString name) ? name : "?") + "'";
            default -> null;
        };
    }

    /// {@return the names of several operands, one in each line; null when none has a name}
    @Nullable String describeAll(List<Expression> operands) {
        var lines = new StringBuilder();
        for (int i = 0; i < operands.size(); i++) {
            String name = describe(operands.get(i));
            lines.append(i == 0 ? "" : "\n").append(name == null ? "" : name);
        }
        return lines.length() < operands.size() ? null : lines.toString();
    }
}
