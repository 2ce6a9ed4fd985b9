// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.Tool;
import dev.dunlin.chaos.nemesis.Clusterctl;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.standby.LedgerClients.Acknowledgement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/// Switches back and forth under load. After a fault, one more run of the command must finish the switchover.
///
/// Thread: the runner's.
final class Switchovers {
    private static final long PAUSE_MS_MAX = 2000;

    /// Longer than a switchover waits for the standby.
    private static final long CUT_MS_MAX = 12_000;

    /// The verdict needs all acknowledgements. So many take about 300 MB.
    private static final int ACKNOWLEDGEMENTS_MAX = 5_000_000;

    private enum Interruption {
        KILL_COMMAND,
        KILL_OLD_PRIMARY,
        KILL_NEW_PRIMARY,
        CUT_LINK
    }

    /// A primary that was killed in async mode. It may lose what it has acknowledged during that switchover.
    private record Killed(String region, String node, long fromNs, long untilNs) {
        boolean explains(Acknowledgement lost) {
            return lost.region().equals(region)
                    && lost.node().equals(node)
                    && lost.answeredNs() - fromNs >= 0
                    && untilNs - lost.sentNs() >= 0;
        }
    }

    private final Regions regions;
    private final LedgerClients clients;
    private final Findings findings;
    private final Queue<Acknowledgement> arriving = new ConcurrentLinkedQueue<>();
    private final AtomicInteger arrived = new AtomicInteger();
    private final List<Acknowledgement> all = new ArrayList<>();
    private final List<Killed> killed = new ArrayList<>();
    private Regions.Region standby;
    private int finished;

    /// The faults that began while the command ran, and those after which it has failed.
    private int hits;

    private int failures;

    Switchovers(Regions regions, LedgerClients clients, Findings findings) {
        this.regions = regions;
        this.clients = clients;
        this.findings = findings;
        standby = regions.west;
    }

    int finished() {
        return finished;
    }

    void play(RunContext run, int plain, int interrupted) {
        List<Long> pausesMs = new ArrayList<>();
        try (Tool _ = regions.follow(regions.east)) {
            clients.startWriters(run, this::arrive);
            for (int done = 0; done < plain && findings.isSound(); done++) {
                pausesMs.add(SwitchoverRules.pauseMs(switchOver(run, this::runCommand)));
            }
            List<Interruption> kinds = new ArrayList<>();
            for (int done = 0; done < interrupted && findings.isSound(); done++) {
                if (kinds.isEmpty()) {
                    kinds.addAll(List.of(Interruption.values()));
                }
                Interruption kind = kinds.remove(run.random().nextInt(kinds.size()));
                var _ =
                        switchOver(
                                run,
                                () -> {
                                    interrupt(run, kind);
                                    runCommand();
                                });
            }
            clients.stop(run);
            clients.compare(standby, () -> {});
        } finally {
            SwitchoverRules.loss(
                            acknowledgements(),
                            lost -> killed.stream().anyMatch(each -> each.explains(lost)))
                    .ifPresent(what -> findings.violated(Promise.SWITCHOVER, what));
        }
        findings.checked(
                Promise.SWITCHOVER, "%d switchovers, %d steps".formatted(finished, all.size()));
        if (interrupted > 0) {
            findings.judge(
                    Promise.EFFECT,
                    hits > 0,
                    "%d faults hit a running switchover, and %d made it fail"
                            .formatted(hits, failures));
        }
        if (!pausesMs.isEmpty()) {
            Collections.sort(pausesMs);
            findings.judge(
                    Promise.PAUSE,
                    pausesMs.getLast() <= PAUSE_MS_MAX,
                    "median %d ms, at most %d ms"
                            .formatted(pausesMs.get(pausesMs.size() / 2), pausesMs.getLast()));
        }
    }

    /// {@return the acknowledgements from just before the switchover until each writer has used the new cluster}
    private List<Acknowledgement> switchOver(RunContext run, Runnable commands) {
        String promoted = standby.name();
        Regions.awaitSync(standby, () -> {});
        int first = acknowledgements().size();
        findings.note("switchover to " + promoted);
        try {
            run.nemesis()
                    .play(
                            Fault.operation("switchover", promoted, "under load", commands),
                            Duration.ZERO);
            long endedNs = System.nanoTime();
            BooleanSupplier allWrite =
                    () ->
                            acknowledgements().stream()
                                            .skip(first)
                                            .filter(each ->
                                                    each.region().equals(promoted)
                                                            && each.sentNs() - endedNs > 0)
                                            .map(Acknowledgement::ledger)
                                            .distinct()
                                            .count()
                                    == LedgerClients.LEDGERS;
            if (!Cluster.await(Regions.RECOVERY_TIME_MAX, Duration.ofMillis(100), allWrite)) {
                throw new NotHealedException(promoted + " does not accept all writes");
            }
        } finally {
            SwitchoverRules.overlap(acknowledgements().subList(first, all.size()), promoted)
                    .ifPresent(what -> findings.violated(Promise.SWITCHOVER, what));
        }
        standby = regions.otherThan(standby);
        finished++;
        return List.copyOf(all.subList(first, all.size()));
    }

