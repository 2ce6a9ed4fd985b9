// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

/// What a scenario does to its clients on purpose. Anything beyond it counts as an error.
enum Disruption {
    NONE,
    /// Slots migrate.
    REDIRECTS,
    /// A node stops: connections break, and the cluster may be down or loading.
    OUTAGE;

    /// {@return whether an error reply with this code is expected}
    boolean explains(String code) {
        return switch (code) {
            case "MOVED", "ASK" -> this != NONE;
            case "CLUSTERDOWN", "LOADING" -> this == OUTAGE;
            default -> false;
        };
    }
}
