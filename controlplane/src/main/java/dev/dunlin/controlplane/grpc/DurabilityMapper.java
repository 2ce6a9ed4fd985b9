// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.v1.ClusterDurability;
import dev.dunlin.controlplane.v1.InSyncSet;
import java.util.List;
import java.util.Optional;

/// Converts the durability of a cluster to messages of the API.
final class DurabilityMapper {
    private DurabilityMapper() {}

    /// {@return the durability of every shard; empty while all are async}
    static Optional<ClusterDurability> of(ClusterSnapshot snapshot) {
        if (!ShardDurability.anyHasRecord(snapshot)) {
            return Optional.empty();
        }
        List<ShardDurability> shards = ShardDurability.all(snapshot);
        var modes =
                shards.stream()
                        .filter(shard -> shard.hasSlots() && !shard.isUnknown())
                        .map(shard -> shard.isLossless() ? "lossless" : "async")
                        .distinct()
                        .toList();
        var message =
                ClusterDurability.newBuilder()
                        .setMode(modes.size() == 1 ? modes.getFirst() : "mixed");
        shards.forEach(shard -> message.addShards(shard(snapshot, shard)));
        return Optional.of(message.build());
    }

    private static InSyncSet shard(ClusterSnapshot snapshot, ShardDurability shard) {
        DurabilityStatus newest = shard.newest();
        var message =
                InSyncSet.newBuilder()
                        .setPrimaryId(shard.primary().id().value())
                        .setMode(
                                switch (newest.mode()) {
                                    case UNKNOWN -> "unknown";
                                    case UNSUPPORTED, ASYNC -> "async";
                                    case SWITCHING -> "switching";
                                    case LOSSLESS -> "lossless";
                                });
        if (!shard.isLossless()) {
            return message.build();
        }
        boolean disk =
                newest.syncsToDisk()
                        && shard.inSync().stream()
                                .allMatch(
                                        node -> DurabilityStatus.of(snapshot, node).syncsToDisk());
        message.setStrength(disk ? "disk" : "memory")
                .setMinCopies(newest.copiesMin())
                .addAllMemberIds(newest.members().stream().map(NodeId::value).toList())
                .addAllKeeperIds(newest.keepers().stream().map(NodeId::value).toList())
                .setComplete(shard.missing().isEmpty())
                .setWaitsFor(
                        shard.waitsFor(snapshot)
                                + (shard.isStopped()
                                                && !new Survivors(snapshot).knowsInSyncSet(shard)
                                        ? ". Most keepers are down, so the in-sync set that is shown may be out of date"
                                        : ""))
                .setLossesAccepted(newest.lossesAccepted());
        DurabilityStatus primary = shard.atPrimary();
        if (primary.commitSamples() > 0) {
            message.setCommitLatencyMicroseconds(
                    primary.commitMicroseconds() / primary.commitSamples());
        }
        if (primary.commitP99Microseconds() > 0) {
            message.setCommitP99Microseconds(primary.commitP99Microseconds());
        }
        return message.build();
    }
}
