// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.Nemesis;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import dev.dunlin.chaos.run.Claim;
import java.time.Duration;
import java.util.List;

/// kill -9 of a primary under load: how long until its slots take writes again, and what was lost.
final class KillPrimary extends Scenario {
    KillPrimary() {
        super(
                "kill-primary",
                "A primary's process is killed under load and stays dead; a replica has to take over.",
                "kill",
                true,
                Capability.KILL);
    }

    @Override
    public FaultWindow play(Stage stage) {
        stage.startFollowingWriters(2, 200);
        stage.startRegisters(3);
        stage.startOtherShards();
        stage.warmUp();
        List<FailoverProbe> probes = stage.startFailoverProbes();
        Fault fault = ProcessFaults.kill(stage.cluster(), stage.primary());
        Nemesis.Completion kill = stage.nemesis().inject(fault);
        stage.nemesis().abandon(fault);
        long promotedNs = stage.awaitPromotion(probes);
        Cluster.pass(Duration.ofSeconds(1));
        return new FaultWindow(stage.primary().name(), kill, promotedNs, FaultWindow.NEVER);
    }

    @Override
    public List<Claim> judge(Failover failover) {
        // A dead process acknowledges nothing.
        // What it had acknowledged is covered by the claims of every scenario.
        return List.of();
    }
}
