// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// A function that is written in Java.
public final class Builtin extends LuaFunction {
    /// What the function does; see [LuaFunction] for the results.
    @FunctionalInterface
    public interface Body {
        @Nullable Object run(Arguments arguments);
    }

    private final String name;
    private final Body body;

    /// @param name as error messages show it
    public Builtin(String name, Body body) {
        this.name = name;
        this.body = body;
    }

    @Override
    public @Nullable Object callAll(Object[] arguments) {
        return body.run(new Arguments(name, arguments));
    }
}
