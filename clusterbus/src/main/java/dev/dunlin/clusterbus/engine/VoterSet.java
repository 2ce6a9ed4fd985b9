// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

/// Which nodes confirm the lease of a shard's primary and elect its replacement (`cluster-voters`).
public enum VoterSet {
    /// The primaries with slots, as in Redis.
    PRIMARIES,
    /// All nodes. A cluster with one shard needs this, and three nodes, to fail over. Two nodes need each other.
    ALL
}
