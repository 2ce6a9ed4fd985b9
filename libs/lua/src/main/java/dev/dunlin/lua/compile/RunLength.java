// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import java.util.List;

/// Tells from the syntax tree whether one run of a script may take longer than compiling it.
///
/// A run cannot move from the interpreter to compiled code, so this has to be guessed before the first run. A wrong guess costs only time.
final class RunLength {
    /// The interpreter does so many rounds of a small loop in a part of the time that a compilation takes.
    private static final int ROUNDS_MAX = 200;

    private RunLength() {}

    /// {@return whether the script has functions, which may be recursive, or a loop other than one pass over its data}
    static boolean mayBeLong(List<FunctionBody> functions) {
        return functions.size() > 1 || mayBeLong(functions.getFirst().statements, false);
    }

    private static boolean mayBeLong(List<Statement> statements, boolean inLoop) {
        for (Statement statement : statements) {
            if (mayBeLong(statement, inLoop)) {
                return true;
            }
        }
        return false;
    }

    private static boolean mayBeLong(Statement statement, boolean inLoop) {
        return switch (statement) {
            case Statement.While _, Statement.Repeat _ -> true;
            case Statement.CountingLoop loop ->
                    inLoop
                            || !isShort(loop.start())
                            || !isShort(loop.limit())
                            || mayBeLong(loop.body(), true);
            case Statement.IteratingLoop loop -> inLoop || mayBeLong(loop.body(), true);
            case Statement.Block block -> mayBeLong(block.statements(), inLoop);
            case Statement.If choice -> anyBranchMayBeLong(choice, inLoop);
            default -> false;
        };
    }

    /// A chain of `elseif` can be too long for recursion.
    private static boolean anyBranchMayBeLong(Statement.If first, boolean inLoop) {
        Statement.If choice = first;
        while (!mayBeLong(choice.body(), inLoop)) {
            List<Statement> rest = choice.otherwise();
            if (rest.size() != 1 || !(rest.getFirst() instanceof Statement.If next)) {
                return mayBeLong(rest, inLoop);
            }
            choice = next;
        }
        return true;
    }

    private static boolean isShort(Expression bound) {
        return bound instanceof Expression.Length
                || (bound instanceof Expression.Numeral(double value)
                        && Math.abs(value) <= ROUNDS_MAX);
    }
}
