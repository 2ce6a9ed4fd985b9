// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import java.io.IOException;

/// One piece of work on a filled cluster.
public record Scenario(String name, Rule rule, boolean dunlinOnly, Work work, String description) {
    /// What is judged beyond errors, kills, failovers and data.
    public enum Rule {
        NONE,
        /// The duration grows with the size, and not much faster.
        DURATION,
        /// A save, a sync or a migration: the longest wait is judged too.
        DURATION_AND_WAIT,
        /// A seeded crowd: no job is lost, and each node stays within its limit with its socket buffers.
        PRESSURE
    }

    /// Measures the work, and compares the data. Any exception fails the scenario.
    public interface Work {
        void run(Testbed bed, Measurement measurement) throws IOException, InterruptedException;
    }

    Scenario(String name, Rule rule, Work work, String description) {
        this(name, rule, false, work, description);
    }
}
