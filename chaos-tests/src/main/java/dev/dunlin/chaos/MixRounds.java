// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.external.Porcupine;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.nemesis.FaultType;
import dev.dunlin.chaos.nemesis.FaultTypes;
import dev.dunlin.chaos.nemesis.ScheduledFault;
import dev.dunlin.chaos.nemesis.Shrinker;
import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.run.AllTargets;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.FinalRestart;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/// Runs a [Mix] round by round, stops at the first round that fails, and shrinks its schedule.
final class MixRounds {
    static final List<Measure> COLUMNS =
            List.of(
                    Measure.OPERATIONS,
                    Measure.FAULTS,
                    Measure.FAILOVERS,
                    Measure.LOST_WRITES,
                    Measure.LOST_SPAN_MS,
                    Measure.CONFIRMED_LOST);

    private static final long DISK_BYTES = 256L << 20;

    private final Mix mix;
    private final String target;
    private final ClusterSettings settings;
    private final Report report;
    private final Function<ServerUnderTest, String> replay;
    private final List<FaultType> possible;

    /// @param replay gives the part of a replay command that does not depend on the mix
    MixRounds(
            Mix mix,
            String target,
            ClusterSettings plain,
            Report report,
            Function<ServerUnderTest, String> replay) {
        this.mix = mix;
        this.target = target;
        this.report = report;
        this.replay = replay;
        possible =
                mix.types().stream()
                        .filter(type -> AllTargets.capabilities(target).containsAll(type.needs()))
                        .filter(type -> type.isAllowedIn(plain.options().durability()))
                        .filter(type -> !(plain.isOneShard() && type.needsTwoShards()))
                        .toList();
        ClusterSettings withDisks = needs(Capability.DISK) ? plain.withDisks(DISK_BYTES) : plain;
        settings = needs(Capability.CLOCK) ? withDisks.withFakeClock() : withDisks;
    }

    Verdict run(List<ServerUnderTest> servers, long firstSeed, int repeat, Clusters clusters)
            throws IOException {
        report.start(servers, target, settings);
        Porcupine.obstacle().ifPresent(reason -> report.notRun("Porcupine: " + reason));
        notRun(
                target + " cannot do here",
                type -> !AllTargets.capabilities(target).containsAll(type.needs()));
        notRun(
                "lossless mode does not cover old copies of files",
                type -> !type.isAllowedIn(settings.options().durability()));
        notRun(
                "one shard has no other to migrate slots to",
                type -> settings.isOneShard() && type.needsTwoShards());
        FinalRestart.obstacle(settings, AllTargets.capabilities(target))
                .ifPresent(reason -> report.notRun("the final restart: " + reason));
        boolean eachNameRuns =
                mix.faultNames().stream()
                        .allMatch(name ->
                                FaultTypes.named(name).stream().anyMatch(possible::contains));
        if (!eachNameRuns
                || (!mix.fixedFaults().isEmpty() && possible.size() < mix.types().size())) {
            return report.end(Verdict.HARNESS);
        }
        long rounds = (long) mix.rounds() * repeat;
        for (long round = 0; round < rounds; round++) {
            long seed = firstSeed + round;
            List<ScheduledFault> faults = mix.schedule(possible, settings.nodeTimeoutMs(), seed);
            report.progress(round, rounds, mix.roundLength().multipliedBy(servers.size()));
            for (ServerUnderTest server : servers) {
                Experiment experiment = mix.experiment(faults, mix.roundLength());
                RunResult result =
                        Runner.run(
                                new RunPlan(
                                        experiment,
                                        server,
                                        target,
                                        settingsOf(server),
                                        seed,
                                        report.nextDir(server, experiment.name()),
                                        replay.apply(server) + mix.replayOptions(seed)),
                                clusters);
                report.add(result);
                if (result.decides() && result.verdict() != Verdict.PASS) {
                    clusters.close();
                    shrink(result, faults);
                    return report.end(Verdict.PASS);
                }
            }
        }
        return report.end(Verdict.PASS);
    }

    private void notRun(String reason, Predicate<FaultType> isLeftOut) {
        List<String> names = mix.types().stream().filter(isLeftOut).map(FaultType::name).toList();
        if (!names.isEmpty()) {
            report.notRun(reason + ": " + String.join(", ", names));
        }
    }

    /// Each attempt gets a new cluster. It counts as failing if it has the same verdict.
    private void shrink(RunResult failed, List<ScheduledFault> faults) {
        if (failed.verdict() == Verdict.HARNESS || mix.shrinkTime().isZero()) {
            return;
        }
        RunPlan plan = failed.plan();
        long atNs =
                failed.claims().stream()
                        .filter(claim -> claim.verdict() == failed.verdict())
                        .mapToLong(Claim::atNs)
                        .min()
                        .orElse(Operation.OPEN);
        long deadlineNs = System.nanoTime() + mix.shrinkTime().toNanos();
        report.note(
                "shrinking %d faults for up to %d s; --shrink 0 skips this"
                        .formatted(faults.size(), mix.shrinkTime().toSeconds()));
        var attempts = new AtomicInteger();
        try (var clusters = new Clusters(1)) {
            Shrinker.Result result =
                    Shrinker.shrink(
                            faults,
                            atNs / 1_000_000,
                            schedule -> {
                                Path dir =
                                        plan.dir().resolve("shrink-" + attempts.incrementAndGet());
                                Verdict verdict =
                                        Runner.run(
                                                        new RunPlan(
                                                                mix.experiment(
                                                                        schedule,
                                                                        Mix.lengthOf(schedule)),
                                                                plan.server(),
                                                                target,
                                                                plan.settings(),
                                                                plan.seed(),
                                                                dir,
                                                                ""),
                                                        clusters)
                                                .verdict();
                                report.note(
                                        "  attempt %d with %d faults: %s"
                                                .formatted(
                                                        attempts.get(), schedule.size(), verdict));
                                return verdict == failed.verdict();
                            },
                            () -> System.nanoTime() > deadlineNs);
            report.shrunk(
                    "%d of %d faults, %s"
                            .formatted(
                                    result.faults().size(),
                                    faults.size(),
                                    result.minimal() ? "minimal" : "not shown to be minimal"),
                    replay.apply(plan.server()) + mix.replayOptions(result.faults(), plan.seed()));
        }
    }

    private ClusterSettings settingsOf(ServerUnderTest server) {
        return settings.withDurability(settings.options().durability().on(server.kind()));
    }

    private boolean needs(Capability capability) {
        return possible.stream().anyMatch(type -> type.needs().contains(capability));
    }
}
