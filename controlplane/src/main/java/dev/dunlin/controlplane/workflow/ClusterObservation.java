// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.controlplane.health.Disagreements;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Findings;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;

/// A snapshot for the health checks, with what explains its disagreements.
///
/// Thread: the caller's.
///
/// @param moving whether a workflow ran while the nodes were asked
/// @param passing the checks whose disagreements have not lasted
public record ClusterObservation(
        ClusterSnapshot snapshot, boolean moving, Set<Finding.Check> passing) {
    /// A request may be the only one of its process. So if the nodes disagree, this waits and asks them again, to learn whether that lasts.
    public static ClusterObservation confirmed(Changes changes, ClusterSnapshot snapshot)
            throws Refused {
        ClusterObservation first = of(changes, snapshot);
        if (first.moving || first.passing.isEmpty()) {
            return first;
        }
        try {
            changes.runner().pacer().pause(Disagreements.PATIENCE, new CountDownLatch(1));
        } catch (InterruptedException _) {
            // The control plane is stopping. In doubt, the disagreement is reported.
            Thread.currentThread().interrupt();
            return new ClusterObservation(first.snapshot, false, Set.of());
        }
        return of(changes, changes.snapshot());
    }

    private static ClusterObservation of(Changes changes, ClusterSnapshot snapshot) {
        return of(changes, snapshot, !changes.runner().running().isEmpty());
    }

    /// For a caller that polls, and so needs no second snapshot now.
    public static ClusterObservation of(Changes changes, ClusterSnapshot snapshot, boolean moving) {
        long nowNs = changes.runner().pacer().nowNs();
        // If this fails, nothing is excused, and the checks report their own failures.
        Set<Finding.Check> passing =
                new Findings()
                        .attempt(
                                "disagreements",
                                () -> changes.disagreements().passing(snapshot, moving, nowNs))
                        .orElse(Set.of());
        return new ClusterObservation(snapshot, moving, passing);
    }

    /// {@return what `status` and the console show, the worst first}
    public List<Finding> findings() {
        var findings = new Findings(passing);
        HealthChecks.run(snapshot, moving).forEach(findings::add);
        return findings.list();
    }
}
