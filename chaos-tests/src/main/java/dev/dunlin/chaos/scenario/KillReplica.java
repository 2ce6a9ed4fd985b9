// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.Nemesis;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Measure;
import java.util.List;

/// kill -9 of a replica under load: how long its primary acknowledges no write.
final class KillReplica extends Scenario {
    KillReplica() {
        super(
                "kill-replica",
                "A replica's process is killed under load and stays dead; its primary has to go on without it.",
                "kill",
                false,
                Capability.KILL);
    }

    @Override
    public FaultWindow play(Stage stage) {
        stage.startFollowingWriters(2, 200);
        stage.startOtherShards();
        stage.warmUp();
        ChaosNode replica = stage.cluster().shard(Stage.SHARD).getLast();
        Fault fault = ProcessFaults.kill(stage.cluster(), replica);
        Nemesis.Completion kill = stage.nemesis().inject(fault);
        stage.nemesis().abandon(fault);
        Cluster.pass(stage.nodeTimeouts(2));
        return new FaultWindow(replica.name(), kill, FaultWindow.NEVER, FaultWindow.NEVER);
    }

    @Override
    public List<Claim> judge(Failover failover) {
        return List.of(
                TimingClaims.timely(
                        failover,
                        "the primary pauses for less than a node timeout",
                        failover.measure(Measure.WRITE_GAP_MS) < failover.nodeTimeoutMs(),
                        "%.0f ms".formatted(failover.measure(Measure.WRITE_GAP_MS))));
    }
}
