// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import dev.dunlin.clusterbus.model.ConfigItem;
import dev.dunlin.clusterbus.model.StoredConfiguration;
import dev.dunlin.controlplane.topology.HostPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// What is stored, beside what the nodes have now.
///
/// @param stored the newest version on any node
/// @param nodes those that have answered
public record ClusterConfiguration(
        StoredConfiguration stored,
        Map<HostPort, NodeConfiguration> nodes,
        Set<HostPort> primaries) {
    /// {@return the items whose names match one of the patterns, in which `*` stands for any text}
    ///
    /// Without patterns these are all users and libraries, and the settings that are stored or differ between nodes.
    public List<ConfigItem> items(Set<ConfigItem.Kind> kinds, List<String> patterns) {
        var items = new TreeSet<>(stored.entries().keySet());
        Drift.find(nodes, primaries).forEach(drift -> items.add(drift.item()));
        nodes.values()
                .forEach(node ->
                        node.values().keySet().stream()
                                .filter(item ->
                                        item.kind() != ConfigItem.Kind.SETTING
                                                || (!patterns.isEmpty()
                                                        && SharedSettings.isStorable(item.name())))
                                .forEach(items::add));
        return items.stream()
                .filter(item ->
                        kinds.contains(item.kind())
                                && (patterns.isEmpty()
                                        || patterns.stream()
                                                .anyMatch(
                                                        pattern -> matches(pattern, item.name()))))
                .toList();
    }

    private static boolean matches(String pattern, String name) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1 || !name.startsWith(parts[0])) {
            return pattern.equals(name);
        }
        int at = parts[0].length();
        for (int i = 1; i < parts.length - 1 && at >= 0; i++) {
            int found = name.indexOf(parts[i], at);
            at = found < 0 ? -1 : found + parts[i].length();
        }
        return at >= 0 && name.substring(at).endsWith(parts[parts.length - 1]);
    }

    /// {@return the nodes that have each value of an item, the largest group first}
    public List<Drift.Variant> variants(ConfigItem item) {
        return Drift.variants(item, nodes, primaries, text -> text);
    }

    /// {@return the stored value, or else the value of the nodes that have the item; empty if none has it}
    ///
    /// Throws `IllegalArgumentException` if these nodes differ.
    public Optional<String> value(ConfigItem item) {
        if (stored.value(item).isPresent()) {
            return stored.value(item);
        }
        List<String> values =
                variants(item).stream()
                        .flatMap(variant -> Stream.ofNullable(variant.value()))
                        .toList();
        if (values.size() > 1) {
            throw new IllegalArgumentException(
                    "the "
                            + ItemText.text(item.toString())
                            + " is not stored, and the nodes have "
                            + values.size()
                            + " variants of it");
        }
        return values.stream().findFirst();
    }
}
