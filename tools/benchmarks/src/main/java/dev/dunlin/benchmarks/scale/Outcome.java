// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.dunlin.benchmarks.scale.scenario.Figures;
import dev.dunlin.benchmarks.scale.scenario.Scenario;

/// The result of one scenario in one variant.
///
/// @param items the keys or elements of the group's data set that have fitted; 0 without a data set
/// @param usedBytes `used_memory` with that data set
/// @param peakResidentBytes of the largest node, set-up and comparison included
/// @param limitBytes the memory limit of each node
/// @param failure why it did not finish with equal data; empty if it did
record Outcome(
        String scenario,
        Scenario.Rule rule,
        Variant variant,
        int items,
        long usedBytes,
        long peakResidentBytes,
        long limitBytes,
        Figures figures,
        String failure) {
    boolean finished() {
        return failure.isEmpty();
    }

    /// {@return the duration for each GiB of `used_memory`; 0 if it is unknown}
    @JsonProperty
    double secondsPerGb() {
        return finished() && usedBytes > 0 ? figures.seconds() * (1 << 30) / usedBytes : 0;
    }
}
