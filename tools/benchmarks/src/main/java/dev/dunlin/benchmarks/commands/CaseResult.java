// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.dunlin.benchmarks.run.Median;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The CPU times of one case.
///
/// @param bytes of the judged server's requests and replies in one operation
/// @param peers those that have the command
record CaseResult(String family, String name, double bytes, Times judged, List<Times> peers) {
    /// @param micros CPU time for one operation, in each round
    record Times(String server, List<Double> micros) {
        @JsonProperty
        double median() {
            return Median.of(micros, Double::doubleValue);
        }
    }

    Optional<Times> betterPeer() {
        return peers.stream().min(Comparator.comparingDouble(Times::median));
    }

    /// {@return the better peer's time over that of the judged server; NaN without a peer}
    @JsonProperty
    double ratio() {
        return betterPeer().map(peer -> peer.median() / judged.median()).orElse(Double.NaN);
    }

    /// {@return the geometric mean of the ratios of those that have a peer}
    static double meanRatio(List<CaseResult> results) {
        return Math.exp(
                results.stream()
                        .filter(result -> !result.peers().isEmpty())
                        .mapToDouble(result -> Math.log(result.ratio()))
                        .average()
                        .orElse(Double.NaN));
    }
}
