// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import java.util.List;

/// What happens in one run. Workloads and schedules may keep state, so each run gets new ones.
///
/// @param name for reports; runs with the same name are compared
/// @param description what happens, in a sentence
public record Experiment(
        String name, String description, List<Workload> workloads, Schedule schedule) {}
