// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.checker.Expectations;
import dev.dunlin.chaos.checker.Item;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.DurabilityStatus;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.nemesis.FaultPlayer;
import dev.dunlin.chaos.nemesis.Operator;
import dev.dunlin.chaos.nemesis.ScheduledFault;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.FinalRestart;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Schedule;
import dev.dunlin.chaos.traffic.MigrationObserver;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Plays faults that overlap, at the times that a list says.
public final class MixedFaults implements Schedule {
    private final List<ScheduledFault> faults;
    private final Duration length;
    private final List<String> tags;
    private final Expectations expected = new Expectations();
    private List<String> unhealed = List.of();
    private Map<String, Integer> succeeded = Map.of();

    /// @param tags of the slots that have traffic; only those are migrated
    public MixedFaults(List<ScheduledFault> faults, Duration length, List<String> tags) {
        this.faults = faults;
        this.length = length;
        this.tags = tags;
    }

    @Override
    public void play(RunContext run) {
        FinalRestart.addSamples(run, tags);
        ClusterSettings settings = run.cluster().settings();
        if (settings.isLossless()) {
            expected.set(
                    Item.DURABILITY,
                    DurabilityStatus.modeOf(Integer.toString(settings.options().minCopies())));
        }
        if (run.cluster().server().isDunlin()) {
            run.traffic()
                    .start(
                            "migrations",
                            Workers.forEach(
                                    run.cluster()::nodes,
                                    node ->
                                            new MigrationObserver(
                                                    run.cluster(), node, run.recorder())));
        }
        try (var operator = new Operator(run.cluster(), expected, length, run.plan().dir())) {
            unhealed =
                    FaultPlayer.play(run.cluster(), operator, run.nemesis(), faults, tags, length);
            succeeded = operator.succeeded();
        }
    }

    /// A fault that was not healed may have left a shard without a copy, which a restart would then be blamed for.
    @Override
    public List<Claim> finish(RunContext run) {
        return unhealed.isEmpty() ? new FinalRestart(run, expected).judge() : List.of();
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        if (evidence.settings().isLossless()) {
            evidence.measures()
                    .put(
                            Measure.MEMBERS_LOST_UNCOMMITTED,
                            (double) evidence.history().observed(Event.MEMBER_LOST).size());
        }
        return List.of(
                Claim.liveness(
                        "C22",
                        "every fault can be healed",
                        unhealed.isEmpty(),
                        unhealed.isEmpty()
                                ? "all were" + commands()
                                : String.join("; ", unhealed)));
    }

    private String commands() {
        return succeeded.isEmpty() ? "" : "; commands of clusterctl that succeeded: " + succeeded;
    }
}
