// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.link;

/// What a client is waiting for, as CLIENT LIST shows it.
///
/// @param sinceMs by the loop's steady clock
public record Delay(Cause cause, long sinceMs) {
    public enum Cause {
        /// Its command is blocked, as BLPOP or WAIT can be.
        COMMAND,
        /// Its next command may not begin yet, for example during a pause or a slot migration.
        HELD,
        MEMORY,
        /// Its reply waits until the node knows that it is still the primary.
        LEASE,
        /// Its reply waits for the in-sync set.
        COMMIT,
        /// Its reply waits for the append-only file.
        DISK
    }
}