    private void runCommand() {
        try (var command = regions.beginSwitchover(standby)) {
            Clusterctl.Result result = command.await(Regions.COMMAND_TIME_MAX);
            if (!result.isDone()) {
                throw new NotHealedException(
                        "a switchover between healthy clusters has failed: " + result.summary());
            }
        }
    }

    /// Injects a fault at a demotion or at the first promotion. Returns when the clusters have recovered from it.
    private void interrupt(RunContext run, Interruption kind) {
        SplittableRandom random = run.random();
        Regions.Region old = regions.otherThan(standby);
        Regions.Region hit = kind == Interruption.KILL_OLD_PRIMARY ? old : standby;
        ChaosNode victim = hit.ownerOf(random.nextInt(HashSlot.COUNT));
        boolean early = random.nextBoolean();
        Regions.Region watched = early ? old : standby;
        String role = early ? "demoted" : "active";
        long beganNs = System.nanoTime();
        try (NodeProbe probe = watched.cluster().probe(watched.ownerOf(0));
                var command = regions.beginSwitchover(standby)) {
            Fault fault =
                    switch (kind) {
                        case KILL_COMMAND ->
                                Fault.operation("kill-switchover", "-", "SIGKILL", command::kill);
                        case KILL_OLD_PRIMARY, KILL_NEW_PRIMARY -> hit.killPrimary(victim);
                        case CUT_LINK -> regions.link.cut(random.nextBoolean());
                    };
            Cluster.await(
                    Regions.COMMAND_TIME_MAX,
                    Duration.ofMillis(1),
                    () -> !command.isAlive() || hasRole(probe, role));
            Cluster.pass(Duration.ofMillis(random.nextBoolean() ? 0 : random.nextLong(200)));
            hits += command.isAlive() ? 1 : 0;
            run.nemesis().inject(fault);
            if (kind == Interruption.CUT_LINK) {
                Cluster.pass(Duration.ofMillis(random.nextLong(CUT_MS_MAX)));
            } else if (kind != Interruption.KILL_COMMAND
                    && !hit.cluster().settings().isLossless()) {
                killed.add(new Killed(hit.name(), victim.name(), beganNs, System.nanoTime()));
            }
            run.nemesis().heal(fault);
            Clusterctl.Result result = command.await(Regions.COMMAND_TIME_MAX);
            failures += result.isDone() ? 0 : 1;
            findings.note(
                    "%s when %s was %s: exit status %d"
                            .formatted(fault.name(), watched.name(), role, result.exitCode()));
        }
        regions.both().forEach(Regions.Region::awaitRecovery);
        // A switchover that has promoted nothing needs the follower.
        if (standby.cluster().nodes().stream().noneMatch(this::isPromoted)) {
            Regions.awaitSync(standby, () -> {});
        }
    }

    private boolean isPromoted(ChaosNode node) {
        try (NodeProbe probe = standby.cluster().probe(node, Regions.RECOVERY_TIME_MAX)) {
            return hasRole(probe, "active");
        }
    }

    private static boolean hasRole(NodeProbe probe, String role) {
        return probe.field("standby_role", "INFO", "cluster").filter(role::equals).isPresent();
    }

    /// Thread: a writer's.
    private void arrive(Acknowledgement each) {
        if (arrived.incrementAndGet() <= ACKNOWLEDGEMENTS_MAX) {
            arriving.add(each);
        }
    }

    private List<Acknowledgement> acknowledgements() {
        if (arrived.get() > ACKNOWLEDGEMENTS_MAX) {
            throw new HarnessException(
                    "more than %d steps; lower --rate or --switchovers"
                            .formatted(ACKNOWLEDGEMENTS_MAX));
        }
        for (var each = arriving.poll(); each != null; each = arriving.poll()) {
            all.add(each);
        }
        return all;
    }
}
