// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import java.util.List;

/// Which server runs, and how.
///
/// @param program the launcher of a node
/// @param clusterctl the launcher of `clusterctl`, which manages Redis too
public record Deployment(
        boolean dunlin, boolean lossless, String program, String clusterctl, PodSettings settings) {
    /// {@return the same with these lines of redis.conf in place of the chart's}
    public Deployment with(String... overrides) {
        return new Deployment(
                dunlin, lossless, program, clusterctl, settings.with(List.of(overrides)));
    }
}
