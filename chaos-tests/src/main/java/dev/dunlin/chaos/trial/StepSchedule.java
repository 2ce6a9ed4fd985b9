// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.checker.GrowingNumbers;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Schedule;
import dev.dunlin.chaos.run.Verdict;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// One step of a trial as the schedule of a run: it plays the step, and judges what that has cost the clients.
final class StepSchedule implements Schedule {
    /// Longer than the time after which Lettuce gives up a command by itself.
    static final Duration ROUND = Duration.ofSeconds(90);

    private final String name;
    private final Clients clients;
    private final Supplier<GapLimit> action;
    private final Supplier<List<String>> lastCheck;
    private final List<String> problems = new ArrayList<>();
    private final Map<String, ClientJournal.Gap> gaps = new HashMap<>();
    private final List<ClientCost> costs = new ArrayList<>();
    private GapLimit limit = new GapLimit(0, 0, 0);
    private boolean completed;

    /// What a step cost one client.
    ///
    /// @param gapEnd when the longest gap ended, as the time of day
    /// @param excused number of lost writes that asynchronous replication may lose; `lost` has the others
    record ClientCost(
            String client,
            long writes,
            long longestGapMs,
            String gapEnd,
            List<LostWrite> lost,
            int excused,
            Map<String, Integer> errors) {}

    /// @param atMs when it was acknowledged, in the time of the history
    record LostWrite(int key, long number, long atMs, long found) {}

    /// @param action carries the step out, and returns what it was allowed to cost
    /// @param lastCheck returns further problems of a step that was completed
    StepSchedule(
            String name,
            Clients clients,
            Supplier<GapLimit> action,
            Supplier<List<String>> lastCheck) {
        this.name = name;
        this.clients = clients;
        this.action = action;
        this.lastCheck = lastCheck;
    }

    @Override
    public void play(RunContext run) {
        // The history begins with writes from before this run. They must be too old to be excused.
        Cluster.pass(Duration.ofMillis(2 * GapLimit.ASYNCHRONOUS_MS));
        run.nemesis()
                .heal(
                        run.nemesis()
                                .inject(new Fault(name, "-", "", this::act, () -> true))
                                .fault());
        if (name.equals(Steps.READ)) {
            return;
        }
        List<ClientWorkload> silent = completed ? clients.awaitRound(ROUND) : List.of();
        clients.all()
                .forEach(
                        client -> gaps.put(client.name(), client.journal().gap(System.nanoTime())));
        for (ClientWorkload client : silent) {
            problems.add(client.name() + " did not recover by itself, and was restarted");
            client.startProgram();
        }
        if (completed) {
            problems.addAll(lastCheck.get());
        }
    }

    private void act() {
        try {
            limit = action.get();
            completed = true;
        } catch (NotHealedException | HarnessException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        List<Claim> claims = new ArrayList<>();
        claims.add(
                Claim.liveness(
                        name,
                        "the step ends without a problem",
                        problems.isEmpty(),
                        String.join("; ", problems)));
        for (ClientWorkload client : clients.all()) {
            ClientCost cost = cost(client, evidence.history());
            costs.add(cost);
            evidence.measures()
                    .merge(Measure.WRITE_GAP_MS, (double) cost.longestGapMs(), Math::max);
            evidence.measures()
                    .merge(Measure.LOST_WRITES, (double) cost.lost().size(), Double::sum);
            String goal =
                    limit.goalMs() > 0 && cost.longestGapMs() > limit.goalMs()
                            ? ", over the goal of " + limit.goalMs()
                            : "";
            claims.add(
                    Claim.liveness(
                            client.name(),
                            client.name() + " waits at most " + limit.gapMs() + " ms",
                            cost.longestGapMs() <= limit.gapMs(),
                            "%d ms until %s%s; errors: %s"
                                    .formatted(
                                            cost.longestGapMs(),
                                            cost.gapEnd(),
                                            goal,
                                            cost.errors())));
            claims.add(
                    Claim.safety(
                            evidence.kind(),
                            client.name(),
                            client.name() + " loses no acknowledged write",
                            cost.lost().isEmpty(),
                            "%d lost, and %d that asynchronous replication may lose"
                                    .formatted(cost.lost().size(), cost.excused()),
                            cost.lost().stream().map(LostWrite::toString).toList()));
        }
        return claims;
    }

    private ClientCost cost(ClientWorkload client, History history) {
        long faultMs = history.faults().getFirst().startNs() / 1_000_000;
        List<Operation> own =
                History.group(history.operations(), Operation::workload)
                        .getOrDefault(client.name(), List.of());
        List<LostWrite> all =
                GrowingNumbers.check(own).stream().map(StepSchedule::lostWrite).toList();
        List<LostWrite> lost =
                all.stream().filter(write -> !limit.excuses(faultMs - write.atMs())).toList();
        var gap = gaps.getOrDefault(client.name(), new ClientJournal.Gap(0, System.nanoTime()));
        LocalTime gapEnd =
                LocalTime.now(ZoneOffset.UTC).minusNanos(System.nanoTime() - gap.endNs());
        return new ClientCost(
                client.name(),
                client.journal().writes(),
                gap.ms(),
                gapEnd.truncatedTo(ChronoUnit.MILLIS).toString(),
                lost,
                all.size() - lost.size(),
                client.journal().errors());
    }

    private static LostWrite lostWrite(GrowingNumbers.Lost lost) {
        Operation write = lost.write();
        int key = Integer.parseInt(write.key().substring(write.key().indexOf(':') + 1));
        return new LostWrite(
                key,
                Long.parseLong(write.argument()),
                write.completeNs() / 1_000_000,
                lost.found());
    }

    /// {@return whether the step was carried out to its end, so that the cluster has settled}
    boolean completed() {
        return completed;
    }

    /// Adds the figures of the judged run to its entry in the JSON output.
    void describe(RunResult result, ObjectNode step) {
        step.put("held", result.verdict() == Verdict.PASS);
        step.put(
                "longestGapMs",
                result.measures().getOrDefault(Measure.WRITE_GAP_MS, 0.0).longValue());
        step.put("barMs", limit.gapMs());
        step.put(
                "lostWrites", result.measures().getOrDefault(Measure.LOST_WRITES, 0.0).longValue());
        step.put("tookMs", result.durationMs());
        step.put("stallMs", Math.round(result.measures().getOrDefault(Measure.STALL_MS, 0.0)));
        Stream.concat(problems.stream(), Stream.ofNullable(result.failure()))
                .forEach(step.putArray("problems")::add);
        step.set("clients", new JsonMapper().valueToTree(costs));
    }
}
