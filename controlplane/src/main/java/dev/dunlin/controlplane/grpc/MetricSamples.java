// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.controlplane.load.TrafficMeter.Counters;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.InSyncSet;
import dev.dunlin.controlplane.v1.MetricSample;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.ShardSample;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Turns one poll into a sample of the cluster's metrics, and of each shard's.
///
/// Pure.
///
/// @param counted what each primary has counted in the last `seconds`
record MetricSamples(
        ClusterSnapshot snapshot,
        ClusterStatus status,
        Map<HostPort, Counters> counted,
        double seconds) {
    /// A chart can tell no more lines apart, and the history stays small.
    private static final int SHARDS_MAX = 14;

    MetricSample at(long unixMs) {
        List<ClusterNode> primaries = snapshot.topology().primaries();
        List<ClusterNode> owners =
                primaries.stream().filter(node -> !node.slots().isEmpty()).toList();
        List<ClusterNode> known = owners.stream().filter(this::isCounted).toList();
        var sample =
                sum(primaries.stream().filter(node -> snapshot.answerOf(node).isPresent()).toList())
                        .setTimeMs(unixMs)
                        .setUnknownShards(owners.size() - known.size());
        if (owners.size() <= SHARDS_MAX) {
            for (ClusterNode primary : known) {
                sample.addShards(
                        ShardSample.newBuilder()
                                .setPrimaryId(primary.id().value())
                                .setFirstSlot(primary.slots().ranges().getFirst().first())
                                .setMetrics(sum(List.of(primary))));
            }
        }
        return sample.build();
    }

    private boolean isCounted(ClusterNode node) {
        return snapshot.answerOf(node).isPresent() && counted.containsKey(node.address());
    }

    private MetricSample.Builder sum(List<ClusterNode> primaries) {
        Counters sum =
                primaries.stream()
                        .map(node -> counted.getOrDefault(node.address(), Counters.NONE))
                        .reduce(Counters.NONE, Counters::plus);
        Map<String, Long> lags = leastLagBytes();
        var sample =
                MetricSample.newBuilder()
                        .setCommandsPerSecond(Math.rint(sum.commands() / seconds))
                        .setErrorsPerSecond(rate(sum.errors()))
                        .setEvictionsPerSecond(rate(sum.evictions()))
                        .setUsedMemoryBytes(total(primaries, "used_memory"))
                        .setClients(total(primaries, "connected_clients"))
                        .setUnreplicatedBytes(
                                primaries.stream()
                                        .mapToLong(node -> lags.getOrDefault(node.id().value(), 0L))
                                        .sum());
        sum.p99Microseconds().ifPresent(sample::setP99Microseconds);
        if (sum.hits() + sum.misses() > 0) {
            sample.setHitRate(Math.rint(1e4 * sum.hits() / (sum.hits() + sum.misses())) / 1e4);
        }
        return sample;
    }

    /// It rounds up, so that a single error shows.
    private double rate(long count) {
        return Math.ceil(10.0 * count / seconds) / 10;
    }

    private long total(List<ClusterNode> nodes, String field) {
        return nodes.stream().mapToLong(node -> Info.number(snapshot.infoOf(node), field, 0)).sum();
    }

    /// {@return the lag of the best replica of each async shard, by the id of its primary}
    private Map<String, Long> leastLagBytes() {
        var leastLag = new HashMap<String, Long>();
        for (Node node : status.getNodesList()) {
            if (node.hasReplicationLagBytes() && node.getReplicationLinkUp()) {
                leastLag.merge(node.getPrimaryId(), node.getReplicationLagBytes(), Math::min);
            }
        }
        for (InSyncSet shard : status.getDurability().getShardsList()) {
            if (shard.getMode().equals("lossless")) {
                leastLag.remove(shard.getPrimaryId());
            }
        }
        return leastLag;
    }
}
