// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

/// How many of the process's file descriptors clients may use. The rest are reserved for files,
/// replicas and links between nodes. Without them a node could not save, and its cluster would
/// consider it failed.
///
/// ```
/// 0 .. in use at the start .. clients .................. | reserve: 1/8, from 32 to 1024 |
///                                        maxclients ends here ^      ^ no client gets a higher descriptor
/// ```
///
/// The second limit matters when something else has taken more since, such as the clients of another node in the same process.
///
/// @param limit `ulimit -n`
/// @param used how many are open before the first client comes
record FileDescriptors(long limit, long used) {
    private static final long RESERVE_MIN = 32;
    private static final long RESERVE_MAX = 1024;

    /// {@return the largest `maxclients` that the node can keep; 0 or less when there are not even enough for the node itself}
    int clientsMax() {
        return (int) Math.min(Integer.MAX_VALUE, limit - used - reserve());
    }

    /// {@return whether a client may keep this descriptor} The system always gives out the lowest number that is free.
    boolean allows(int descriptor) {
        return descriptor < limit - reserve() / 2;
    }

    /// {@return the smallest `ulimit -n` with which a node starts}
    long limitMin() {
        return used + RESERVE_MIN + 1;
    }

    private long reserve() {
        return Math.clamp(limit / 8, RESERVE_MIN, RESERVE_MAX);
    }
}
