// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import java.nio.file.Path;

/// One run to carry out.
///
/// @param target name of the target
/// @param seed seed of everything random in the harness
/// @param dir directory for the history and the nodes' logs
/// @param replay the command that repeats the run
public record RunPlan(
        Experiment experiment,
        ServerUnderTest server,
        String target,
        ClusterSettings settings,
        long seed,
        Path dir,
        String replay) {}
