// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import dev.dunlin.chaos.client.PipelineClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Schedule;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Breaks a node's disk while clients write, repairs it, then kills the node and starts it again.
///
/// The age of a lost write is counted back from the last acknowledgement, because a node that refuses writes promises nothing meanwhile.
public final class DiskSchedule implements Schedule {
    /// The id of the claim whose witness has a line `COUNT ERROR` for each error reply.
    static final String REFUSALS = "refusals";

    private static final long DISK_BYTES = 96L << 20;
    private static final Duration BEFORE = Duration.ofMillis(1_500);
    private static final Duration LENGTH = Duration.ofSeconds(4);
    private static final long STALL_MS = 3_000;
    private static final Duration RESUME_MAX = Duration.ofSeconds(20);

    private final Setting setting;
    private final DiskFault type;
    private final ScriptedWrites writes;
    private boolean ended;
    private double longestReadMs;
    private double resumedMs = -1;

    private DiskSchedule(Setting setting, DiskFault type) {
        this.setting = setting;
        this.type = type;
        writes = new ScriptedWrites(setting, new ScriptedWrites.Load(3, 1, 0), 1);
    }

    /// {@return an experiment for a new node}
    public static Experiment experiment(Setting setting, DiskFault type) {
        var schedule = new DiskSchedule(setting, type);
        return new Experiment(
                setting.label() + "-" + type.label(),
                setting.story() + "; disk fault " + type.label() + ", repair, kill -9",
                List.of(schedule.writes),
                schedule);
    }

    public static ClusterSettings settings(Setting setting) {
        return ClusterSettings.standalone(setting.directives()).withDisks(DISK_BYTES);
    }

    @Override
    public void play(RunContext run) {
        ChaosNode node = run.cluster().nodes().getFirst();
        Fault fault = type.of(run.cluster(), node);
        Cluster.pass(BEFORE);
        run.nemesis().inject(fault);
        // On another thread, because a read may wait for the disk.
        CompletableFuture<?> thaw =
                type == DiskFault.STALL
                        ? CompletableFuture.runAsync(
                                () -> run.nemesis().heal(fault),
                                CompletableFuture.delayedExecutor(STALL_MS, TimeUnit.MILLISECONDS))
                        : CompletableFuture.completedFuture(null);
        readDuringFault(node);
        thaw.join();
        if (type != DiskFault.READ_ONLY) {
            long repairNs = System.nanoTime();
            run.nemesis().heal(fault);
            if (node.isRunning() && writes.awaitMore(1, RESUME_MAX)) {
                resumedMs = (System.nanoTime() - repairNs) / 1e6;
                // Otherwise the kill may take the last writes, whatever the fault did.
                run.traffic().stopAll();
                // `everysec` promises that a write is on disk after a second; wait for two.
                Cluster.pass(Duration.ofSeconds(2));
            }
        }
        ended = !node.isRunning();
        Fault kill = ProcessFaults.kill(run.cluster(), node);
        run.nemesis().inject(kill);
        writes.restart(run, type == DiskFault.READ_ONLY ? fault : kill);
        run.nemesis().abandon(kill);
    }

    private void readDuringFault(ChaosNode node) {
        long endNs = System.nanoTime() + LENGTH.toNanos();
        try (var reader = new PipelineClient(node.address(), ScriptedWrites.TIMEOUT)) {
            while (System.nanoTime() < endNs) {
                long beforeNs = System.nanoTime();
                reader.ask("GET", "k:0:1");
                longestReadMs = Math.max(longestReadMs, (System.nanoTime() - beforeNs) / 1e6);
                // PING must report the fault, even while every writer waits for a reply.
                if (reader.ask("PING") instanceof Reply.Failure(String text)) {
                    writes.refusals.merge(text, 1, Integer::sum);
                }
                Cluster.pass(Duration.ofMillis(5));
            }
        } catch (IOException _) {
            // The node has ended; the caller checks for that.
        }
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        evidence.measures().put(Measure.EXITS, ended ? 1.0 : 0);
        evidence.measures().put(Measure.LONGEST_WAIT_MS, longestReadMs);
        if (resumedMs >= 0) {
            evidence.measures().put(Measure.RESUMED_MS, resumedMs);
        }
        return writes.judgeWith(
                evidence,
                loss(),
                refusals(),
                ScriptedWrites.claim(
                        "restart",
                        "the node starts again",
                        writes.notRestarted().isEmpty(),
                        writes.notRestarted().orElse("it did"),
                        List.of()),
                Claim.liveness(
                        "resume",
                        "a running node accepts writes once its disk works",
                        ended || type == DiskFault.READ_ONLY || resumedMs >= 0,
                        resumedMs >= 0 ? "it did" : "no write was acknowledged"));
    }

    private Claim loss() {
        long lost = writes.finding().lost();
        double ageMs =
                lost == 0 ? 0 : (writes.lastAckedNs() - writes.finding().oldestLostNs()) / 1e6;
        boolean allowed =
                switch (setting.promise()) {
                    case NOTHING_LOST -> lost == 0;
                    case ONE_SECOND -> ageMs <= CrashSchedule.SECOND_MS;
                    // Mounting the file system again loses what only the kernel still had.
                    case KERNEL_HAS_IT ->
                            type == DiskFault.READ_ONLY || ageMs <= CrashSchedule.SECOND_MS;
                    // Save points are a second apart, and a failed save is retried after five
                    // seconds.
                    case SINCE_LAST_SAVE -> true;
                };
        return ScriptedWrites.claim(
                "loss",
                "no more is lost than the setting allows",
                allowed,
                "%d acknowledged writes are lost, the oldest %.0f ms before the last acknowledgement"
                        .formatted(lost, ageMs),
                List.of());
    }

    private Claim refusals() {
        Optional<String> problem =
                writes.refusals.isEmpty() && type != DiskFault.STALL && !ended
                        ? Optional.of("no write was refused")
                        : writes.refusals.keySet().stream()
                                .filter(text -> !text.startsWith("MISCONF "))
                                .map(text -> "not the standard error: " + text)
                                .findFirst();
        return ScriptedWrites.claim(
                REFUSALS,
                "writes that cannot be stored are refused with MISCONF",
                problem.isEmpty(),
                problem.orElse("held"),
                writes.refusals.entrySet().stream()
                        .map(each -> each.getValue() + " " + each.getKey())
                        .toList());
    }
}
