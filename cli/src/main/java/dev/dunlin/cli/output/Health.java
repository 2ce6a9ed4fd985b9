// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.Finding;
import dev.dunlin.controlplane.v1.Severity;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// How a cluster is, in one word.
public enum Health {
    HEALTHY,
    /// It serves everything, but a node or a replica is missing, or slots wait to be settled: the
    /// next failure would hurt. Or a check has failed, so that this is unknown. Or a node has lost keys in a restart.
    DEGRADED,
    UNHEALTHY;

    private static final Set<String> DEGRADING =
            Set.of(
                    "NODE_UNREACHABLE",
                    "NODE_FAILED",
                    "REPLICA_LINK_DOWN",
                    "SHARD_WITHOUT_REPLICA",
                    "OPEN_SLOT",
                    "KEEPERS_LOST",
                    "IN_SYNC_SET_INCOMPLETE",
                    "MIXED_DURABILITY",
                    "DATA_LOST",
                    "LOGGED_WRITES_FAILED",
                    "CHECK_FAILED");

    public static Health of(ClusterStatus status) {
        return status.getHealthy() ? of(status.getFindingsList()) : UNHEALTHY;
    }

    public static Health of(List<Finding> findings) {
        var health = HEALTHY;
        for (Finding finding : findings) {
            if (finding.getSeverity() == Severity.SEVERITY_ERROR) {
                return UNHEALTHY;
            }
            if (finding.getSeverity() == Severity.SEVERITY_WARN
                    && DEGRADING.contains(finding.getId())) {
                health = DEGRADED;
            }
        }
        return health;
    }

    /// {@return the word for programs}
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
