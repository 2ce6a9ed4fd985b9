// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import java.util.List;

/// What the nodes report after a backup.
///
/// @param incidents the losses, flushes and outages that they know of now, whether or not an earlier run has seen them
/// @param clockAheadMs how far their clocks are ahead of the one that names the backups
public record ClusterReport(List<Incident> incidents, long clockAheadMs) {
    public ClusterReport {
        incidents = List.copyOf(incidents);
    }

    /// {@return whether it has an unresolved incident of the given kind}
    boolean has(Incident.Kind kind) {
        return incidents.stream()
                .anyMatch(incident -> incident.kind() == kind && !incident.resolved());
    }
}
