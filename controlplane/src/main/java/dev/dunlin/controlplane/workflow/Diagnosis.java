// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.controlplane.health.DefaultChecks;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Findings;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.health.LoginChecks;
import dev.dunlin.controlplane.health.PlaceChecks;
import dev.dunlin.controlplane.health.ProtectionChecks;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.util.List;
import java.util.Optional;

/// What `check`, the checklist and a support bundle find. Unlike `status`, it also asks lost nodes, and compares the configuration.
///
/// Thread: the caller's.
///
/// @param inventory empty if it could not be made, which is a finding
public record Diagnosis(
        ClusterSnapshot snapshot, Optional<Inventory> inventory, Findings findings) {
    /// Asks the nodes, and blocks.
    public static Diagnosis of(Changes changes) throws Refused {
        var observed = ClusterObservation.confirmed(changes, changes.snapshot());
        ClusterSnapshot snapshot = observed.snapshot();
        var findings = new Findings(observed.passing());
        Optional<Inventory> inventory =
                findings.attempt("copies", () -> changes.known().inventory(snapshot));
        HealthChecks.run(snapshot, inventory, observed.moving(), findings);
        findings.collect("configuration", () -> configuration(changes, snapshot));
        findings.collect("passwords", () -> LoginChecks.run(changes.logins().ofMembers(snapshot)));
        findings.collect("machines and zones", () -> PlaceChecks.notes(snapshot));
        findings.collect("backups and rehearsals", () -> ProtectionChecks.notes(snapshot));
        if (!observed.moving()) {
            findings.collect("default durability", () -> DefaultChecks.run(snapshot));
        }
        return new Diagnosis(snapshot, inventory, findings);
    }

    /// A stopped shard holds back the replies that show its configuration.
    private static List<Finding> configuration(Changes changes, ClusterSnapshot snapshot) {
        return new Survivors(snapshot).needsRecovery()
                ? List.of()
                : new ConfigurationChanges(changes).findings(snapshot);
    }
}
