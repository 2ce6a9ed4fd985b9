// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.aof.CommandBlock;
import org.jspecify.annotations.Nullable;

/// Runs the commands of an append-only file for one load.
///
/// Thread: commands run on the node's loop. The loading thread asks for the results after the last command has run.
public interface CommandReplay {
    /// The next command is the first of a file. Each file begins in database 0.
    void beginFile();

    /// Says that the files have writes of another server that no Dunlin node has loaded yet.
    void ofOtherServer();

    /// Says that Valkey has written all commands.
    void ofValkey();

    /// Runs all commands of a block.
    ///
    /// @return why the replay has stopped at a command that must not be skipped, or null
    @Nullable String run(CommandBlock block, long unixMs, String file);

    /// {@return how many commands have failed, so that the data lacks their writes}
    long failures();

    /// {@return the database that the last command of all files has left selected, or `before` when there was none}
    int databaseOr(int before);

    /// {@return whether the change feed of the loaded data is on}
    boolean isFollowed();
}
