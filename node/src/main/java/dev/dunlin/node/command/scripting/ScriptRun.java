// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import java.util.List;

/// One call of a script or function, one compilation, or one load of a library.
final class ScriptRun {
    final String name;
    final boolean isFunction;

    final ScriptFlags flags;

    /// Whether a command like EVAL_RO has called it.
    final boolean readOnlyCommand;

    /// The client's command, for FUNCTION STATS.
    final List<byte[]> command;

    /// When the command began. One that loads several libraries has the same value for all, so that their times add up.
    long startedNs = System.nanoTime();

    /// Whether it has called a command that writes. Then it cannot be killed any more, because half of it would stay.
    boolean hasWritten;

    boolean killed;

    /// @param name SHA-1 of the script, or the function's name
    ScriptRun(
            String name,
            boolean isFunction,
            ScriptFlags flags,
            boolean readOnlyCommand,
            List<byte[]> command) {
        this.name = name;
        this.isFunction = isFunction;

        this.flags = flags;
        this.readOnlyCommand = readOnlyCommand;
        this.command = command;
    }

    /// {@return a run that calls no commands: the compilation of a script, or the load of a library}
    static ScriptRun withoutCommands(String name, boolean isFunction) {
        return new ScriptRun(name, isFunction, ScriptFlags.NONE, true, List.of());
    }

    boolean mayOnlyRead() {
        return readOnlyCommand || flags.has("no-writes");
    }
}
