// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.ServerKind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of one run.
///
/// @param plan what was carried out
/// @param claims the judged claims; empty when the run could not be carried out
/// @param measures figures
/// @param evidence what the report draws; null when the run could not be carried out
/// @param failure why it could not be carried out; null otherwise
/// @param durationMs wall time including start and stop of the cluster
public record RunResult(
        RunPlan plan,
        List<Claim> claims,
        Map<Measure, Double> measures,
        @Nullable Evidence evidence,
        @Nullable String failure,
        long durationMs) {
    /// {@return the worst of all claims}
    public Verdict verdict() {
        return claims.stream()
                .map(Claim::verdict)
                .reduce(failure == null ? Verdict.PASS : Verdict.HARNESS, Verdict::worse);
    }

    /// {@return whether its verdict counts for the exit code; that of a server beside the one under test does not}
    public boolean decides() {
        return plan.server().kind() != ServerKind.CONTROL;
    }

    /// {@return the result without its history and its workloads, which take much memory}
    public RunResult withoutEvidence() {
        var experiment =
                new Experiment(
                        plan.experiment().name(),
                        plan.experiment().description(),
                        List.of(),
                        _ -> {});
        var bare =
                new RunPlan(
                        experiment,
                        plan.server(),
                        plan.target(),
                        plan.settings(),
                        plan.seed(),
                        plan.dir(),
                        plan.replay());
        return new RunResult(bare, claims, measures, null, failure, durationMs);
    }
}
