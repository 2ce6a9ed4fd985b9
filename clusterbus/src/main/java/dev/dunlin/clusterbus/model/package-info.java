// SPDX-License-Identifier: Apache-2.0
/// The values that the bus shares with the node: addresses, views, shard records, and the state that a node keeps on disk. All are immutable,
/// without I/O, clock or thread.
///
/// Read [ClusterView] first, the cluster as one node sees it; then [NodeView], a node in it; then [ShardRecord].
@NullMarked
package dev.dunlin.clusterbus.model;

import org.jspecify.annotations.NullMarked;
