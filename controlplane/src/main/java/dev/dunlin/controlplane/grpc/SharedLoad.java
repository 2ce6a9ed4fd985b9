// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.controlplane.load.ShardUsage;
import dev.dunlin.controlplane.load.Usage;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.v1.RecentLoad;
import dev.dunlin.controlplane.v1.RecentShardLoad;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.LoadChanges;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The latest measurement of the load, which all consoles share.
///
/// Thread: any; a caller that finds it too old measures, and the others wait for that.
final class SharedLoad {
    private static final int WINDOW_MS = 1000;
    private static final long AGE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private record SlotRow(int slot, Usage usage) {}

    private record Measurement(
            long atNs, String fingerprint, List<RecentShardLoad> shards, List<SlotRow> slots) {}

    private final LoadChanges load;
    private @Nullable Measurement latest;

    SharedLoad(Changes changes) {
        load = new LoadChanges(changes);
    }

    RecentLoad get(ClusterSnapshot snapshot, int slotsMax) throws Refused, InterruptedException {
        Measurement measurement = current(snapshot);
        var reply = RecentLoad.newBuilder().addAllShards(measurement.shards());
        measurement.slots().stream()
                .limit(Math.max(0, slotsMax))
                .forEach(row ->
                        reply.addSlots(row.slot())
                                .addCommandsPerSecond((int) Math.round(row.usage().commands()))
                                .addMemoryBytes(row.usage().memoryBytes()));
        return reply.build();
    }

    private synchronized Measurement current(ClusterSnapshot snapshot)
            throws Refused, InterruptedException {
        String fingerprint = snapshot.topology().fingerprint();
        if (latest == null
                || !latest.fingerprint().equals(fingerprint)
                || System.nanoTime() - latest.atNs() > AGE_NS_MAX) {
            var shards = new ArrayList<RecentShardLoad>();
            var slots = new ArrayList<SlotRow>();
            for (ShardUsage shard : load.measure(snapshot, WINDOW_MS, 0)) {
                List<SlotRow> own =
                        Stream.ofNullable(shard.slots())
                                .flatMap(all -> all.entrySet().stream())
                                .filter(slot -> shard.primary().slots().contains(slot.getKey()))
                                .map(slot -> new SlotRow(slot.getKey(), slot.getValue()))
                                .toList();
                slots.addAll(own);
                shards.add(
                        RecentShardLoad.newBuilder()
                                .setPrimaryAddress(shard.primary().name())
                                .setProblem(shard.problem())
                                .setCommandsPerSecond(
                                        own.stream()
                                                .mapToDouble(row -> row.usage().commands())
                                                .sum())
                                .build());
            }
            slots.sort(Comparator.comparingDouble(row -> -row.usage().commands()));
            latest = new Measurement(System.nanoTime(), fingerprint, shards, slots);
        }
        return latest;
    }
}
