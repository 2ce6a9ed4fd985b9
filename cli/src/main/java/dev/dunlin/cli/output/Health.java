// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.Finding;
import dev.dunlin.controlplane.v1.Severity;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// How a cluster is, in one word.
public enum Health {
    HEALTHY,
    /// It serves everything, but a node or a replica is missing, or slots wait to be settled: the
    /// next failure would hurt. Or a check has failed, so that this is unknown. Or data was lost.
    DEGRADED,
    UNHEALTHY;

    private static final Set<String> DEGRADING =
            Set.of(
                    "NODE_UNREACHABLE",
                    "NODE_LOADING",
                    "NODE_FAILED",
                    "REPLICA_LINK_DOWN",
                    "SHARD_WITHOUT_REPLICA",
                    "OPEN_SLOT",
                    "KEEPERS_LOST",
                    "IN_SYNC_SET_INCOMPLETE",
                    "MIXED_DURABILITY",
                    "RELEASE_TOO_OLD",
                    "CHECK_FAILED");

    /// How each finding of lost writes ends. The console's cluster.js has the same ids.
    private static final Map<String, String> LOSSES =
            Map.of(
                    "DATA_LOST", "until you restore the keys or accept the loss",
                    "LOGGED_WRITES_FAILED", "until you run BGREWRITEAOF");

    public static Health of(ClusterStatus status) {
        return status.getHealthy() ? of(status.getFindingsList()) : UNHEALTHY;
    }

    public static Health of(List<Finding> findings) {
        var health = HEALTHY;
        for (Finding finding : findings) {
            if (finding.getSeverity() == Severity.SEVERITY_ERROR) {
                return UNHEALTHY;
            }
            if (LOSSES.containsKey(finding.getId())
                    || (finding.getSeverity() == Severity.SEVERITY_WARN
                            && DEGRADING.contains(finding.getId()))) {
                health = DEGRADED;
            }
        }
        return health;
    }

    /// {@return which finding reports lost data, and how it ends; empty if none does} Even the expected loss of a cache counts.
    public static Optional<String> loss(List<Finding> findings) {
        return findings.stream()
                .map(Finding::getId)
                .filter(LOSSES::containsKey)
                .findFirst()
                .map(id -> id + " is reported " + LOSSES.get(id));
    }

    /// {@return the word for programs}
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
