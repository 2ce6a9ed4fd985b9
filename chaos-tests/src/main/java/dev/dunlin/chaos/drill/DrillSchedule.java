// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.nemesis.Clusterctl;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Schedule;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.workload.WorkloadType;
import dev.dunlin.chaos.workload.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Plays one drill: the disaster, the operator's work, and the return of the lost nodes.
///
/// The checkers of every run allow no loss of a whole shard. So where no node survives, the workloads start only after the disaster. Everything that
/// they get acknowledged is judged as usual.
public final class DrillSchedule implements Schedule {
    private static final List<String> WORKLOADS = List.of("register", "list-append");
    private static final double STEPS_PER_SLOT_AND_SECOND = 25;

    /// Long enough for `appendfsync everysec` to have synced the first keys.
    private static final Duration LEAD_IN = Duration.ofSeconds(2);

    private final Drill drill;
    private final Availability clients = new Availability();
    private final List<Workload> afterDisaster;
    private final DrillLog log = new DrillLog();

    /// A workload that the schedule starts, and not the runner.
    private record Deferred(Workload workload) implements Workload {
        @Override
        public String name() {
            return workload.name();
        }

        @Override
        public void start(RunContext run) {}

        @Override
        public void readBack(RunContext run) {
            workload.readBack(run);
        }

        @Override
        public List<Claim> judge(Evidence evidence) {
            return workload.judge(evidence);
        }
    }

    private DrillSchedule(Drill drill) {
        this.drill = drill;
        afterDisaster = workloads(drill, false);
    }

    public static Experiment experiment(Drill drill) {
        var schedule = new DrillSchedule(drill);
        List<Workload> all = new ArrayList<>(workloads(drill, true));
        all.add(schedule.clients);
        schedule.afterDisaster.forEach(workload -> all.add(new Deferred(workload)));
        String description =
                "Drill on %s: %s. clusterctl.log has what the operator saw and did."
                        .formatted(
                                drill.shards() == 1 ? "one shard" : "three shards",
                                drill.disaster().description);
        return new Experiment(drill.name(), description, all, schedule);
    }

    private static List<Workload> workloads(Drill drill, boolean withSurvivor) {
        List<String> tags =
                Workloads.TAGS.stream()
                        .filter(tag -> drill.hasSurvivor(tag) == withSurvivor)
                        .toList();
        List<WorkloadType> types =
                WORKLOADS.stream().flatMap(name -> Workloads.named(name).stream()).toList();
        return tags.isEmpty()
                ? List.of()
                : Workloads.mix(types, tags, STEPS_PER_SLOT_AND_SECOND * tags.size());
    }

    @Override
    public void play(RunContext run) {
        var nodes = new DrillNodes(run, drill);
        var oldData = new OldData(run, log);
        try (var clusterctl = new Clusterctl(run.cluster(), run.plan().dir())) {
            nodes.place();
            oldData.write();
            Cluster.pass(LEAD_IN);
            nodes.arrange();
            log.healthyBefore = clusterctl.run(List.of("check")).isDone();
            // The start of the control plane may have made a replica late.
            nodes.arrange();

            Fault disaster = disaster(nodes, clusterctl);
            log.disasterNs = run.nemesis().inject(disaster).startNs();
            afterDisaster.forEach(workload -> workload.start(run));
            if (drill.restartsAtOnce()) {
                run.nemesis().heal(disaster);
                nodes.place();
            }
            new ScriptedOperator(run, clusterctl, clients, nodes::spare, log).attend();
            clusterctl.run(List.of("check"));
            if (log.servedNs.isEmpty()) {
                run.nemesis().abandon(disaster);
                throw new NotHealedException("the advice has not led to a cluster that serves");
            }

            oldData.overwrite();
            if (!drill.restartsAtOnce() && !nodes.victims().isEmpty()) {
                run.nemesis().heal(disaster);
                // A node that was declared lost keeps its old view, so the final checks must not
                // ask it.
                oldData.watch(nodes.victims()).forEach(ChaosNode::kill);
            }
        }
    }

    /// {@return the disaster as a fault, whose heal starts the victims with their old files}
    private Fault disaster(DrillNodes nodes, Clusterctl clusterctl) {
        List<ChaosNode> victims = nodes.victims();
        return Fault.alwaysEffective(
                "lose-" + drill.disaster().word(),
                victims.isEmpty()
                        ? "-"
                        : victims.stream().map(ChaosNode::name).collect(Collectors.joining(",")),
                drill.disaster().description,
                () -> {
                    nodes.kill();
                    if (drill.losesControlPlane()) {
                        clusterctl.loseDisk();
                    }
                },
                () -> victims.forEach(ChaosNode::start));
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        evidence.measures().put(Measure.ADVISED_COMMANDS, (double) log.commands.size());
        DrillRules.recovery(log)
                .ifPresent(time ->
                        evidence.measures().put(Measure.SERVED_MS, (double) time.toMillis()));
        return DrillRules.judge(drill, log, evidence.lost());
    }
}
