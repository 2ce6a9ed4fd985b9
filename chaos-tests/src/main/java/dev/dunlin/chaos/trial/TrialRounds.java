// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.kubernetes.KubernetesTarget;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.report.JsonFile;
import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Hands the steps of a trial to the suite's [Runner], one run for each.
public final class TrialRounds {
    public static final List<Measure> COLUMNS =
            List.of(Measure.WRITE_GAP_MS, Measure.LOST_WRITES, Measure.STALL_MS);

    private final Trial trial;
    private final Report report;
    private final ArrayNode steps = JsonFile.list();

    private TrialRounds(Trial trial, Report report) {
        this.trial = trial;
        this.report = report;
    }

    /// {@return the names of the steps that can be chosen, in their order}
    public static List<String> names(boolean brief) {
        return Steps.ALL.stream().filter(step -> !brief || step.brief()).map(Step::name).toList();
    }

    /// Installs the chart, carries out the steps, and removes everything again, also when the thread is interrupted.
    ///
    /// @param story gets a line about everything that happens
    /// @return an entry for each step, for the JSON output
    public static ArrayNode run(
            TrialSettings settings, List<String> wanted, Consumer<String> story, Report report) {
        loadImages(settings);
        try (var trial = new Trial(settings, story)) {
            var rounds = new TrialRounds(trial, report);
            boolean settled = true;
            for (Step step : Steps.ALL) {
                if (wanted.contains(step.name())
                        || Set.of(Steps.INSTALL, Steps.READ).contains(step.name())) {
                    settled = rounds.carryOut(step, settled);
                }
            }
            return rounds.steps;
        }
    }

    static void loadImages(TrialSettings settings) {
        if (!settings.archive().isEmpty()) {
            Steps.runLine(
                    settings.deadline(), Map.of("ARCHIVE", settings.archive()), settings.load());
        }
    }

    /// {@return whether the cluster has settled, so that the next step makes sense}
    private boolean carryOut(Step step, boolean settled) {
        ObjectNode entry = steps.addObject().put("name", step.name()).put("title", step.title());
        String obstacle = settled ? step.obstacle().apply(trial) : "the step before has not ended";
        if (!obstacle.isEmpty()) {
            entry.put("skipped", obstacle);
            report.notRun(step.title() + ": " + obstacle);
            return settled;
        }
        boolean installs = step.name().equals(Steps.INSTALL);
        var schedule =
                new StepSchedule(
                        step.name(),
                        trial.clients(),
                        () -> step.action().apply(trial),
                        () -> filler(installs ? "fill" : "check"));
        var experiment =
                new Experiment(
                        step.name(), step.title(), List.copyOf(trial.clients().all()), schedule);
        var server = ServerUnderTest.dunlin(trial.settings().chart());
        RunPlan plan =
                report.nextPlan(
                        experiment,
                        server,
                        KubernetesTarget.NAME,
                        trial.clusterSettings(),
                        trial.settings().seed(),
                        "");
        RunResult result = Runner.run(plan);
        if (Thread.currentThread().isInterrupted()) {
            throw new HarnessException("interrupted");
        }
        if (result.verdict() != Verdict.PASS) {
            trial.saveEvidence(plan.dir());
        }
        report.add(result);
        schedule.describe(result, entry);
        return schedule.completed() || (!installs && comesToRest());
    }

    private List<String> filler(String order) {
        long wrong = trial.filler(order);
        return wrong == 0
                ? List.of()
                : List.of(wrong + " of " + trial.settings().keys() + " old keys are missing");
    }

    /// Undoes the fault of a failed step, and returns whether the cluster has then settled.
    private boolean comesToRest() {
        try {
            trial.repair();
            trial.settle();
            return true;
        } catch (NotHealedException e) {
            trial.tell(String.valueOf(e.getMessage()));
            return false;
        }
    }
}
