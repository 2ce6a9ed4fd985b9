// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/// The user's part in a load. Each way to start a load takes one, and the check that must precede all writes ends in
/// [#show] (ADR 58).
public interface Approval {
    enum Command {
        RESTORE,
        IMPORT,
        MERGE
    }

    /// Who loads what, for the cluster's events.
    ///
    /// @param time up to when the source has the writes; empty if that is not known
    record Source(Command command, String caller, String name, Optional<Instant> time) {}

    Source source();

    /// Called in a dry run too.
    void show(KeyChanges changes) throws IOException;

    /// Called after [#show] if a restore is refused, so that a dry run has no result to print the changes with.
    default void showBeforeRefusal() {}

    /// Called before the first write. Throws to prevent it.
    void require(KeyChanges changes);
}
