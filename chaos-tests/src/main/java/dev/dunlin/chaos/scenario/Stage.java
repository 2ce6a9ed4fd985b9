// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.history.Recorder;
import dev.dunlin.chaos.nemesis.Nemesis;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.traffic.FollowingClient;
import dev.dunlin.chaos.traffic.JudgedClient;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What a scenario plays on: a formed cluster, a nemesis, and helpers that start judged traffic.
///
/// Thread: one owner.
public final class Stage {
    /// The shard that is hit.
    public static final int SHARD = 0;

    /// Follows the hash tag in the witness key, whose reads show staleness.
    public static final String WITNESS_KIND = "z:";

    private static final Duration CLIENT_TIMEOUT = Duration.ofMillis(500);
    private static final Duration WARM_UP = Duration.ofSeconds(1);
    private static final int PROMOTION_NODE_TIMEOUTS = 10;
    private static final Duration AFTER_SETTLING = Duration.ofMillis(300);

    private final RunContext run;
    private final Cluster cluster;
    private final Recorder recorder;
    private final Workers workers;
    private long settledNs = FaultWindow.NEVER;

    Stage(RunContext run) {
        this.run = run;
        cluster = run.cluster();
        recorder = run.recorder();
        workers = run.traffic();
    }

    /// {@return the cluster}
    public Cluster cluster() {
        return cluster;
    }

    /// {@return the nemesis}
    public Nemesis nemesis() {
        return run.nemesis();
    }

    /// {@return the history's recorder}
    public Recorder recorder() {
        return recorder;
    }

    /// {@return the threads}
    public Workers workers() {
        return workers;
    }

    /// {@return the node that leads the shard to be hit when the run starts}
    public ChaosNode primary() {
        return cluster.shard(SHARD).getFirst();
    }

    /// {@return the hash tag of the shard that is hit}
    public String tag() {
        return cluster.tag(SHARD);
    }

    /// {@return the key whose reads show staleness}
    public String witnessKey() {
        return tag() + WITNESS_KIND + "0";
    }

    /// {@return the node timeout in milliseconds}
    public long nodeTimeoutMs() {
        return cluster.settings().nodeTimeoutMs();
    }

    /// {@return a client that talks to this node only}
    public JudgedClient pinned(ChaosNode node, String group) {
        return new JudgedClient(cluster, recorder, node, group, CLIENT_TIMEOUT);
    }

    /// {@return a client that follows a shard's primary}
    public FollowingClient following(int shard, String group) {
        return new FollowingClient(
                cluster, recorder, cluster.shard(shard).getFirst(), group, CLIENT_TIMEOUT);
    }

    /// Starts writers that stay with the primary which will be hit.
    public void startPinnedWriters(int count, double perSecond) {
        for (int number = 0; number < count; number++) {
            String name = "a" + number;
            workers.start(
                    name,
                    new UniqueWriter(
                            pinned(primary(), RunContext.GROUP_A), tag(), name, perSecond));
        }
    }

    /// Starts writers that follow the shard which will be hit.
    public void startFollowingWriters(int count, double perSecond) {
        for (int number = 0; number < count; number++) {
            String name = "b" + number;
            workers.start(
                    name,
                    new UniqueWriter(following(SHARD, RunContext.GROUP_B), tag(), name, perSecond));
        }
    }

    /// Starts clients that share registers of the shard which will be hit.
    public void startRegisters(int count) {
        var registers = new RegisterTraffic(tag());
        for (int number = 0; number < count; number++) {
            String name = "r" + number;
            workers.start(
                    name,
                    registers.client(
                            following(SHARD, RunContext.GROUP_B), name, run.random().split()));
        }
    }

    /// Starts one slow writer on each shard that will not be hit.
    public void startOtherShards() {
        for (int shard = 0; shard < cluster.settings().primaries(); shard++) {
            if (shard != SHARD) {
                String name = "o" + shard;
                workers.start(
                        name,
                        new UniqueWriter(
                                following(shard, RunContext.GROUP_B),
                                cluster.tag(shard),
                                name,
                                40));
            }
        }
    }

    /// Starts a failover probe on each replica of the shard that is about to be hit.
    public List<FailoverProbe> startFailoverProbes() {
        List<FailoverProbe> probes = new ArrayList<>();
        for (ChaosNode replica : cluster.shard(SHARD).subList(1, cluster.shard(SHARD).size())) {
            JudgedClient client = pinned(replica, RunContext.GROUP_B);
            if (!client.tryConnect()) {
                throw new HarnessException("cannot reach replica " + replica.name());
            }
            var probe = new FailoverProbe(client, recorder, tag());
            probes.add(probe);
            workers.start("probe-" + replica.name(), probe);
        }
        return probes;
    }

    /// Waits for the first replica that accepts a write.
    ///
    /// @return when it did, or [FaultWindow#NEVER] after ten node timeouts
    public long awaitPromotion(List<FailoverProbe> probes) {
        Duration limit = nodeTimeouts(PROMOTION_NODE_TIMEOUTS);
        Cluster.await(limit, () -> probes.stream().anyMatch(FailoverProbe::accepted));
        return probes.stream()
                .filter(FailoverProbe::accepted)
                .mapToLong(FailoverProbe::firstOkNs)
                .min()
                .orElse(FaultWindow.NEVER);
    }

    /// {@return the node that accepted first}
    public ChaosNode promoted(List<FailoverProbe> probes) {
        return probes.stream()
                .filter(FailoverProbe::accepted)
                .findFirst()
                .map(probe -> cluster.node(probe.node()))
                .orElseThrow(() -> new HarnessException("no node was promoted"));
    }

    /// Waits, under continuing traffic, until the healed cluster has settled; a cluster that does not is judged later.
    public void awaitSettled() {
        if (cluster.awaitConverged(run.settleLimit()).isEmpty()) {
            settledNs = recorder.nowNs();
        }
        Cluster.pass(AFTER_SETTLING);
    }

    /// {@return when the cluster was seen to have settled; [FaultWindow#NEVER] when it was not}
    long settledNs() {
        return settledNs;
    }

    /// Lets traffic run undisturbed for a second and a random part of a node timeout, so that faults meet gossip in
    /// every phase.
    public void warmUp() {
        Cluster.pass(WARM_UP.plusMillis(run.random().nextLong(nodeTimeoutMs())));
    }

    /// {@return a multiple of the node timeout}
    public Duration nodeTimeouts(double count) {
        return run.nodeTimeouts(count);
    }
}
