// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

/// Which server runs, and how.
///
/// @param program the launcher of a node
/// @param clusterctl the launcher of `clusterctl`, which manages Redis too
public record Deployment(
        boolean dunlin,
        boolean lossless,
        String program,
        String clusterctl,
        PodSettings settings) {}
