// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.health.Findings;
import dev.dunlin.controlplane.health.ProtectionChecks;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeDetails;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The items of docs/operate/production.md.
public final class Checklist {
    /// @param warnings those of plain `check` that belong here, so that skipping the item skips them too
    private record Row(
            String name, String requirement, Consumer<Inspection> rule, Set<Check> warnings) {
        boolean takes(Finding finding) {
            return warnings.contains(finding.check())
                    && (finding.severity() == Severity.WARN
                            || finding.check() == Check.ARCHIVE_ON_NODE_DISK);
        }
    }

    private static final List<Row> ROWS =
            List.of(
                    row(
                            "authentication",
                            "every client must log in",
                            AccessItems::authentication,
                            Check.NODE_WITHOUT_PASSWORD),
                    row(
                            "debug",
                            "remote clients cannot run DEBUG or change where files are written",
                            AccessItems::debug),
                    row(
                            "tls",
                            "clients, replication and the cluster bus use only TLS",
                            AccessItems::tls),
                    row(
                            "bus",
                            "only nodes can join the cluster bus",
                            AccessItems::bus,
                            Check.NO_BUS_SECRET),
                    row(
                            "certificates",
                            "each certificate fits its uses, and is valid for "
                                    + RestartItems.CERTIFICATE_DAYS_MIN
                                    + " more days",
                            RestartItems::certificates),
                    row(
                            "restart",
                            "with its present files, every node can start and open new links",
                            RestartItems::restart),
                    row(
                            "persistence",
                            "every node keeps an append-only file, and syncs it at least every second",
                            CapacityItems::persistence,
                            Check.DISK_NEAR_LIMIT),
                    row(
                            "memory",
                            "every node has a memory limit that fits its machine",
                            CapacityItems::memory,
                            Check.MEMORY_NEAR_LIMIT,
                            Check.MAXMEMORY_TOO_HIGH),
                    row(
                            "failover",
                            "a replica takes over from each primary that fails",
                            RedundancyItems::failover,
                            Check.NO_AUTOMATIC_FAILOVER,
                            Check.FAILOVER_AT_RISK,
                            Check.MASTERAUTH_MISSING,
                            Check.MIN_COPIES_LOWERED,
                            Check.SHARD_WITHOUT_REPLICA),
                    row(
                            "placement",
                            "the cluster survives the loss of any machine, or of one of several zones",
                            RedundancyItems::placement,
                            Check.SHARED_HOST,
                            Check.SHARED_ZONE,
                            Check.SINGLE_POINT_OF_FAILURE),
                    row(
                            "backups",
                            "there is a recent backup, or an archive that is up to date",
                            BackupItems::backups,
                            Check.BACKUP_FAILED,
                            Check.BACKUP_OLD,
                            Check.ARCHIVE_EMPTY,
                            Check.ARCHIVE_LAGGING,
                            Check.ARCHIVE_DAMAGED,
                            Check.ARCHIVE_GAP,
                            Check.ARCHIVE_SHORT_OF_SPACE,
                            Check.ARCHIVE_ON_NODE_DISK),
                    row(
                            "rehearsal",
                            "a restore was rehearsed in the last "
                                    + ProtectionChecks.REHEARSAL_DAYS_MAX
                                    + " days",
                            BackupItems::rehearsal,
                            Check.REHEARSAL_FAILED));

    /// The result of one item.
    public record Item(String name, String requirement, List<Remark> remarks) {
        /// {@return `pass`, `fail` or `unknown`}
        public String result() {
            if (remarks.stream().anyMatch(Remark::fails)) {
                return "fail";
            }
            return remarks.stream().anyMatch(Remark::isUnknown) ? "unknown" : "pass";
        }
    }

    private Checklist() {}

    private static Row row(
            String name, String requirement, Consumer<Inspection> rule, Check... warnings) {
        return new Row(name, requirement, rule, Set.of(warnings));
    }

    /// @param details of the members that have answered
    /// @param findings those of plain `check`
    public static List<Item> run(
            ClusterSnapshot snapshot, Map<HostPort, NodeDetails> details, List<Finding> findings) {
        var items = new ArrayList<>(List.of(health(findings)));
        for (Row row : ROWS) {
            var inspection = new Inspection(snapshot, details);
            findings.stream().filter(row::takes).map(Remark::failing).forEach(inspection::add);
            try {
                row.rule().accept(inspection);
            } catch (RuntimeException e) {
                Finding failure = Findings.failure(row.name(), e);
                inspection.unknown(failure.object(), failure.evidence(), failure.remedy());
            }
            items.add(new Item(row.name(), row.requirement(), inspection.remarks()));
        }
        return items;
    }

    /// An expected loss of data does not fail the item, but is never left out.
    private static Item health(List<Finding> findings) {
        var remarks = new ArrayList<Remark>();
        for (Finding finding : findings) {
            if (finding.check() == Check.CONFIGURATION_UNKNOWN) {
                remarks.add(
                        new Remark(
                                Remark.NOT_CHECKED,
                                Severity.WARN,
                                finding.object(),
                                finding.evidence(),
                                finding.remedy()));
            } else if ((finding.severity() != Severity.INFO || finding.check() == Check.DATA_LOST)
                    && ROWS.stream().noneMatch(row -> row.takes(finding))) {
                remarks.add(Remark.of(finding));
            }
        }
        return new Item(
                "health",
                commandName("check") + " has no error, and no warning besides those below",
                remarks);
    }
}
