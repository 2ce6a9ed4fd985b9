// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// A local variable that inner functions share with the function that declares it.
public final class Cell {
    public @Nullable Object value;

    private Cell(@Nullable Object value) {
        this.value = value;
    }

    public static Cell of(@Nullable Object value) {
        return new Cell(value);
    }
}
