// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A finding that no waiting ends although all processes run, so that `clusterctl up` passes its advice on.
record StartObstacle(Finding finding) {
    private static final Set<String> OUTAGES =
            Set.of("SHARD_LOST", "MAJORITY_LOST", "SHARD_STOPPED", "KEEPERS_LOST");

    /// Nodes that have just started may not know each other yet.
    private static final Duration DELAY = Duration.ofSeconds(15);

    /// A node of the shard that had its files would answer with its id.
    private static final Duration LOST_SHARD_DELAY = Duration.ofSeconds(1);

    /// {@return the worst one}
    static Optional<StartObstacle> of(ClusterStatus status) {
        return status.getFindingsList().stream()
                .filter(StartObstacle::needsOperator)
                .findFirst()
                .map(StartObstacle::new);
    }

    private static boolean needsOperator(Finding finding) {
        List<String> remedy = finding.getRemedyArgumentsList();
        return OUTAGES.contains(finding.getId())
                ? remedy.contains("recover")
                : finding.getId().equals("NODE_UNREACHABLE") && remedy.contains("replace-node");
    }

    /// {@return for how long it must last to be believed}
    Duration delay() {
        return finding.getId().equals("SHARD_LOST") ? LOST_SHARD_DELAY : DELAY;
    }

    CliException failure() {
        String cause =
                finding.getId().equals("SHARD_STOPPED")
                        ? "a lossless shard does not start, because its nodes may have lost acknowledged writes in a crash"
                        : finding.getObject() + ": " + finding.getEvidence();
        return new CliException(
                ExitCode.FAILED,
                cause,
                "all processes run" + (finding.getNote().isEmpty() ? "" : "; " + finding.getNote()),
                finding.getRemedy());
    }
}
