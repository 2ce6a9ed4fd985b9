// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.retention.Retention;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.inventory.LostWrites;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/// The nights after a disaster, and the oracle for the writes that a backup has had.
///
/// Clients write, the backup job runs, and the cluster may be restarted or flushed. The operator reads `check` at once, or only after some nights, which
/// may be longer than a backup is held.
final class DrillAftermath {
    private static final Duration HOLD = Duration.ofDays(Retention.HOLD_DAYS_DEFAULT);

    /// Whether the disaster has cost writes that a backup had.
    boolean lostWrites;

    private final DrillCluster cluster;
    private final DrillOperator operator;
    private final DrillBackups backups;
    private final Random random;

    /// The writes that the operator has flushed or given up.
    private final Set<Integer> givenUp = new TreeSet<>();

    /// What the last backup before the flush had, and until when a copy of it must stay.
    private Set<Integer> flushed = Set.of();

    private long flushedUntilMs;

    /// The last backup from before a loss that was resolved before the job ran, and until when it must stay.
    private String beforeResolved = "";

    private long resolvedUntilMs;

    DrillAftermath(
            DrillCluster cluster, DrillOperator operator, DrillBackups backups, Random random) {
        this.cluster = cluster;
        this.operator = operator;
        this.backups = backups;
        this.random = random;
    }

    void play() throws Exception {
        lostWrites = !lost().isEmpty();
        operator.beforeAccept = this::accepting;
        judge();
        int nights = 2 + random.nextInt(4);
        int attended = random.nextInt(nights);
        int flush = random.nextInt(4 * nights);
        if (random.nextInt(3) == 0 && cluster.reportsALoss()) {
            resolveBeforeTheJobRuns();
        }
        for (int night = 0; night < nights; night++) {
            if (night == flush) {
                flush();
            }
            if (random.nextInt(6) == 0) {
                cluster.restartAll();
            }
            if (!operator.attend()) {
                operator.wrong.add(
                        "the advice has not led to a cluster that serves after a restart");
                return;
            }
            cluster.write(Duration.ofDays(random.nextInt(5) == 0 ? 40 : 1).toMillis());
            backups.run();
            operator.log.add("night " + night + ": " + backups.kept.keySet());
            judge();
            if (night == attended && cluster.reportsALoss()) {
                operator.resolveLosses(backups.kept);
                judge();
            }
        }
        if (cluster.hadAFalseAlarm()) {
            operator.wrong.add("a node has reported a loss, but its shard had all its writes");
        }
    }

    /// The hold does not depend on whether the job has seen the loss while it was unresolved.
    private void resolveBeforeTheJobRuns() throws Exception {
        var last = backups.kept.lastEntry();
        if (last != null && !DrillWrites.keys(last.getValue().writes()).isEmpty()) {
            beforeResolved = last.getKey();
            resolvedUntilMs = cluster.nowMs() + HOLD.toMillis();
        }
        operator.resolveLosses(backups.kept);
        judge();
    }

    private void flush() {
        operator.log.add("FLUSHALL");
        givenUp.addAll(cluster.served());
        if (!backups.kept.isEmpty()) {
            flushed = backups.kept.lastEntry().getValue().writes();
            flushedUntilMs = cluster.nowMs() + HOLD.toMillis();
        }
        cluster.flush();
    }

    private Set<Integer> lost() {
        Set<Integer> lost = new TreeSet<>(backups.backedUp);
        lost.removeAll(cluster.served());
        lost.removeAll(givenUp);
        return lost;
    }

    /// The advice may give up changes to keys that exist, because only the operator knows the right value. It must not give up a key.
    private void accepting(LostWrites accepted) {
        Set<Integer> lost = DrillWrites.in(lost(), accepted.loss().slots());
        Set<Integer> keys = DrillWrites.keys(lost);
        keys.removeAll(DrillWrites.keys(cluster.served()));
        keys.removeAll(DrillWrites.deletedKeys(cluster.served()));
        keys.removeAll(DrillWrites.keys(givenUp));
        // A node whose list of backups is old too cannot name the last one.
        if (!keys.isEmpty() && !cluster.diskAt(accepted.node().name()).forgotABackup) {
            operator.wrong.add("the advice has given up keys that a backup has: " + keys);
        }
        givenUp.addAll(lost);
    }

    private void judge() throws Exception {
        Set<Integer> lost = lost();
        if (!lost.isEmpty() && !reportedSlots().containsAll(DrillWrites.slotsOf(lost))) {
            operator.wrong.add(
                    "check does not report the loss of writes that a backup had: " + lost);
        }
        if (!areInABackup(lost)) {
            operator.wrong.add("retention has deleted the last copy of lost writes");
        }
        if (cluster.nowMs() < resolvedUntilMs && !backups.kept.containsKey(beforeResolved)) {
            operator.wrong.add("retention has deleted the last backup from before a resolved loss");
        }
        if (cluster.nowMs() < flushedUntilMs && !areInABackup(flushed)) {
            operator.wrong.add("retention has deleted the last backup from before a flush");
        }
    }

    private SlotSet reportedSlots() throws Exception {
        DrillOperator.Verdict verdict = operator.check();
        List<String> named =
                verdict.findings().stream()
                        .filter(finding -> finding.check() == Finding.Check.DATA_LOST)
                        .filter(finding -> finding.severity() != Finding.Severity.INFO)
                        .map(Finding::object)
                        .toList();
        return verdict.inventory().lostWrites().stream()
                .filter(lost -> named.contains("node " + lost.node().name()))
                .map(lost -> lost.loss().slots())
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    private boolean areInABackup(Set<Integer> writes) {
        return writes.stream()
                .allMatch(write ->
                        backups.kept.values().stream()
                                .anyMatch(kept -> kept.writes().contains(write)));
    }
}
