// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.controlplane.load.TrafficMeter;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.InSyncSet;
import dev.dunlin.controlplane.v1.MetricSample;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.NodeRole;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;

/// The latest samples of the cluster's metrics, in memory.
///
/// Thread: any.
final class MetricHistory {
    /// One hour, at one sample in four seconds.
    static final int SAMPLES_MAX = 900;

    private final Deque<MetricSample> samples = new ArrayDeque<>();

    synchronized void add(long unixMs, ClusterStatus status, TrafficMeter.Traffic traffic) {
        var sample =
                MetricSample.newBuilder()
                        .setTimeMs(unixMs)
                        .setCommandsPerSecond(Math.rint(traffic.commandsPerSecond()))
                        .setUsedMemoryBytes(
                                status.getNodesList().stream()
                                        .filter(node ->
                                                node.getRole() == NodeRole.NODE_ROLE_PRIMARY)
                                        .mapToLong(Node::getUsedMemoryBytes)
                                        .sum())
                        .setUnreplicatedBytes(unreplicatedBytes(status));
        traffic.p99Microseconds().ifPresent(sample::setP99Microseconds);
        // The clock may have been set back.
        samples.removeIf(old -> old.getTimeMs() >= unixMs);
        samples.addLast(sample.build());
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
        }
    }

    synchronized List<MetricSample> after(long unixMs) {
        return samples.stream().filter(sample -> sample.getTimeMs() > unixMs).toList();
    }

    private static long unreplicatedBytes(ClusterStatus status) {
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
        return leastLag.values().stream().mapToLong(Long::longValue).sum();
    }
}
