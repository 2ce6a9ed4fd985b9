// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

/// The [Dialect] of the running command, and whether another dialect may give it another result.
///
/// Thread: the node's loop.
public final class Ambiguity {
    private Dialect dialect = Dialect.CLIENT;
    private boolean logged;
    private boolean noted;

    /// @param toBeLogged false if only the dialect matters
    public void begin(Dialect ofCommand, boolean toBeLogged) {
        dialect = ofCommand;
        logged = toBeLogged;
        noted = false;
    }

    public boolean is(Dialect other) {
        return dialect == other;
    }

    /// {@return whether it is worth any work to find a difference}
    public boolean isSought() {
        return logged && !noted;
    }

    /// Notes that the dialects may differ.
    public void note() {
        noted = true;
    }

    /// {@return whether the command must be logged in another form}
    public boolean exists() {
        return logged && noted;
    }
}
