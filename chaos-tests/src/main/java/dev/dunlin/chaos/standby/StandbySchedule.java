// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.history.FaultSpan;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.nemesis.RegionFaults;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// `chaos standby`: faults in both regions and on the link, then restores to random times, then switchovers.
///
/// Thread: the runner's, which waits for one thread of faults in each region.
public final class StandbySchedule implements Schedule {
    private static final Duration READ_PERIOD = Duration.ofMillis(40);
    private static final String BASE_HOURS = "0.05";
    private static final String ACCEPT = "--accept-source-until";

    /// @param interrupted further switchovers, each with a fault
    /// @param rate steps a second
    public record Plan(
            Duration faultTime, int restores, int switchovers, int interrupted, int rate) {}

    private final Regions regions;
    private final Plan plan;
    private final Findings findings;
    private final LedgerClients clients;
    private final Switchovers switchovers;
    private final AnswerRules answers = new AnswerRules();
    private final String place;
    private final FollowerProcess follower;
    private final FollowerProcess archiver;

    /// How many lines with a question were handled, and the options of the last answer.
    private long questions;

    private String[] answer = {};
    private int restored;

    private StandbySchedule(Regions regions, Plan plan, Findings findings) {
        this.regions = regions;
        this.plan = plan;
        this.findings = findings;
        clients =
                new LedgerClients(
                        regions,
                        plan.rate(),
                        regions.east.cluster().settings().isOneShard(),
                        findings);
        switchovers = new Switchovers(regions, clients, findings);
        place = regions.scratch("archive").toString();
        follower = new FollowerProcess("follower", () -> regions.follow(regions.west, answer));
        archiver =
                new FollowerProcess(
                        "archiver",
                        () -> regions.archive(List.of(), place, "--base-hours", BASE_HOURS));
    }

    public static Experiment experiment(Regions regions, Plan plan, Findings findings) {
        var schedule = new StandbySchedule(regions, plan, findings);
        return new Experiment(
                "standby",
                "Two clusters, their link and their followers get faults. Restores and switchovers follow.",
                List.of(schedule.clients),
                schedule);
    }

    @Override
    public void play(RunContext run) {
        try (follower;
                archiver) {
            run.nemesis()
                    .play(
                            FollowerProcess.firstCopy(regions, List.of(follower, archiver)),
                            Duration.ZERO);
            long beganMs = System.currentTimeMillis();
            if (plan.faultTime().isPositive()) {
                injectFaults(run);
            }
            long endedMs = System.currentTimeMillis();
            clients.stop(run);
            if (findings.isSound()) {
                clients.compare(regions.west, () -> answerFollower(run));
            }
            if (plan.faultTime().isPositive() && plan.restores() > 0 && findings.isSound()) {
                restore(run.random(), beganMs, endedMs);
            }
            archiver.close();
            if (plan.switchovers() + plan.interrupted() > 0 && findings.isSound()) {
                switchovers.play(run, plan.switchovers(), plan.interrupted());
            }
        }
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        evidence.measures().put(Measure.RESTORES, (double) restored);
        evidence.measures().put(Measure.SWITCHOVERS, (double) switchovers.finished());
        return findings.claims();
    }

    private void injectFaults(RunContext run) {
        long beganNs = run.recorder().nowNs();
        var ended = new AtomicBoolean();
        BooleanSupplier goesOn =
                () ->
                        !ended.get()
                                && run.recorder().nowNs() - beganNs < plan.faultTime().toNanos()
                                && findings.isSound();
        clients.startReaders(run, READ_PERIOD);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> tasks = new ArrayList<>();
            for (Regions.Region region : regions.both()) {
                SplittableRandom own = run.random().split();
                tasks.add(threads.submit(() -> breakRegion(run, region, own, goesOn)));
            }
            try {
                while (goesOn.getAsBoolean() && tasks.stream().noneMatch(Future::isDone)) {
                    breakFollower(run);
                }
            } finally {
                ended.set(true);
            }
            tasks.forEach(Tasks::resultOf);
        }
        Map<String, Long> faults =
                run.recorder().history().faults().stream()
                        .filter(fault -> fault.effective() && fault.startNs() >= beganNs)
                        .collect(
                                Collectors.groupingBy(
                                        FaultSpan::name, TreeMap::new, Collectors.counting()));
        if (findings.isSound()) {
            findings.judge(
                    Promise.EFFECT,
                    !faults.isEmpty() && clients.reads.sum() > 0,
                    "%s during %d reads; %d copies"
                            .formatted(
                                    faults,
                                    clients.reads.sum(),
                                    regions.count("follow-west.log", "keys of the slots")));
        }
    }

    private void breakRegion(
            RunContext run,
            Regions.Region region,
            SplittableRandom random,
            BooleanSupplier goesOn) {
        var faults =
                new RegionFaults(region.name(), region.cluster(), run.nemesis(), run.plan().dir());
        while (goesOn.getAsBoolean()) {
            Cluster.pass(Duration.ofMillis(random.nextLong(1000, 8000)));
            faults.playOne(
                    random.nextLong(),
                    name -> {
                        findings.note(region.name() + "-" + name);
                        if (region.equals(regions.east)
                                && name.equals(RegionFaults.RESTART_SHARD)) {
                            answers.shardRestarted();
                        }
                    });
            region.awaitRecovery();
        }
    }

    private void breakFollower(RunContext run) {
        SplittableRandom random = run.random();
        Cluster.pass(Duration.ofMillis(random.nextLong(5000, 25_000)));
        answerFollower(run);
        Duration outage = Duration.ofMillis(random.nextLong(200, 12_000));
        boolean kills = random.nextBoolean();
        Fault fault =
                kills
                        ? (random.nextBoolean() ? follower : archiver).kill()
                        : regions.link.cut(random.nextBoolean());
        findings.note(fault.name());
        run.nemesis().play(fault, kills ? outage.dividedBy(3) : outage);
    }

    private void answerFollower(RunContext run) {
        if (regions.count("follow-west.log", ACCEPT) == questions) {
            return;
        }
        if (!answers.takeAnswer()) {
            throw new NotHealedException(
                    "the follower asks to give up writes more often than a shard has restarted; see follow-west.log");
        }
        Fault restart = follower.kill().named("accept-source");
        findings.note(restart.name());
        run.nemesis().inject(restart);
        questions = regions.count("follow-west.log", ACCEPT);
        answer = new String[] {ACCEPT, Instant.now().toString()};
        run.nemesis().heal(restart);
    }

    private void restore(SplittableRandom random, long beganMs, long endedMs) {
        var restores =
                new Restores(
                        regions, clients, findings, place, List.of(), regions.singleNode(Map.of()));
        OfferedTimes offered = restores.awaitReaching(endedMs);
        restores.judgeCoverage(offered, beganMs, endedMs);
        while (restores.restored() < plan.restores() && findings.isSound()) {
            restores.check(random.nextLong(beganMs, endedMs), offered);
        }
        restores.conclude();
        restored = restores.restored();
    }
}
