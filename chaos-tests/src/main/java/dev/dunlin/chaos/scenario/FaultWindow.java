// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.nemesis.Nemesis;

/// When the one fault of a run happened, and to which node. Times are in nanoseconds of the history.
///
/// @param deposed the node that was hit
/// @param startNs when the fault was requested
/// @param doneNs when the fault was in place
/// @param promotedNs when another node of the shard first acknowledged a write; [#NEVER] if none did
/// @param healNs when the heal was requested; [#NEVER] if there was none
public record FaultWindow(String deposed, long startNs, long doneNs, long promotedNs, long healNs) {
    /// The time of an event that did not happen.
    public static final long NEVER = Long.MAX_VALUE;

    FaultWindow(String deposed, Nemesis.Completion injection, long promotedNs, long healNs) {
        this(deposed, injection.startNs(), injection.doneNs(), promotedNs, healNs);
    }

    /// {@return whether another node took over}
    public boolean promoted() {
        return promotedNs != NEVER;
    }
}
