// SPDX-License-Identifier: Apache-2.0
/// A node as a replica.
///
/// Read [ReplicaLink] first, one connection to the primary; then [ReplicaRole], which decides when to connect and what a sync may replace.
///
/// In a full sync, the replica writes the data set to a file, and loads it only when it is complete. Until then the old data and the old
/// history stay valid, so a broken transfer costs nothing but time. Loading replaces both at once.
@NullMarked
package dev.dunlin.node.replication.replica;

import org.jspecify.annotations.NullMarked;
