// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.SharedSettings;
import dev.dunlin.base.config.StoredConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
    /// Sorts the nodes.
    public ClusterConfiguration {
        nodes = new TreeMap<>(nodes);
    }

    /// {@return what the nodes would have with `next`} A removed setting is left out where a node has not said what it would be.
    ///
    /// @param previews what nodes have said about `next`
    public ClusterConfiguration with(
            StoredConfiguration next, Map<HostPort, Map<ConfigItem, String>> previews) {
        var after = new TreeMap<HostPort, NodeConfiguration>();
        List<ConfigItem> changed = next.changedSince(stored);
        nodes.forEach((address, node) -> {
            var values = new TreeMap<>(node.values());
            Map<ConfigItem, String> preview = previews.getOrDefault(address, Map.of());
            for (ConfigItem item : changed) {
                values.compute(
                        item,
                        (_, _) ->
                                Optional.ofNullable(preview.get(item))
                                        .or(() -> next.value(item))
                                        .orElse(null));
            }
            after.put(address, new NodeConfiguration(values, node.unreadable()));
        });
        return new ClusterConfiguration(next, after, primaries);
    }

    /// {@return what the nodes have now of the items that `next` stores for the first time, so that a rollback can restore it}
    ///
    /// A setting that differs between nodes is left out. Of a user or a library, the most common variant counts.
    public StoredConfiguration unstored(StoredConfiguration next) {
        var values = new TreeMap<ConfigItem, String>();
        for (ConfigItem item : next.entries().keySet()) {
            List<Drift.Variant> variants =
                    stored.entries().containsKey(item) ? List.of() : variants(item);
            if (item.kind() != ConfigItem.Kind.SETTING || variants.size() == 1) {
                variants.stream()
                        .flatMap(variant -> Stream.ofNullable(variant.value()))
                        .findFirst()
                        .ifPresent(value -> values.put(item, value));
            }
        }
        return StoredConfiguration.EMPTY.next(values, List.of());
    }

    /// {@return the value that a node has; empty if it lacks the item or does not show it}
    public Optional<String> valueOn(HostPort node, ConfigItem item) {
        return Optional.ofNullable(nodes.get(node)).map(own -> own.values().get(item));
    }

    /// {@return whether all nodes have this value, or all lack the item}
    public boolean allHave(ConfigItem item, Optional<String> value) {
        return nodes.keySet().stream()
                .filter(node -> item.kind() != ConfigItem.Kind.LIBRARY || primaries.contains(node))
                .allMatch(node -> valueOn(node, item).equals(value));
    }

    /// {@return whether any node has the item}
    public boolean exists(ConfigItem item) {
        return variants(item).stream().anyMatch(variant -> variant.value() != null);
    }

    /// {@return the nodes that have another value than the stored one, or have a deleted user}
    ///
    /// @param previews the stored values as each node would show them. Without one, only the existence of a user is compared
    public List<HostPort> differing(
            ConfigItem item, Map<HostPort, Map<ConfigItem, String>> previews) {
        var differing = new ArrayList<HostPort>();
        for (Drift.Variant variant : variants(item)) {
            for (HostPort node : variant.nodes()) {
                String wanted =
                        item.kind() == ConfigItem.Kind.LIBRARY
                                ? stored.value(item).orElse(null)
                                : previews.getOrDefault(node, Map.of()).get(item);
                if (stored.isDeleted(item) != (variant.value() == null)
                        || (wanted != null && !wanted.equals(variant.value()))) {
                    differing.add(node);
                }
            }
        }
        return differing;
    }

    /// {@return the items that differ between nodes, or from their stored value}
    ///
    /// @param previews as for [#differing]
    public Set<ConfigItem> drifting(Map<HostPort, Map<ConfigItem, String>> previews) {
        var items = new TreeSet<>(stored.entries().keySet());
        items.removeIf(item -> differing(item, previews).isEmpty());
        Drift.find(nodes, primaries).forEach(drift -> items.add(drift.item()));
        return items;
    }

    /// {@return the items whose names match one of the patterns, in which `*` stands for any text}
    ///
    /// Without patterns these are all users and libraries, and the settings that are stored or differ between nodes.
    public List<ConfigItem> items(Set<ConfigItem.Kind> kinds, List<String> patterns) {
        var items = new TreeSet<>(stored.values().keySet());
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
