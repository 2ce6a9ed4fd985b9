// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.SharedSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An item that is not the same on all nodes.
///
/// @param variants the nodes that have each value, the largest group first
public record Drift(ConfigItem item, List<Variant> variants) {
    /// Copies the list.
    public Drift {
        variants = List.copyOf(variants);
    }

    /// Nodes that have the same value.
    ///
    /// @param value null if they lack the item. For a user it is secret
    public record Variant(@Nullable String value, List<HostPort> nodes) {}

    /// {@return every item that differs between the nodes, in order}
    ///
    /// Settings and the rules of users are compared only between nodes that run the same program. Libraries are compared only between
    /// primaries, because replicas get them with the data.
    public static List<Drift> find(
            Map<HostPort, NodeConfiguration> nodes, Set<HostPort> primaries) {
        var items = new TreeSet<ConfigItem>();
        var programs = new HashMap<HostPort, Integer>();
        nodes.forEach((address, node) -> {
            items.addAll(node.values().keySet());
            programs.put(address, node.program());
        });
        var drifts = new ArrayList<Drift>();
        for (ConfigItem item : items) {
            if (item.kind() != ConfigItem.Kind.SETTING || SharedSettings.isShared(item.name())) {
                List<Variant> variants = variants(item, nodes, primaries);
                if (variants.size() > 1 && matters(item, variants, programs)) {
                    drifts.add(new Drift(item, variants));
                }
            }
        }
        return drifts;
    }

    private static List<Variant> variants(
            ConfigItem item, Map<HostPort, NodeConfiguration> nodes, Set<HostPort> primaries) {
        return variants(
                item,
                nodes,
                primaries,
                text ->
                        item.kind() == ConfigItem.Kind.SETTING
                                ? SharedSettings.comparable(item.name(), text)
                                : text);
    }

    /// {@return the nodes that have each value of an item, the largest group first}
    ///
    /// @param compared turns a value into the text that is compared
    public static List<Variant> variants(
            ConfigItem item,
            Map<HostPort, NodeConfiguration> nodes,
            Set<HostPort> primaries,
            UnaryOperator<String> compared) {
        var byValue = new LinkedHashMap<Optional<String>, List<HostPort>>();
        nodes.forEach((address, node) -> {
            var value = Optional.ofNullable(node.values().get(item));
            boolean counts =
                    switch (item.kind()) {
                        case SETTING -> value.isPresent();
                        case USER -> true;
                        case LIBRARY -> primaries.contains(address);
                    };
            if (counts && node.shows(item.kind())) {
                byValue.computeIfAbsent(value.map(compared), _ -> new ArrayList<>()).add(address);
            }
        });
        return byValue.entrySet().stream()
                .map(entry -> new Variant(entry.getKey().orElse(null), entry.getValue()))
                .sorted(Comparator.comparingInt(variant -> -variant.nodes().size()))
                .toList();
    }

    private static boolean matters(
            ConfigItem item, List<Variant> variants, Map<HostPort, Integer> programs) {
        if (item.kind() == ConfigItem.Kind.LIBRARY
                || variants.stream().anyMatch(variant -> variant.value() == null)) {
            return true;
        }
        // It matters if one program appears in two variants.
        List<Integer> found =
                variants.stream()
                        .flatMap(variant -> variant.nodes().stream().map(programs::get).distinct())
                        .toList();
        return new HashSet<>(found).size() < found.size();
    }
}
