// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.external.Porcupine;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.nemesis.FaultType;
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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// Runs a [Mix] round by round, stops at the first round that fails, and shrinks its schedule. Each cluster has a setup of its own.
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

    /// A disk holds the log, its rewrite, a dump, a received snapshot and damaged files. Its image is sparse.
    private static final int PRELOAD_COPIES = 8;

    private final Mix mix;
    private final String target;
    private final Set<Capability> capabilities;
    private final ClusterSettings plain;
    private final Setups setups;
    private final Report report;
    private final Function<ServerUnderTest, String> replay;

    /// @param plain what all setups have in common
    /// @param replay gives the part of a replay command that depends neither on the mix nor on the setup
    MixRounds(
            Mix mix,
            String target,
            ClusterSettings plain,
            Setups setups,
            Report report,
            Function<ServerUnderTest, String> replay) {
        this.mix = mix;
        this.target = target;
        this.capabilities = AllTargets.capabilities(target);
        this.plain = plain;
        this.report = report;
        this.replay = replay;
        List<Setup> usable =
                setups.all().stream().filter(setup -> mix.canRunWith(possible(setup))).toList();
        this.setups = usable.isEmpty() ? setups : new Setups(usable);
    }

    Verdict run(
            List<ServerUnderTest> servers,
            long firstSeed,
            int repeat,
            Optional<Integer> roundsPerCluster)
            throws IOException {
        Setup setup = setups.draw(firstSeed);
        report.start(servers, target, settings(setup));
        reportWhatNeverRuns(setup);
        if (!mix.canRunWith(possible(setup))) {
            return report.end(Verdict.HARNESS);
        }
        long rounds = (long) mix.rounds() * repeat;
        int perCluster = roundsPerCluster.orElse(mix.roundsPerCluster());
        try (var clusters = new Clusters(perCluster)) {
            for (long round = 0; round < rounds; round++) {
                long seed = firstSeed + round;
                report.progress(round, rounds, mix.roundLength().multipliedBy(servers.size()));
                if (round % perCluster == 0) {
                    clusters.removeAll();
                    setup = setups.draw(seed);
                    reportSetup(setup);
                }
                if (!passes(servers, setup, seed, clusters)) {
                    break;
                }
            }
        }
        return report.end(Verdict.PASS);
    }

    /// Runs one round on each server. {@return false after a failure that counts}
    private boolean passes(
            List<ServerUnderTest> servers, Setup setup, long seed, Clusters clusters) {
        List<ScheduledFault> faults = mix.schedule(possible(setup), plain.nodeTimeoutMs(), seed);
        for (ServerUnderTest server : servers) {
            Durability mode = plain.options().durability().on(server.kind());
            Experiment experiment =
                    mix.experiment(faults, mix.roundLength(), setup, mode, server.kind());
            String command = replay.apply(server) + setup.options(mode);
            RunPlan plan =
                    report.nextPlan(
                            experiment,
                            server,
                            target,
                            settings(setup).withDurability(mode),
                            seed,
                            command + mix.replayOptions(seed));
            RunResult result = Runner.run(plan, clusters);
            report.add(result);
            if (result.decides() && result.verdict() != Verdict.PASS) {
                clusters.removeAll();
                shrink(result, faults, setup, command);
                return false;
            }
        }
        return true;
    }

    private void reportWhatNeverRuns(Setup first) {
        Porcupine.obstacle().ifPresent(reason -> report.notRun("Porcupine: " + reason));
        boolean runs = mix.canRunWith(possible(first));
        Map<String, List<String>> names = new LinkedHashMap<>();
        for (FaultType type : mix.types()) {
            if (!runs || !isEverPossible(type)) {
                whyLeftOut(type, first)
                        .ifPresent(reason ->
                                names.computeIfAbsent(reason, _ -> new ArrayList<>())
                                        .add(type.name()));
            }
        }
        names.forEach((reason, list) -> report.notRun(reason + ": " + String.join(", ", list)));
        FinalRestart.obstacle(settings(first), capabilities)
                .ifPresent(reason -> report.notRun("the final restart: " + reason));
    }

    private void reportSetup(Setup setup) {
        List<String> leftOut =
                mix.types().stream()
                        .filter(type -> whyLeftOut(type, setup).isPresent() && isEverPossible(type))
                        .map(FaultType::name)
                        .toList();
        report.note(
                "setup: "
                        + setup.describe(plain.options().durability())
                        + (leftOut.isEmpty() ? "" : "; without " + String.join(", ", leftOut)));
    }

    private boolean isEverPossible(FaultType type) {
        return setups.all().stream().anyMatch(setup -> whyLeftOut(type, setup).isEmpty());
    }

    private List<FaultType> possible(Setup setup) {
        ClusterSettings settings = setup.applyTo(plain);
        return mix.types().stream()
                .filter(type ->
                        LeftOutFaults.reason(type, settings, target, capabilities).isEmpty())
                .toList();
    }

    private Optional<String> whyLeftOut(FaultType type, Setup setup) {
        return LeftOutFaults.reason(type, setup.applyTo(plain), target, capabilities);
    }

    private ClusterSettings settings(Setup setup) {
        List<Capability> needs =
                possible(setup).stream().flatMap(type -> type.needs().stream()).toList();
        ClusterSettings settings = setup.applyTo(plain);
        long diskBytes = DISK_BYTES + PRELOAD_COPIES * setup.preloadBytes();
        settings = needs.contains(Capability.DISK) ? settings.withDisks(diskBytes) : settings;
        return needs.contains(Capability.CLOCK) ? settings.withFakeClock() : settings;
    }

    /// Each attempt gets a new cluster. It counts as failing if it has the same verdict.
    ///
    /// @param command the replay command up to the options of the mix
    private void shrink(
            RunResult failed, List<ScheduledFault> faults, Setup setup, String command) {
        if (failed.verdict() == Verdict.HARNESS || mix.shrinkTime().isZero()) {
            return;
        }
        RunPlan plan = failed.plan();
        Durability mode = plan.settings().options().durability();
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
                                                                        Mix.lengthOf(schedule),
                                                                        setup,
                                                                        mode,
                                                                        plan.server().kind()),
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
                    command + mix.replayOptions(result.faults(), plan.seed()));
        }
    }
}
