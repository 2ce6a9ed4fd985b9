// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.StringJoiner;

/// One setting, ACL user or function library.
public record ConfigItem(Kind kind, String name) implements Comparable<ConfigItem> {
    private static final Comparator<ConfigItem> ORDER =
            Comparator.comparing(ConfigItem::kind).thenComparing(ConfigItem::name);

    /// The parts of a node's configuration.
    public enum Kind {
        SETTING("setting", "settings"),
        USER("user", "users"),
        LIBRARY("function library", "function libraries");

        private final String singular;
        private final String plural;

        Kind(String singular, String plural) {
            this.singular = singular;
            this.plural = plural;
        }

        public String plural() {
            return plural;
        }
    }

    /// {@return the items in words, such as `setting save; users app, reports`}
    public static String text(Collection<ConfigItem> items) {
        var names = new EnumMap<Kind, List<String>>(Kind.class);
        items.stream()
                .sorted()
                .forEach(item ->
                        names.computeIfAbsent(item.kind, _ -> new ArrayList<>()).add(item.name));
        var text = new StringJoiner("; ");
        names.forEach((kind, ofKind) ->
                text.add(
                        (ofKind.size() == 1 ? kind.singular : kind.plural)
                                + " "
                                + String.join(", ", ofKind)));
        return text.toString();
    }

    @Override
    public int compareTo(ConfigItem other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return kind.singular + " " + name;
    }
}
