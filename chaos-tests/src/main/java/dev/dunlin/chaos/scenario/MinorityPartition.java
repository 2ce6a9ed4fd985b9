// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.nemesis.Grudge;
import dev.dunlin.chaos.nemesis.Nemesis;
import dev.dunlin.chaos.nemesis.NetworkFaults;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A whole shard is on the minority side, together with its clients. It must stop, no other node may take over,
/// the other shards must go on, and afterwards nothing may be missing.
final class MinorityPartition extends Scenario {
    MinorityPartition() {
        super(
                "minority-partition",
                "A shard's primary, its replicas and its clients are cut off from the majority, then the wires are healed.",
                "partition",
                false,
                Capability.PARTITION,
                Capability.CLIENT_GROUPS);
    }

    @Override
    public FaultWindow play(Stage stage) {
        stage.startPinnedWriters(2, 200);
        stage.startOtherShards();
        stage.warmUp();
        List<String> island = new ArrayList<>(List.of(RunContext.GROUP_A));
        List<String> rest = new ArrayList<>(List.of(RunContext.GROUP_B));
        List<ChaosNode> shard = stage.cluster().shard(Stage.SHARD);
        for (ChaosNode node : stage.cluster().nodes()) {
            (shard.contains(node) ? island : rest).add(node.name());
        }
        var fault =
                NetworkFaults.cut(
                        stage.cluster(),
                        "partition-with-clients",
                        shard.stream().map(ChaosNode::name).collect(Collectors.joining(",")),
                        Grudge.isolate(island, rest));
        Nemesis.Completion cut = stage.nemesis().inject(fault);
        Cluster.pass(stage.nodeTimeouts(3));
        Nemesis.Completion heal = stage.nemesis().heal(fault);
        stage.awaitSettled();
        return new FaultWindow(stage.primary().name(), cut, FaultWindow.NEVER, heal.startNs());
    }

    @Override
    public List<Claim> judge(Failover failover) {
        double gapMs = failover.measure(Measure.OTHER_SHARDS_GAP_MS);
        return List.of(
                IsolatePrimaryWithClient.ackWindow(failover),
                failover.none(
                        "C3",
                        "with no failover nothing is lost",
                        failover.evidence().lost(),
                        "lost"),
                Claim.liveness(
                        "C6",
                        "shards on the majority side go on without a gap of a node timeout",
                        gapMs < failover.nodeTimeoutMs(),
                        "longest gap %.0f ms".formatted(gapMs)));
    }
}
