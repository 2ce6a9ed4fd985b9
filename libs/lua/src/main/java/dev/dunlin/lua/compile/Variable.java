// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A local variable. What the parser learns about its use decides how it is kept: as a plain number, as a value, or in a cell.
final class Variable {
    final LuaString name;
    final FunctionBody owner;

    /// Whether an inner function uses it.
    boolean captured;

    /// Whether it gets another value after its declaration.
    boolean changes;

    /// Whether an inner function may use it before it has its value.
    boolean usedEarly;

    /// All expressions whose value it gets; null stands for any value.
    final List<@Nullable Expression> values = new ArrayList<>();

    /// Whether it never holds anything but a number; set by [NumberTypes].
    boolean isNumber;

    /// Whether the script mentions it at all.
    boolean isUsed;

    Variable(LuaString name, FunctionBody owner) {
        this.name = name;
        this.owner = owner;
    }

    /// {@return whether the variable needs a cell, because several functions see its changes}
    boolean isShared() {
        return captured && (changes || usedEarly);
    }
}
