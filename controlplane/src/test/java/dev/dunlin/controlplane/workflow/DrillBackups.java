// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.BackupName;
import dev.dunlin.base.cluster.ResolvedLoss;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.retention.Census;
import dev.dunlin.base.retention.ClusterReport;
import dev.dunlin.base.retention.Incident;
import dev.dunlin.base.retention.ListedBackup;
import dev.dunlin.base.retention.Retention;
import dev.dunlin.base.retention.RetentionPlan;
import dev.dunlin.base.retention.RetentionRules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The job `backup --keep N` of a [DrillCluster]. The real [RetentionRules] decide what stays.
final class DrillBackups {
    /// The backups that exist, by their addresses.
    final TreeMap<String, DrillCluster.Stored> kept = new TreeMap<>();

    /// The writes that any backup has had.
    final Set<Integer> backedUp = new TreeSet<>();

    private final DrillCluster cluster;
    private final Retention retention;
    private final List<ListedBackup> listed = new ArrayList<>();

    DrillBackups(DrillCluster cluster, int keep) {
        this.cluster = cluster;
        retention =
                cluster.bug == DrillCluster.Bug.NO_BACKUP_IS_HELD
                        ? new Retention(keep, Duration.ZERO, 0, 0, 0, Duration.ZERO)
                        : Retention.newest(keep);
    }

    void run() {
        cluster.back(DrillCluster.BACKUP);
        DrillCluster.Stored data = Objects.requireNonNull(cluster.stored.get(DrillCluster.BACKUP));
        String name =
                DrillCluster.BACKUP + "/" + BackupName.of(Instant.ofEpochMilli(data.timeMs()));
        kept.put(name, data);
        backedUp.addAll(data.writes());
        var made =
                new ListedBackup(
                        name,
                        data.timeMs(),
                        ListedBackup.State.WHOLE,
                        "",
                        census(data),
                        Optional.empty());
        RetentionPlan plan = RetentionRules.plan(retention, listed, made, report());
        listed.add(made.withLedger(plan.ledger()));
        listed.removeIf(backup -> plan.deleted().contains(backup.name()));
        plan.deleted().forEach(kept::remove);
    }

    private Census census(DrillCluster.Stored data) {
        long keys = DrillWrites.keys(data.writes()).size();
        return new Census(
                keys,
                keys * FakeCluster.KEY_BYTES,
                keys == 0 ? Map.of() : Map.of(0, keys),
                cluster.owners()
                        .map(owner -> new Census.Part(owner.slots, cluster.disk(owner).keys()))
                        .toList());
    }

    /// Only what the members report counts, as it does for the real job.
    private ClusterReport report() {
        List<Incident> incidents = new ArrayList<>();
        for (FakeCluster.Node node : cluster.listed().toList()) {
            if (!node.up) {
                incidents.add(incident(Incident.Kind.OUTAGE, node.id, 0));
                continue;
            }
            for (RestartLoss loss : RestartLoss.of(node.moreInfo)) {
                incidents.add(incident(Incident.Kind.LOSS, loss.restartMs(), loss.restartMs()));
            }
            for (ResolvedLoss resolved : ResolvedLoss.of(node.moreInfo)) {
                Incident loss = incident(Incident.Kind.LOSS, resolved.unixMs(), resolved.unixMs());
                incidents.add(
                        new Incident(loss.kind(), loss.id(), loss.timeMs(), loss.text(), true));
            }
            long flushMs = cluster.disk(node).flushMs;
            if (flushMs > 0) {
                incidents.add(incident(Incident.Kind.FLUSH, flushMs, flushMs));
            }
        }
        return new ClusterReport(incidents, 0);
    }

    private static Incident incident(Incident.Kind kind, Object id, long timeMs) {
        return new Incident(kind, kind + " " + id, timeMs, kind.name());
    }
}
