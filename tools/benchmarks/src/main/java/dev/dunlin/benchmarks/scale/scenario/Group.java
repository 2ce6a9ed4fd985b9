// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.pod.Sandbox;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scenarios that share one filled cluster. Any of them may be left out, but their order is fixed.
///
/// @param memory null for the pod of the command line, with the chart's `maxmemory`
/// @param lossless whether Dunlin runs it only in lossless mode, unless the command line names a mode
public record Group(
        String name,
        String description,
        @Nullable Memory memory,
        boolean lossless,
        SetUp setUp,
        List<Scenario> scenarios) {
    /// Nodes with this limit, and the largest `maxmemory` that fits into it.
    public record Memory(long limitBytes, String maxmemoryPolicy) {}

    public Group(String name, String description, SetUp setUp, List<Scenario> scenarios) {
        this(name, description, null, false, setUp, scenarios);
    }

    /// Starts and fills the cluster.
    public interface SetUp {
        /// @param size the share of the full size, at most 1
        Testbed create(Sandbox sandbox, double size) throws IOException, InterruptedException;
    }

    /// {@return the name by which users choose a scenario, such as `keys.save`}
    public String nameOf(Scenario scenario) {
        return name + "." + scenario.name();
    }
}
