// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.checker.Terms;
import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.Nemesis;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.traffic.JudgedClient;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A killed primary comes back after its failover, while clients still send it requests as if nothing had
/// happened. It must return as a replica, answer no client as a primary, and not bring old data back.
final class RestartOldPrimary extends Scenario {
    RestartOldPrimary() {
        super(
                "restart-old-primary",
                "A primary is killed, its replica takes over and goes on, then the old primary is started again with its old files.",
                "restart",
                true,
                Capability.KILL,
                Capability.RESTART);
    }

    @Override
    public FaultWindow play(Stage stage) {
        stage.startFollowingWriters(2, 200);
        stage.startRegisters(2);
        stage.startOtherShards();
        try (JudgedClient first = stage.pinned(stage.primary(), RunContext.GROUP_A)) {
            first.write(stage.witnessKey(), "old");
        }
        stage.warmUp();
        List<FailoverProbe> probes = stage.startFailoverProbes();
        String primary = stage.primary().name();
        Fault fault = ProcessFaults.kill(stage.cluster(), stage.primary());
        Nemesis.Completion kill = stage.nemesis().inject(fault);
        long promotedNs = stage.awaitPromotion(probes);
        if (promotedNs == FaultWindow.NEVER) {
            return new FaultWindow(primary, kill, promotedNs, FaultWindow.NEVER);
        }
        Witness.overwrite(stage, probes);
        stage.workers().start("believer", stopped -> believe(stage, stopped));
        Cluster.pass(Duration.ofMillis(500));
        Nemesis.Completion restart = stage.nemesis().heal(fault);
        stage.awaitSettled();
        return new FaultWindow(primary, kill, promotedNs, restart.startNs());
    }

    @Override
    public List<Claim> judge(Failover failover) {
        String returned = failover.window().deposed();
        boolean replica = new Terms(failover.evidence().history()).demoted().contains(returned);
        return List.of(
                Claim.liveness(
                        "C22",
                        "the old primary comes back as a replica",
                        replica,
                        returned + (replica ? " is a replica" : " never became a replica")),
                failover.none(
                        "C2",
                        "a returning old primary acknowledges no write",
                        failover.zombieAcks(),
                        "acknowledged"),
                Witness.notStale(failover, "a returning old primary"));
    }

    private static void believe(Stage stage, BooleanSupplier stopped) {
        try (JudgedClient client = stage.pinned(stage.primary(), RunContext.GROUP_A)) {
            for (int number = 0; !stopped.getAsBoolean(); number++) {
                String value = "believer:" + number;
                client.write(stage.tag() + "u:" + value, value);
                client.read(stage.witnessKey());
                Cluster.pass(Duration.ofMillis(10));
            }
        }
    }
}
