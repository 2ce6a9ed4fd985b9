// SPDX-License-Identifier: Apache-2.0
/// The replication log, from which replicas, followers and the append-only file read, and the histories that its offsets belong to.
///
/// Read [ReplicationLog] first; then [LogReader], a position in it; then [ReplicationHistory].
@NullMarked
package dev.dunlin.node.replication.log;

import org.jspecify.annotations.NullMarked;
