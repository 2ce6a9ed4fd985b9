// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.table.Command;
import java.util.List;

/// One call of a script or function, one compilation, or one load of a library.
final class ScriptRun {
    /// The position of the first key in EVAL and FCALL.
    private static final int FIRST_KEY = 3;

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

    /// Whether it loads a library that came from a file or a primary.
    boolean isStoredLibrary;

    ReplicationTargets targets = ReplicationTargets.ALL;

    /// The slot of the first key that it has declared or used; -1 until then.
    private int slot = -1;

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

    /// Notes the keys in the client's command, which end before `firstArgument`.
    void declareKeys(Args args, int firstArgument) {
        if (firstArgument > FIRST_KEY) {
            slot = args.slot(FIRST_KEY);
        }
    }

    /// {@return whether the keys of a command are in the slot of all earlier keys} Without a cluster there is one slot.
    boolean staysInSlot(Command called, Args args) {

        boolean[] stays = {true};
        called.forEachKey(
                args,
                key -> {
                    int its = args.slot(key);
                    slot = slot < 0 ? its : slot;
                    stays[0] &= its == slot;
                });
        return stays[0];
    }

    boolean mayOnlyRead() {
        return readOnlyCommand || flags.has("no-writes");
    }
}
