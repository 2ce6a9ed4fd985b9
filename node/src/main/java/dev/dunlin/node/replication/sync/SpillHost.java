// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.node.disk.DiskBudget;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/// The part of [ReplicationHost] that `LogSpill` needs.
///
/// Thread: all methods are called on the node's loop, and must not block it.
public interface SpillHost {

    /// {@return the loop's time in milliseconds} The clock is read once per turn.
    long steadyMs();

    /// {@return the executor that writes files and resolves names}
    Executor background();

    /// {@return directory for data sets being received or prepared, and for the log of lagging replicas}
    Path snapshotDirectory();

    /// {@return what limits the files in that directory}
    DiskBudget diskBudget();
}
