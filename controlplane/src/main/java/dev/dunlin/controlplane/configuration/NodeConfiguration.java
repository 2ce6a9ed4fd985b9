// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import dev.dunlin.base.config.ConfigItem;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The settings, ACL users and function libraries that one node has now.
///
/// The values of users contain password hashes, so they must not be shown or stored.
///
/// @param values a setting's value, a user's rules, or a library's code. Each has one character for each byte
/// @param unreadable the kinds that the node does not show, because it lacks the command or denies it
public record NodeConfiguration(Map<ConfigItem, String> values, Set<ConfigItem.Kind> unreadable) {
    /// Copies the collections.
    public NodeConfiguration {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
        unreadable = Set.copyOf(unreadable);
    }

    public boolean shows(ConfigItem.Kind kind) {
        return !unreadable.contains(kind);
    }

    /// {@return a number that is equal for nodes that know the same directives} Other programs and releases have other defaults, and print
    /// the rules of users differently.
    int program() {
        return values.keySet().stream()
                .filter(item -> item.kind() == ConfigItem.Kind.SETTING)
                .map(ConfigItem::name)
                .toList()
                .hashCode();
    }

    /// {@return the users and libraries of `other` that this node lacks}
    public List<ConfigItem> lacks(NodeConfiguration other) {
        return other.values.keySet().stream()
                .filter(item ->
                        item.kind() != ConfigItem.Kind.SETTING
                                && shows(item.kind())
                                && !values.containsKey(item))
                .toList();
    }

    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
