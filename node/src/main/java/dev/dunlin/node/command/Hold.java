// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

/// Why a command stays in its client's buffer and is tried again later.
public enum Hold {
    /// By a pause, a migration, the lease or a stalled shard; see [Guards#WAIT].
    PAUSED,
    /// Until the node has caught up; see [Guards#THROTTLE].
    THROTTLED,
    /// It has done a slice of its work; see [CommandRunner#runAgain].
    UNFINISHED
}
