// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

/// The operators that calculate with two numbers.
enum Arithmetic {
    ADD("__add"),
    SUB("__sub"),
    MUL("__mul"),
    DIV("__div"),
    MOD("__mod"),
    POW("__pow");

    @SuppressWarnings("ImmutableEnumChecker") // A string of Lua never changes.
    private final LuaString event;

    Arithmetic(String event) {
        this.event = LuaString.of(event);
    }

    /// {@return the name of the metamethod}
    LuaString event() {
        return event;
    }

    double of(double a, double b) {
        return switch (this) {
            case ADD -> a + b;
            case SUB -> a - b;
            case MUL -> a * b;
            case DIV -> a / b;
            case MOD -> Ops.modulo(a, b);
            case POW -> Math.pow(a, b);
        };
    }
}
