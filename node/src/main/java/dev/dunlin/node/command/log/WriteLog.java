// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import dev.dunlin.node.command.args.Args;

/// Where the effects of commands are logged: the node's replication log.
///
/// Thread: called on the node's loop.
public interface WriteLog {
    /// A log without readers, so it keeps nothing.
    WriteLog NONE =
            new WriteLog() {
                @Override
                public boolean isActive() {
                    return false;
                }

                @Override
                public void append(int database, Args args) {}

                @Override
                public void append(int database, byte[][] command) {}

                @Override
                public void appendMessage(Args args) {}

                @Override
                public void beginUnit(int database) {}

                @Override
                public void endUnit() {}

                @Override
                public long offset() {
                    return 0;
                }
            };

    /// {@return whether the log has a reader; without one, nothing is appended}
    boolean isActive();

    /// Appends a command as it was received.
    void append(int database, Args args);

    /// Appends a command.
    void append(int database, byte[][] command);

    /// Appends a command that replicas get and the append-only file does not. Not allowed within a unit.
    void appendMessage(Args args);

    /// Begins a unit: several commands that take effect together, or not at all.
    ///
    /// @param database the database of the first command
    void beginUnit(int database);

    void endUnit();

    /// {@return the offset of the log's end, in bytes}
    long offset();
}
