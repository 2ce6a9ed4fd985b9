// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.nemesis.Clusterctl;
import dev.dunlin.chaos.run.RunContext;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Does only what `clusterctl check -o json` advises, until the cluster serves. It is the same in every drill, and does not know the disaster.
///
/// Thread: the runner's.
record ScriptedOperator(
        RunContext run,
        Clusterctl clusterctl,
        Availability clients,
        Supplier<String> spares,
        DrillLog log) {
    private static final Duration LOOK = Duration.ofMillis(50);

    /// The time between two checks, unless clients are served earlier.
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private static final String WORKFLOW_SECONDS = "40";

    /// Returns when all slots are served, or when the time for that is over.
    void attend() {
        long fromNs = nowNs();
        Duration steady = run.nodeTimeouts(2);
        // Nodes that have just restarted need a moment to find each other.
        Cluster.pass(steady);
        long endNs = log.disasterNs + DrillRules.RECOVERY_MAX.plus(steady).toNanos();
        for (; ; Cluster.pass(LOOK)) {
            OptionalLong servedNs = Streak.servedSince(clients.streaks(), fromNs, steady);
            if (servedNs.isPresent() && allSlotsHaveOwners()) {
                log.servedNs = servedNs;
                return;
            }
            if (nowNs() > endNs) {
                return;
            }
            if (isOutage()) {
                followAdvice();
                Cluster.await(PAUSE, LOOK, () -> !isOutage());
            }
        }
    }

    private void followAdvice() {
        long beganNs = nowNs();
        Advice advice = Advice.parse(clusterctl.run(List.of("check", "-o", "json")).output());
        log.checks.add(new DrillLog.Check(Streak.failing(clients.streaks(), beganNs), advice));
        if (advice.command().isEmpty()
                || log.commands.size() > DrillRules.COMMANDS_MAX
                || !isOutage()) {
            return;
        }
        // The next two commands change nothing. They put what a person would read into the log.
        clusterctl.run(List.of("check"));
        List<String> command = advice.commandWith(spares);
        runWith(command, "--dry-run");
        Clusterctl.Result result = runWith(command, "--yes", "--timeout", WORKFLOW_SECONDS);
        log.commands.add(
                "clusterctl "
                        + String.join(" ", command)
                        + (result.isDone() ? "" : " (failed: " + result.summary() + ")"));
    }

    private Clusterctl.Result runWith(List<String> command, String... options) {
        return clusterctl.run(Stream.concat(command.stream(), Stream.of(options)).toList());
    }

    private boolean isOutage() {
        return Streak.failing(clients.streaks(), nowNs()).compareTo(DrillRules.OUTAGE) >= 0;
    }

    /// The clients use only a few slots of each shard.
    private boolean allSlotsHaveOwners() {
        int slots = 0;
        for (ChaosNode node : run.cluster().nodes()) {
            try (NodeProbe probe = run.cluster().probe(node)) {
                slots += probe.myself().map(NodeLine::slots).orElse(0);
            }
        }
        return slots == HashSlot.COUNT;
    }

    private long nowNs() {
        return run.recorder().nowNs();
    }
}
