// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Adapts a switch of the durability, so that the stored configuration says what somebody has chosen (ADR 129).
///
/// Thread: the caller's; it asks the nodes and blocks.
public record DurabilityDeclaration(ConfigurationChanges configuration, ClusterSnapshot snapshot) {
    /// {@return the declarations that must be made (true) or withdrawn (false) once somebody has chosen this durability}
    public static Map<Declaration, Boolean> due(Durability chosen, Set<Declaration> declared) {
        var due = new EnumMap<Declaration, Boolean>(Declaration.class);
        due.put(Declaration.ASYNC_CHOSEN, !chosen.lossless());
        if (!chosen.equals(Durability.LOSSLESS)) {
            due.put(Declaration.DEFAULT_COPIES, false);
        }
        due.entrySet().removeIf(each -> each.getValue() == declared.contains(each.getKey()));
        return due;
    }

    /// The switch does not depend on the declarations, so it gets a warning if they cannot be stored.
    Plan after(Plan plan, Durability chosen) {
        Map<Declaration, Boolean> due = due(chosen, snapshot.declarations());
        if (due.isEmpty()) {
            return plan;
        }
        try {
            return plan.followedBy(configuration.setAsPart(Map.of(), due));
        } catch (Refused e) {
            return plan.withWarnings(List.of("this choice cannot be stored: " + e.text()));
        }
    }
}
