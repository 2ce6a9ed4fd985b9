// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.stored.StoredLibraries;
import dev.dunlin.store.keyspace.Keyspace;

/// Writes the waiting changes of [StoredLibraries] to the data set and the log, as soon as this node may change its data.
///
/// Thread: the node's loop.
record LibraryWriter(
        StoredLibraries libraries,
        Keyspace keyspace,
        CommandRunner runner,
        NodePolicy policy,
        Runnable publishLog) {
    void writeBetweenCommands() {
        if (libraries.isWaiting() && !runner.isRunning()) {
            write();
            publishLog.run();
        }
    }

    void write() {
        if (!libraries.isWaiting() || policy.isLoading()) {
            return;
        }
        libraries.compare(keyspace.libraries());
        if (policy.mayChangeByItself() && runner.logIsComplete()) {
            runner.logOwnChanges(libraries.write(keyspace.libraries()));
        }
    }
}
