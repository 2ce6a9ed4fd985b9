// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DirectiveSource;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Adapts a switch to lossless mode, so that `appendonly` and `appendfsync` survive restarts and reach new nodes.
///
/// Thread: the caller's; it asks the nodes and blocks.
record LosslessDirectives(ConfigurationChanges configuration, ClusterSnapshot snapshot) {
    /// {@return the plan, which stores both directives before it switches a shard}
    ///
    /// If they cannot be stored, the plan gets a warning. It is refused only if other values are stored, because these would win.
    Plan stored(Plan plan) throws Refused {
        List<Step.EnableAof> enabling = plan.stepsOf(Step.EnableAof.class);
        Map<ConfigItem, String> stored = Map.of();
        var wanted = new TreeMap<>(Map.of(DirectiveSource.APPEND_ONLY, "yes"));
        try {
            stored = configuration.newest(snapshot).values();
            if (!enabling.isEmpty()) {
                wanted.put(DirectiveSource.APPEND_FSYNC, enabling.getFirst().appendfsync());
            } else if (!stored.containsKey(setting(DirectiveSource.APPEND_FSYNC))) {
                commonAppendfsync().ifPresent(now -> wanted.put(DirectiveSource.APPEND_FSYNC, now));
            }
            if (enabling.isEmpty() && agrees(stored, wanted, false)) {
                return plan;
            }
            Plan storing = configuration.setSettingsAsPart(wanted);
            var steps = new ArrayList<>(plan.steps());
            // The steps before it write the append-only files one node at a time.
            steps.addAll(enabling.size(), storing.steps());
            return plan.withSteps(steps).withWarnings(storing.typedWarnings());
        } catch (Refused e) {
            if (!agrees(stored, wanted, true)) {
                throw e;
            }
            return agrees(stored, wanted, false)
                    ? plan
                    : plan.withWarnings(
                            List.of(
                                    "appendonly and appendfsync must be in each node's redis.conf, because they cannot be stored: "
                                            + e.text()));
        }
    }

    /// @param ifAbsent what counts for a directive that is not stored
    private static boolean agrees(
            Map<ConfigItem, String> stored, Map<String, String> wanted, boolean ifAbsent) {
        return wanted.entrySet().stream()
                .allMatch(directive ->
                        Optional.ofNullable(stored.get(setting(directive.getKey())))
                                .map(directive.getValue()::equalsIgnoreCase)
                                .orElse(ifAbsent));
    }

    private static ConfigItem setting(String name) {
        return new ConfigItem(ConfigItem.Kind.SETTING, name);
    }

    /// {@return the value that every node has now; empty if they differ, or if a node does not show it}
    private Optional<String> commonAppendfsync() {
        List<Optional<String>> values =
                snapshot.topology().nodes().stream()
                        .map(snapshot::infoOf)
                        .map(info ->
                                DurabilityStatus.of(info).syncsToDisk()
                                        ? Optional.of("always")
                                        : DirectiveSource.of(info, DirectiveSource.APPEND_FSYNC)
                                                .map(DirectiveSource::now))
                        .distinct()
                        .toList();
        return values.size() == 1 ? values.getFirst() : Optional.empty();
    }
}
