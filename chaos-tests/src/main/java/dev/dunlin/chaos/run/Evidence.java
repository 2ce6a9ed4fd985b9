// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a run has recorded.
///
/// @param lost the acknowledged writes that are gone, in order of invocation
/// @param measures the figures of the run; workloads and schedules add theirs while they judge
/// @param unsettled why the healed cluster did not settle; empty if it did
public record Evidence(
        RunPlan plan,
        History history,
        List<Operation> lost,
        Map<Measure, Double> measures,
        Optional<String> unsettled) {
    /// {@return whose promises are judged}
    public ServerKind kind() {
        return plan.server().kind();
    }

    public ClusterSettings settings() {
        return plan.settings();
    }

    /// {@return a figure, 0 when it was not taken}
    public double measure(Measure measure) {
        return measures.getOrDefault(measure, 0.0);
    }
}
