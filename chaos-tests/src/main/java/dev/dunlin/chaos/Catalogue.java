// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.nemesis.FaultType;
import dev.dunlin.chaos.nemesis.FaultTypes;
import dev.dunlin.chaos.run.AllTargets;
import dev.dunlin.chaos.scenario.Scenarios;
import dev.dunlin.chaos.workload.Workloads;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// What `--list` prints.
final class Catalogue {
    private Catalogue() {}

    static void print(PrintWriter out) {
        Map<String, Set<Capability>> available = new LinkedHashMap<>();
        out.println("Targets (--target)");
        for (String target : AllTargets.NAMES) {
            Optional<String> obstacle = AllTargets.obstacle(target);
            out.printf(
                    "  %-12s %s%n",
                    target, obstacle.map(reason -> "not available: " + reason).orElse("available"));
            available.put(target, AllTargets.capabilities(target));
        }
        out.printf("%nWorkloads (--workload); bank stands for both of its kinds%n");
        Workloads.ALL.forEach(type -> out.printf("  %-15s %s%n", type.name(), type.description()));
        out.printf(
                "%nFaults (--nemesis), with their group and the targets that support them here%n");
        for (FaultType type : FaultTypes.ALL) {
            String targets =
                    available.keySet().stream()
                            .map(name ->
                                    available.getOrDefault(name, Set.of()).containsAll(type.needs())
                                            ? name.substring(0, 1)
                                            : "-")
                            .collect(Collectors.joining());
            out.printf(
                    "  %-24s %-11s %s  %s%n",
                    type.name(), type.group(), targets, type.description());
        }
        out.printf("%nScenarios (--scenario), with their --nemesis%n");
        Scenarios.ALL.forEach(
                scenario -> out.printf("  %-30s %s%n", scenario.name, scenario.nemesis));
        out.flush();
    }
}
