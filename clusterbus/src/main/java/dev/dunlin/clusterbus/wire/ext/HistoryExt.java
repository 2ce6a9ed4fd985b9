// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

/// What a replica tells the Dunlin nodes of its shard about the offset in its header.
///
/// @param epoch that of the [dev.dunlin.base.cluster.HistoryStamp] of its data
/// @param linkUp whether its replication link is up, so that the offset may still grow
public record HistoryExt(long epoch, boolean linkUp) implements PingExtension {}
