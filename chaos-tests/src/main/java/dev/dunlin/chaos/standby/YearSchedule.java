// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.Tool;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Schedule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// `chaos year`: starts the store and the followers, lets the [YearEvents] happen, and judges the end.
///
/// Thread: the runner's.
public final class YearSchedule implements Schedule {
    private static final String PLACE = "s3://" + S3Server.BUCKET + "/archive";
    private static final Duration READ_PERIOD = Duration.ofSeconds(1);

    /// @param rate steps a second
    /// @param s3Program see [S3Server#program]
    public record Plan(Duration length, int restores, int rate, Path s3Program) {
        /// Retention deletes a base after twice this time.
        Duration keep() {
            return Duration.ofSeconds(Math.max(120, length.toSeconds() / 4));
        }

        Duration basePeriod() {
            return Duration.ofSeconds(Math.max(30, length.toSeconds() / 40));
        }
    }

    private final Regions regions;
    private final Plan plan;
    private final Findings findings;
    private final LedgerClients clients;
    private final StoredObjects stored = new StoredObjects();
    private final Map<Measure, Double> measures = new EnumMap<>(Measure.class);

    private YearSchedule(Regions regions, Plan plan, Findings findings) {
        this.regions = regions;
        this.plan = plan;
        this.findings = findings;
        clients = new LedgerClients(regions, plan.rate(), false, findings);
    }

    public static Experiment experiment(Regions regions, Plan plan, Findings findings) {
        var schedule = new YearSchedule(regions, plan, findings);
        return new Experiment(
                "year",
                "Secrets are renewed, both clusters change, and the store fails. Nobody restarts a follower.",
                List.of(schedule.clients),
                schedule);
    }

    @Override
    public void play(RunContext run) {
        var random = new Random(run.random().nextLong());
        try (var server =
                        new S3Server(
                                plan.s3Program(),
                                regions.east.cluster().target(),
                                run.plan().dir().resolve("s3.log"));
                var proxy =
                        new StoreProxy(
                                server.port(),
                                () -> StoreProxy.Treatment.draw(random),
                                stored::add)) {
            var restores =
                    new Restores(
                            regions,
                            clients,
                            findings,
                            PLACE,
                            server.variables(proxy.port()),
                            restoreTarget());
            long endedMs = follow(run, new YearEvents.Archive(server, proxy, stored, restores));
            judgeRetention(server);
            findings.judge(
                    Promise.EFFECT,
                    proxy.counts().size() == StoreProxy.Treatment.values().length,
                    "requests to the store: " + proxy.counts());

            // The archive alone must be enough.
            regions.both().forEach(region -> region.cluster().close());
            OfferedTimes offered = restores.awaitReaching(endedMs);
            restores.judgeCoverage(offered, endedMs - plan.keep().toMillis(), endedMs);
            for (int done = 0; done < plan.restores(); done++) {
                restores.check(offered.draw(run.random()), offered);
            }
            restores.conclude();
            measures.put(Measure.RESTORES, (double) restores.restored());
        }
    }

    /// The whole life of the followers. {@return the Unix time at which the writers have stopped}
    private long follow(RunContext run, YearEvents.Archive archive) {
        List<Integer> ports = Loopback.freePorts(3);
        try (var archiver =
                        new FollowerProcess(
                                "archiver", () -> startArchiver(archive, ports.get(0)));
                var west = follower(regions.west, ports.get(1));
                var east = follower(regions.east, ports.get(2))) {
            List<FollowerProcess> followers = List.of(archiver, west, east);
            run.nemesis().play(FollowerProcess.firstCopy(regions, followers), Duration.ZERO);
            clients.startReaders(run, READ_PERIOD);
            try (var ofArchive =
                            new StopMonitor(
                                    StopMonitor.Subject.ARCHIVER,
                                    regions,
                                    stored::progressMs,
                                    findings);
                    var ofStandby =
                            new StopMonitor(
                                    StopMonitor.Subject.STANDBY,
                                    regions,
                                    clients::standbyProgressMs,
                                    findings)) {
                spread(
                        new YearEvents(run, regions, archive, ofArchive, ofStandby, findings).all(),
                        followers);
                ofArchive.awaitNoFinding();
                ofStandby.awaitNoFinding();
                measures.put(
                        Measure.FOLLOWER_STOP_MS,
                        (double) Math.max(ofArchive.longestStopMs(), ofStandby.longestStopMs()));
            }
            ports.forEach(this::requireReady);
            clients.stop(run);
            long endedMs = System.currentTimeMillis();
            clients.compare(regions.west, () -> {});
            var _ = archive.restores().awaitReaching(endedMs);
            followers.forEach(FollowerProcess::requireAlive);
            findings.checked(Promise.UNATTENDED, "all three are ready, and none was restarted");
            return endedMs;
        }
    }

    /// Each event begins at its share of the year, or when the one before it is over.
    private void spread(List<Runnable> events, List<FollowerProcess> followers) {
        long beganNs = System.nanoTime();
        for (int done = 1; done <= events.size(); done++) {
            events.get(done - 1).run();
            followers.forEach(FollowerProcess::requireAlive);
            Cluster.pass(
                    plan.length()
                            .multipliedBy(done)
                            .dividedBy(events.size())
                            .minusNanos(System.nanoTime() - beganNs));
        }
        findings.note(
                "the year has taken "
                        + Duration.ofNanos(System.nanoTime() - beganNs).toSeconds()
                        + " s");
    }

    private FollowerProcess follower(Regions.Region region, int httpPort) {
        return new FollowerProcess(
                "follower of the " + region.name(),
                () -> regions.follow(region, "--http-port=" + httpPort));
    }

    private Tool startArchiver(YearEvents.Archive archive, int httpPort) {
        return regions.archive(
                archive.server().variables(archive.proxy().port()),
                PLACE,
                "--keep-days=" + plan.keep().toSeconds() / 86_400.0,
                "--base-hours=" + plan.basePeriod().toSeconds() / 3600.0,
                "--verify-hours=" + plan.keep().toSeconds() / 3600.0,
                "--http-port=" + httpPort);
    }

    /// A cluster of one node replays the log itself, so a restore starts no temporary node.
    private Cluster restoreTarget() {
        Cluster target =
                regions.singleNode(
                        Map.of("cluster-enabled", "yes", "cluster-announce-ip", "127.0.0.1"));
        try (var client = new SlotClient(target)) {
            client.require(List.of("CLUSTER", "ADDSLOTSRANGE", "0", "" + (HashSlot.COUNT - 1)));
        }
        return target;
    }

    private void requireReady(int port) {
        if (!Cluster.await(
                Regions.RECOVERY_TIME_MAX,
                Duration.ofSeconds(2),
                () -> Loopback.request(port, "/ready").status() == 200)) {
            findings.violated(
                    Promise.UNATTENDED,
                    "a follower is not ready: " + Loopback.request(port, "/ready").body());
        }
    }

    /// The store must confirm what the archiver's log says.
    private void judgeRetention(S3Server server) {
        long gone =
                stored.bases().stream().filter(base -> !server.has(base + "/SHA256SUMS")).count();
        long runs = Math.min(gone, regions.count("archive.log", "deleting the base backup"));
        boolean logKept = server.has(stored.log().getFirst().path());
        findings.judge(
                Promise.RETENTION,
                runs >= Math.clamp(plan.length().toMinutes() / 6, 1, 5) && !logKept,
                "%d of %d bases were deleted; the oldest log is %s"
                        .formatted(runs, stored.bases().size(), logKept ? "still there" : "gone"));
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        evidence.measures().putAll(measures);
        return findings.claims();
    }
}
