// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.args;

import dev.dunlin.node.resp.RespError;

/// Ends a handler with an error reply; thrown where returning the error through every helper would hide the rule.
///
/// Carries no stack trace: it is a reply, not a fault, and clients can cause it at will.
public final class CommandException extends RuntimeException {
    private final transient RespError error;
    private final boolean counted;

    public CommandException(RespError error) {
        this(error, false);
    }

    /// @param counted whether INFO's `errorstats` have the error already, because a command of a script had it first
    public CommandException(RespError error, boolean counted) {
        super(error.toString(), null, false, false);
        this.error = error;
        this.counted = counted;
    }

    /// Ends the handler with `error` unless `holds`.
    public static void check(boolean holds, RespError error) {
        if (!holds) {
            throw new CommandException(error);
        }
    }

    public boolean isCounted() {
        return counted;
    }

    public RespError error() {
        return error;
    }
}
