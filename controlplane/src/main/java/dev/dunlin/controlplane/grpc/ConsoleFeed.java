// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.controlplane.load.LatencyReader;
import dev.dunlin.controlplane.load.TrafficMeter;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.Round;
import dev.dunlin.controlplane.observe.ClusterPoller;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.ConsoleUpdate;
import dev.dunlin.controlplane.v1.MetricSample;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import java.util.HashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Turns the polls of the cluster into what consoles show. The work for the nodes does not depend on how many consoles are open.
///
/// Thread: any. The poller reports one poll at a time.
final class ConsoleFeed {
    private static final long SAMPLE_NS = TimeUnit.SECONDS.toNanos(4);
    private static final long POLL_MS = 2500;
    private static final long POLL_DURING_CHANGE_MS = 500;

    /// Each node's reply lists all nodes. From 250 nodes on, the poller's own five seconds are shorter.
    private static final long POLL_MS_PER_NODE = 20;

    private final Changes changes;
    private final WorkflowRunner runner;
    private final ClusterPoller poller;
    private final Supplier<Advice> upkeep;
    private final Round round;
    private final LatencyReader latency;
    private final TrafficMeter meter = new TrafficMeter();
    private final MetricHistory history = new MetricHistory();
    private final ReentrantLock polling = new ReentrantLock();
    private volatile ConsoleUpdate latest = ConsoleUpdate.getDefaultInstance();
    private volatile long polledNs = System.nanoTime();
    private OptionalLong sampledNs = OptionalLong.empty();

    /// Call [#onPoll] after each poll of `poller`.
    ConsoleFeed(
            Changes changes,
            WorkflowRunner runner,
            ClusterPoller poller,
            Supplier<Advice> upkeep,
            NodeClient client,
            Round round) {
        this.changes = changes;
        this.runner = runner;
        this.poller = poller;
        this.upkeep = upkeep;
        this.round = round;
        latency = new LatencyReader(client);
    }

    void onPoll(ClusterPoller.Poll poll) {
        var update = ConsoleUpdate.newBuilder().setTimeMs(poll.unixMs());
        ClusterSnapshot snapshot = poll.snapshot();
        if (snapshot != null) {
            update.setStatus(
                    ProtoMapper.status(
                            snapshot,
                            poll.findings(),
                            runner.running(),
                            upkeep.get(),
                            changes.drained(snapshot)));
            sample(poll.unixMs(), snapshot, update.getStatus());
        } else if (latest.hasStatus() || latest.hasLastAnswered()) {
            update.setLastAnswered(latest.hasStatus() ? latest : latest.getLastAnswered());
        }
        polledNs = System.nanoTime();
        latest = update.build();
    }

    private void sample(long unixMs, ClusterSnapshot snapshot, ClusterStatus status) {
        long nowNs = System.nanoTime();
        long elapsedNs = sampledNs.isPresent() ? nowNs - sampledNs.getAsLong() : SAMPLE_NS;
        if (elapsedNs < SAMPLE_NS) {
            return;
        }
        var counters = new HashMap<HostPort, TrafficMeter.Counters>();
        latency.read(round, snapshot.answering(ClusterNode::isPrimary))
                .forEach((node, durations) ->
                        counters.put(
                                node,
                                TrafficMeter.Counters.of(
                                        snapshot.answered(node).orElseThrow().info(), durations)));
        var counted = meter.advance(counters);
        if (sampledNs.isPresent()) {
            MetricSample sample =
                    new MetricSamples(snapshot, status, counted, elapsedNs / 1e9).at(unixMs);
            history.add(
                    sample.toBuilder()
                            .setLatencyUnavailable(latency.refusal(counters.keySet()))
                            .build());
        }
        sampledNs = OptionalLong.of(nowNs);
    }

    /// {@return the latest poll without samples; its time is 0 before the first poll}
    ConsoleUpdate latest() {
        return latest;
    }

    List<MetricSample> samplesAfter(long unixMs) {
        return history.after(unixMs);
    }

    /// Polls now, unless the latest poll is recent or another console is polling.
    void refresh() {
        ClusterStatus status = latest.getStatus();
        boolean changing =
                status.getRunningCount() > 0
                        || !runner.running().isEmpty()
                        // A failover may end the outage at any moment.
                        || (status.getNodesCount() > 1 && status.getSlotsOk() < Slot.COUNT);
        long intervalMs =
                Math.max(
                        changing ? POLL_DURING_CHANGE_MS : POLL_MS,
                        POLL_MS_PER_NODE * status.getNodesCount());
        if (polling.tryLock()) {
            try {
                if (System.nanoTime() - polledNs >= TimeUnit.MILLISECONDS.toNanos(intervalMs)) {
                    poller.poll();
                }
            } finally {
                polling.unlock();
            }
        }
    }
}
