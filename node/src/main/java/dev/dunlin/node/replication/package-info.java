// SPDX-License-Identifier: Apache-2.0
/// Replication with the protocol of Redis. This package has the node's role and its changes; read [Replication] first, then [Failover].
///
/// The sub-packages build on each other: `log` contains every write once, `sync` has what both ends of a link share, and `primary` and
/// `replica` are the two ends, which do not know each other.
///
/// ```
///   command handlers                    primary                                     sub-replicas
///        | effects                         | RDB, stream                                 ^
///        v                                 v                                             |
///   ReplicationLog <--- appendApplied -- ReplicaLink                                     |
///        |   (only one of the two writes: effects as a primary, applied bytes as a replica)
///        +--- FeedReader --- PrimaryFeed ------------------------------------------------+
///        +--- LogReader --- append-only file
/// ```
///
/// Threads: everything runs on the node's loop, except for files and name resolution, which use the host's background executor.
@NullMarked
package dev.dunlin.node.replication;

import org.jspecify.annotations.NullMarked;
