// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Schedule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/// Crashes a node at a random instant under load, starts it again, and judges the loss by what its setting promises.
public final class CrashSchedule implements Schedule {
    /// What `appendfsync everysec` may lose. Redis documents one second, but allows itself two while an fsync is slow.
    static final double SECOND_MS = 1_000;

    /// Extra time for an fsync that is still in progress when the second is over.
    private static final double ONE_FSYNC_MS = 500;

    private static final long DISK_BYTES = 1L << 30;
    private static final int LOAD_MS_MIN = 30;
    private static final int FIRST_WRITES = 10;
    private static final Duration FIRST_WRITES_MAX = Duration.ofSeconds(10);

    private final Setting setting;
    private final Crash crash;
    private final int loadMsMax;
    private final ScriptedWrites writes;

    /// For each client the number of its last operation that the last complete save must contain.
    private List<Long> saved = List.of();

    private boolean inSnapshot;
    private long crashNs;
    private double readyMs;

    private CrashSchedule(Setting setting, Crash crash, int loadMsMax, ScriptedWrites writes) {
        this.setting = setting;
        this.crash = crash;
        this.loadMsMax = loadMsMax;
        this.writes = writes;
    }

    /// @param loadMsMax longest time between the first writes and the crash
    /// @param number of the run; no earlier run on the same node has it
    public static Experiment experiment(
            Setting setting, Crash crash, ScriptedWrites.Load load, int loadMsMax, int number) {
        var writes = new ScriptedWrites(setting, load, number);
        return new Experiment(
                setting.label() + "-" + crash.label(),
                setting.story() + "; " + crash.story(),
                List.of(writes),
                new CrashSchedule(setting, crash, loadMsMax, writes));
    }

    /// @param more directives that win over the setting's
    public static ClusterSettings settings(Setting setting, Crash crash, Map<String, String> more) {
        Map<String, String> directives = setting.directives();
        directives.putAll(more);
        return ClusterSettings.standalone(directives)
                .withDisks(crash == Crash.POWER ? DISK_BYTES : 0);
    }

    @Override
    public void play(RunContext run) {
        ChaosNode node = run.cluster().nodes().getFirst();
        Fault fault = crash.of(run.cluster(), node);
        // On a busy machine the first writes can take longer than the whole load phase.
        writes.awaitMore(FIRST_WRITES, FIRST_WRITES_MAX);
        Duration length = Duration.ofMillis(run.random().nextLong(LOAD_MS_MIN, loadMsMax));
        try (NodeProbe probe = run.cluster().probe(node, ScriptedWrites.TIMEOUT)) {
            if (setting.background() == Setting.Background.NONE) {
                Cluster.pass(length);
            } else {
                repeatSnapshots(probe, length, run.random().split());
            }
            if (!node.isRunning()) {
                throw new HarnessException("the node ended before the crash; see its log");
            }
            crashNs = System.nanoTime();
            run.nemesis().inject(fault);
        }
        readyMs = writes.restart(run, fault);
    }

    private void repeatSnapshots(NodeProbe probe, Duration length, SplittableRandom random) {
        Setting.Background background = setting.background();
        List<Long> begun = null;
        for (long endNs = System.nanoTime() + length.toNanos(); System.nanoTime() < endNs; ) {
            if (begun == null) {
                List<Long> marks = writes.acked();
                begun = probe.invoke(background.command()).isOk() ? marks : null;
            }
            inSnapshot = background.isRunning(probe);
            if (!inSnapshot && begun != null) {
                if (background == Setting.Background.SAVE
                        && probe.field("rdb_last_bgsave_status", "INFO", "persistence")
                                .equals(Optional.of("ok"))) {
                    saved = begun;
                }
                begun = null;
            }
            Cluster.pass(Duration.ofMillis(1 + random.nextInt(10)));
        }
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        CrashJudge.Finding finding = writes.finding();
        double oldestMs = finding.lost() == 0 ? 0 : (crashNs - finding.oldestLostNs()) / 1e6;
        long beforeSave = 0;
        for (int client = 0; client < Math.min(saved.size(), finding.survived().size()); client++) {
            long survived = finding.survived().get(client);
            beforeSave += survived < 0 ? 0 : Math.max(0, saved.get(client) - survived);
        }
        evidence.measures().put(Measure.OLDEST_LOST_MS, oldestMs);
        evidence.measures().put(Measure.LOST_BEFORE_SAVE, (double) beforeSave);
        evidence.measures().put(Measure.READY_MS, readyMs);
        evidence.measures().put(Measure.IN_SNAPSHOT, inSnapshot ? 1.0 : 0);
        return writes.judgeWith(
                evidence,
                ScriptedWrites.claim(
                        "loss",
                        setting.promise().text(),
                        mayLose(
                                setting,
                                crash,
                                evidence.kind(),
                                finding.lost(),
                                oldestMs,
                                beforeSave),
                        "%d lost, the oldest %.0f ms before the crash, %d of them saved"
                                .formatted(finding.lost(), oldestMs, beforeSave),
                        List.of()),
                ScriptedWrites.claim(
                        "errors",
                        "no write is refused",
                        writes.refusals.isEmpty(),
                        "refused: " + writes.refusals,
                        List.of()),
                Claim.liveness(
                        "restart",
                        "the node starts again",
                        writes.notRestarted().isEmpty(),
                        writes.notRestarted().orElse("it did")));
    }

    static boolean mayLose(
            Setting setting,
            Crash crash,
            ServerKind kind,
            long lost,
            double oldestMs,
            long beforeSave) {
        double second = kind == ServerKind.REDIS ? 2 * SECOND_MS : SECOND_MS;
        boolean power = crash == Crash.POWER;
        return switch (setting.promise()) {
            case NOTHING_LOST -> lost == 0;
            case ONE_SECOND -> oldestMs <= second + (power ? ONE_FSYNC_MS : 0);
            case KERNEL_HAS_IT -> power || oldestMs <= second;
            case SINCE_LAST_SAVE -> beforeSave == 0;
        };
    }
}
