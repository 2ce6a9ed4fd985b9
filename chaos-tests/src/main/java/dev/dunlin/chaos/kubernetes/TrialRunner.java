// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.kubernetes.StepResult.ClientCost;
import dev.dunlin.chaos.traffic.StallMeter;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// Carries out the steps of a trial and counts what each costs the clients.
public final class TrialRunner {
    /// Longer than the time after which Lettuce gives up a command by itself.
    private static final Duration ROUND = Duration.ofSeconds(90);

    private final Trial trial;
    private final Consumer<StepResult> report;
    private final List<StepResult> results = new ArrayList<>();
    private final Map<String, Integer> lostBefore = new HashMap<>();

    private TrialRunner(Trial trial, Consumer<StepResult> report) {
        this.trial = trial;
        this.report = report;
    }

    /// {@return the names of all steps, in their order}
    public static List<String> names(boolean brief) {
        return Steps.ALL.stream().filter(step -> !brief || step.brief()).map(Step::name).toList();
    }

    /// Installs the chart, carries out the steps, and removes everything again, also when the thread is interrupted.
    ///
    /// @param steps  names of steps
    /// @param story  gets a line about everything that happens
    /// @param report gets each result as soon as it is known
    /// @return all results
    public static List<StepResult> run(
            TrialSettings settings,
            List<String> steps,
            Consumer<String> story,
            Consumer<StepResult> report) {
        if (!settings.archive().isEmpty()) {
            Steps.runLine(
                    settings.deadline(), Map.of("ARCHIVE", settings.archive()), settings.load());
        }
        try (var trial = new Trial(settings, story)) {
            var runner = new TrialRunner(trial, report);
            runner.steps(steps);
            return List.copyOf(runner.results);
        }
    }

    private void steps(List<String> wanted) {
        boolean quiet = true;
        for (Step step : Steps.ALL) {
            if (!wanted.contains(step.name()) && !step.name().equals(Steps.INSTALL)) {
                continue;
            }
            if (!quiet) {
                add(StepResult.skipped(step.name(), step.title(), "the step before has not ended"));
                continue;
            }
            String obstacle = step.obstacle().apply(trial);
            if (obstacle.isEmpty()) {
                quiet = carryOut(step);
                if (quiet && step.name().equals(Steps.INSTALL)) {
                    fill();
                }
            } else {
                add(StepResult.skipped(step.name(), step.title(), obstacle));
            }
        }
        if (quiet) {
            finalReading();
        }
    }

    private void add(StepResult result) {
        results.add(result);
        report.accept(result);
    }

    private void fill() {
        trial.tell("writing " + trial.settings().keys() + " keys");
        long wrong = trial.filler("fill");
        if (wrong > 0) {
            throw new HarnessException(wrong + " of the keys could not be written");
        }
    }

    /// {@return whether the cluster has settled, so that the next step makes sense}
    private boolean carryOut(Step step) {
        List<ClientProgram> clients = trial.clients().all();
        trial.clients().begin(results.size());
        List<Long> faultAtMs = clients.stream().map(client -> client.view().lastAckAtMs()).toList();
        var stalls = new StallMeter();
        var workers = new Workers();
        workers.start("stalls", stalls);
        long startNs = System.nanoTime();
        List<String> problems = new ArrayList<>();
        var bar = new GapLimit(0, 0, 0);
        List<ClientProgram> silent = List.of();
        try {
            bar = step.action().apply(trial);
            silent = trial.clients().awaitRound(ROUND);
        } catch (Trial.Unsettled | HarnessException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            problems.add(String.valueOf(e.getMessage()));
        }
        boolean done = problems.isEmpty();
        long endNs = System.nanoTime();
        workers.stopAll();
        List<ClientJournal.View> views = clients.stream().map(ClientProgram::view).toList();
        for (ClientProgram client : silent) {
            problems.add(client.name() + " did not get over it by itself and was started anew");
            client.start();
        }
        if (done && !step.name().equals(Steps.INSTALL)) {
            long wrong = trial.filler("check");
            if (wrong > 0) {
                problems.add(wrong + " of " + trial.settings().keys() + " old keys are lost");
            }
        }
        List<ClientCost> costs = new ArrayList<>();
        for (int index = 0; index < clients.size(); index++) {
            costs.add(cost(clients.get(index), views.get(index), endNs, bar, faultAtMs.get(index)));
        }
        var result =
                new StepResult(
                        step.name(),
                        step.title(),
                        (endNs - startNs) / 1_000_000,
                        bar.gapMs(),
                        bar.goalMs(),
                        List.copyOf(costs),
                        Math.round(stalls.worstMs()),
                        List.copyOf(problems),
                        "");
        if (!result.held()) {
            trial.saveEvidence(step.name());
        }
        add(result);
        return done || (!step.name().equals(Steps.INSTALL) && comesToRest());
    }

    /// Undoes the harm of a failed step, and returns whether the cluster has then settled.
    private boolean comesToRest() {
        try {
            trial.repair();
            trial.settle();
            return true;
        } catch (Trial.Unsettled e) {
            trial.tell(String.valueOf(e.getMessage()));
            return false;
        }
    }

    /// {@return what a step cost a client}
    ///
    /// @param then the client's figures when the step ended
    private ClientCost cost(
            ClientProgram client,
            ClientJournal.View then,
            long endNs,
            GapLimit bar,
            long faultAtMs) {
        List<LostWrite> lost = newlyLost(client);
        return cost(client.name(), then, endNs, lost, bar.unexcused(lost, faultAtMs));
    }

    static ClientCost cost(
            String client,
            ClientJournal.View view,
            long endNs,
            List<LostWrite> lost,
            List<LostWrite> unexcused) {
        ClientJournal.Gap gap = view.gap(endNs);
        LocalTime gapEnd =
                LocalTime.now(ZoneOffset.UTC)
                        .minusNanos(System.nanoTime() - gap.endNs())
                        .truncatedTo(ChronoUnit.MILLIS);
        return new ClientCost(
                client,
                view.writes(),
                gap.ms(),
                gapEnd.toString(),
                unexcused,
                lost.size() - unexcused.size(),
                view.errors());
    }

    /// {@return the lost writes that no earlier step was charged with}
    private List<LostWrite> newlyLost(ClientProgram client) {
        List<LostWrite> all = client.view().lost();
        int charged = Objects.requireNonNullElse(lostBefore.put(client.name(), all.size()), 0);
        return all.subList(charged, all.size());
    }

    private void finalReading() {
        trial.clients().begin(results.size());
        long startNs = System.nanoTime();
        List<ClientProgram> unread = trial.clients().readAll(ROUND);
        List<ClientCost> costs = new ArrayList<>();
        for (ClientProgram client : trial.clients().all()) {
            ClientJournal.View view = client.view();
            costs.add(new ClientCost(client.name(), 0, 0, "", view.lost(), 0, view.errors()));
        }
        long tookMs = (System.nanoTime() - startNs) / 1_000_000;
        List<String> problems =
                unread.stream().map(client -> client.name() + " cannot read all keys").toList();
        add(
                new StepResult(
                        "read",
                        "final reading of all keys",
                        tookMs,
                        0,
                        0,
                        List.copyOf(costs),
                        0,
                        problems,
                        ""));
    }
}
