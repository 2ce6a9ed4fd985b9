// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.HistoryHeader;
import dev.dunlin.chaos.history.Recorder;
import dev.dunlin.chaos.nemesis.Nemesis;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.traffic.RoleObserver;
import dev.dunlin.chaos.traffic.StallMeter;
import dev.dunlin.chaos.traffic.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

/// Carries out one run: get a cluster, start observers and workloads, play the schedule, heal, settle, read everything, judge.
public final class Runner {
    /// A workload with fewer acknowledged operations has shown nothing.
    private static final int ACKNOWLEDGED_MIN = 10;

    private Runner() {}

    /// Carries out a run. Failures during the experiment do not throw; they give the verdict HARNESS.
    public static RunResult run(RunPlan plan, Clusters clusters) {
        return run(plan, Optional.of(clusters));
    }

    /// Carries out a run whose experiment brings its own servers, and waits for them itself.
    public static RunResult run(RunPlan plan) {
        return run(plan, Optional.empty());
    }

    private static RunResult run(RunPlan plan, Optional<Clusters> clusters) {
        long startNs = System.nanoTime();
        try {
            Files.createDirectories(plan.dir());
            return clusters.isPresent()
                    ? performIn(clusters.get(), plan, startNs)
                    : perform(plan, Optional.empty(), startNs);
        } catch (HarnessException | IOException e) {
            return new RunResult(
                    plan, List.of(), Map.of(), null, String.valueOf(e.getMessage()), ms(startNs));
        }
    }

    private static RunResult performIn(Clusters clusters, RunPlan plan, long startNs)
            throws IOException {
        Clusters.Lease lease = clusters.take(plan);
        boolean reusable = false;
        try {
            RunResult result = perform(plan, Optional.of(lease.cluster(plan)), startNs);
            reusable =
                    result.claims().stream()
                            .map(Claim::verdict)
                            .allMatch(Set.of(Verdict.PASS, Verdict.HARNESS)::contains);
            return result;
        } finally {
            try {
                for (ChaosNode node : lease.target().nodes()) {
                    Files.writeString(plan.dir().resolve(node.name() + ".log"), node.log());
                }
            } finally {
                clusters.giveBack(plan, lease, reusable);
            }
        }
    }

    private static RunResult perform(RunPlan plan, Optional<Cluster> formed, long startNs)
            throws IOException {
        formed.ifPresent(cluster ->
                plan.experiment().workloads().forEach(each -> each.prepare(cluster, plan.seed())));
        var header =
                new HistoryHeader(
                        plan.seed(),
                        plan.experiment().name(),
                        plan.server().label(),
                        plan.target(),
                        plan.settings().nodeTimeoutMs(),
                        System.currentTimeMillis(),
                        plan.settings().syncsAlways(),
                        plan.settings().options().durability().isStrict());
        boolean clustered = formed.isPresent() && plan.settings().options().clustered();
        var stalls = new StallMeter();
        List<Claim> finalClaims = new ArrayList<>();
        Optional<String> unsettled;
        History history;
        try (var recorder = new Recorder(plan.dir().resolve("history.jsonl"), header);
                var observers = new Workers();
                var traffic = new Workers()) {
            observers.start("stalls", stalls);
            if (clustered) {
                Cluster cluster = formed.get();
                observers.start(
                        "roles",
                        Workers.forEach(
                                cluster::nodes, node -> new RoleObserver(cluster, node, recorder)));
            }
            var run =
                    new RunContext(
                            plan,
                            formed,
                            new Nemesis(recorder),
                            recorder,
                            traffic,
                            new SplittableRandom(plan.seed()),
                            ConcurrentHashMap.newKeySet());
            unsettled =
                    play(run)
                            .or(() ->
                                    formed.flatMap(
                                            cluster -> cluster.awaitConverged(run.settleLimit())));
            recorder.observe(Event.FINAL_READS, "all", null, unsettled.orElse(null));
            plan.experiment().workloads().forEach(workload -> workload.readBack(run));
            var state = new FinalState(run);
            state.readKeysOfFaults();
            state.readJournals();
            boolean settled = clustered && unsettled.isEmpty();
            if (settled) {
                finalClaims.addAll(state.judge());
            }
            observers.stopAll();
            history = recorder.history();
            if (settled) {
                finalClaims.addAll(run.inspect("in the end"));
                finalClaims.addAll(plan.experiment().schedule().finish(run));
                finalClaims.add(state.noDivergence());
            }
        }
        var judge = new HistoryJudge(history, plan.server().kind());
        judge.askPorcupine(plan.dir());
        var evidence = new Evidence(plan, history, judge.lost(), judge.measures(), unsettled);
        evidence.measures().put(Measure.STALL_MS, stalls.worstMs());
        evidence.measures().put(Measure.LOAD, StallMeter.loadPerProcessor());
        List<Claim> claims = new ArrayList<>(plan.experiment().schedule().judge(evidence));
        plan.experiment().workloads().forEach(workload -> claims.addAll(workload.judge(evidence)));
        claims.addAll(judge.claims());
        claims.addAll(finalClaims);
        claims.add(
                Claim.liveness(
                        "C22",
                        "after the heal the cluster settles without help",
                        unsettled.isEmpty(),
                        unsettled.orElse("settled")));
        claims.add(trafficFlowed(plan.experiment().workloads(), history));
        return new RunResult(
                plan, List.copyOf(claims), evidence.measures(), evidence, null, ms(startNs));
    }

    /// {@return why a fault could not be healed; empty if all were}
    private static Optional<String> play(RunContext run) {
        // Both groups need an address before a partition can name them.
        for (String group : List.of(RunContext.GROUP_A, RunContext.GROUP_B)) {
            run.formed().ifPresent(cluster -> cluster.target().clientAddress(group));
        }
        run.plan().experiment().workloads().forEach(workload -> workload.start(run));
        try {
            run.plan().experiment().schedule().play(run);
            run.nemesis().healAll();
            return Optional.empty();
        } catch (NotHealedException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } finally {
            run.traffic().stopAll();
        }
    }

    static Claim trafficFlowed(List<Workload> workloads, History history) {
        List<String> idle =
                workloads.stream()
                        .filter(workload -> workload.acknowledged(history) < ACKNOWLEDGED_MIN)
                        .map(Workload::name)
                        .toList();
        return Claim.guard(
                "traffic flowed",
                !workloads.isEmpty() && idle.isEmpty(),
                idle.isEmpty()
                        ? "in " + workloads.size() + " workloads"
                        : "not in " + String.join(", ", idle));
    }

    private static long ms(long startNs) {
        return (System.nanoTime() - startNs) / 1_000_000;
    }
}
