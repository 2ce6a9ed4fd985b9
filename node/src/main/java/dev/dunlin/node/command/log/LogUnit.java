// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import dev.dunlin.node.command.args.Args;
import org.jspecify.annotations.Nullable;

/// Writes the effects of one command, or of one transaction, to the log: a single effect as it is, several as a unit.
///
/// The first effect is held back until a second one shows that a unit is needed, so
/// its arguments must stay in memory until [#end].
///
/// Thread: owned by the node's loop.
public final class LogUnit {
    private final WriteLog log;
    private final Args heldArgs;
    private byte @Nullable [][] heldCommand;
    private int heldDatabase;
    private int count;
    private boolean expectsMore;

    /// @param heldArgs used only by this class
    public LogUnit(WriteLog log, Args heldArgs) {
        this.log = log;
        this.heldArgs = heldArgs;
    }

    /// Adds a command that the node has made itself.
    public void add(int database, byte[][] command) {
        if (count == 0) {
            heldCommand = command;
            heldDatabase = database;
        } else {
            openUnit();
            log.append(database, command);
        }
        count++;
    }

    /// Adds a command as it was received.
    public void add(int database, Args args) {
        if (count == 0) {
            heldCommand = null;
            heldArgs.bind(args);
            heldDatabase = database;
        } else {
            openUnit();
            log.append(database, args);
        }
        count++;
        if (expectsMore && count == 1) {
            openUnit();
            count++;
        }
    }

    /// Says that the last effect may come after the arguments of the others are gone, so that none is held back. It holds until [#end].
    public void expectMore() {
        expectsMore = true;
    }

    /// {@return whether [#expectMore] has been called}
    public boolean expectsMore() {
        return expectsMore;
    }

    /// Finishes the unit.
    public void end() {
        expectsMore = false;
        if (count == 0) {
            return;
        }
        if (count == 1) {
            appendHeld();
        } else {
            log.endUnit();
        }
        heldCommand = null;
        count = 0;
    }

    /// {@return whether the arguments of the only effect so far are still needed}
    public boolean needsArguments() {
        return count == 1 && heldCommand == null;
    }

    /// {@return whether several effects have begun to be logged, and the end is still missing}
    public boolean isOpen() {
        return count > 1;
    }

    private void openUnit() {
        if (count == 1) {
            log.beginUnit(heldDatabase);
            appendHeld();
        }
    }

    private void appendHeld() {
        byte[][] command = heldCommand;
        if (command != null) {
            log.append(heldDatabase, command);
        } else {
            log.append(heldDatabase, heldArgs);
        }
    }
}
