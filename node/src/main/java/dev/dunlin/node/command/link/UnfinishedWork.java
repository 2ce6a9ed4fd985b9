// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.link;

/// The progress of a command that takes several turns of the loop; see `CommandRunner.runAgain`.
///
/// Thread: owned by the node's loop.
public interface UnfinishedWork {
    /// Frees what is left, because the command has ended, was refused in the meantime, or its client is gone.
    void close();
}
