// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An error that a script has raised or run into, and may catch with `pcall`.
public final class LuaError extends RuntimeException {
    private static final LuaString NO_MEMORY = LuaString.of("not enough memory");

    /// Errors of syntax and some others have no place in a running script.
    private static final Place NOWHERE = new Place("", -1);

    /// Where a function was when the error happened.
    ///
    /// @param source name of the script, empty for a function that is not written in Lua
    public record Place(String source, int line) {
        boolean isLua() {
            return !source.isEmpty();
        }

        private String prefix() {
            return isLua() ? source + ":" + line + ": " : "";
        }
    }

    private final transient @Nullable Object value;
    private final transient Place place;

    private LuaError(@Nullable Object value, Place place) {
        // Scripts can raise errors at will, so they must be cheap.
        super(null, null, false, false);
        this.value = value;
        this.place = place;
    }

    /// An operator cannot do what the script wants.
    static LuaError inOperator(String message) {
        List<Place> stack = LuaStack.places(2);
        return new LuaError(text(at(stack, 0).prefix() + message), blamed(stack));
    }

    /// A [Builtin] refuses to do what its caller wants.
    public static LuaError inBuiltin(String message) {
        List<Place> stack = LuaStack.places(2);
        return new LuaError(text(at(stack, 1).prefix() + message), blamed(stack));
    }

    /// The script has called `error`.
    ///
    /// @param level whose place a message gets: 1 is the function that has called `error`, 2 its caller, 0 none
    public static LuaError raised(@Nullable Object value, int level, LuaState state) {
        List<Place> stack = LuaStack.places(Math.max(2, level + 1L));
        Object placed = value;
        if (level > 0 && (value instanceof LuaString || value instanceof Double)) {
            placed = Ops.concat(new Object[] {text(at(stack, level).prefix()), value}, state, null);
        }
        return new LuaError(placed, blamed(stack));
    }

    /// The heap has no room for what the script wants.
    public static LuaError noMemory() {
        return of(NO_MEMORY);
    }

    /// An error with this value, at the place where the running builtin was called.
    public static LuaError of(@Nullable Object value) {
        return new LuaError(value, blamed(LuaStack.places(2)));
    }

    /// The text of a script is not valid.
    public static LuaError inSyntax(String message) {
        return new LuaError(text(message), NOWHERE);
    }

    private static LuaString text(String message) {
        return LuaString.wrap(message.getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));
    }

    private static Place at(List<Place> stack, int level) {
        return level < stack.size() ? stack.get(level) : NOWHERE;
    }

    /// {@return the place of the function that failed, or of its caller if it is not written in Lua}
    private static Place blamed(List<Place> stack) {
        Place inner = at(stack, 0);
        return inner.isLua() ? inner : at(stack, 1);
    }

    /// {@return what `pcall` returns: mostly a message, but it can be any value}
    public @Nullable Object value() {
        return value;
    }

    /// {@return whether it is [#noMemory]}
    public boolean isNoMemory() {
        return NO_MEMORY.equals(value);
    }

    public Place place() {
        return place;
    }

    @Override
    public String getMessage() {
        return Objects.toString(value);
    }
}
