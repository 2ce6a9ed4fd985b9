// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.RetryRules;
import java.io.IOException;
import java.util.Optional;

/// Retries a workflow for a user, unless it is stale by the [RetryRules].
///
/// Thread: any; calls ask the nodes and block.
public record Retries(Changes changes) {
    public Workflow retry(String id) throws Refused, IOException {
        Plan plan = changes.runner().requireRetryable(id).status().plan();
        Optional<ClusterNode> resharded =
                plan.moves().isEmpty()
                        ? Optional.empty()
                        : RetryRules.reshardedPrimary(plan, changes.snapshot().topology());
        if (resharded.isPresent()) {
            throw RetryRules.stale(
                    id, "other slots have moved to or from " + resharded.get().name() + " since");
        }
        return changes.runner().retry(id);
    }
}
