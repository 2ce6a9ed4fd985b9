// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// What nodes must have before and after a restart of all of them. The arguments map the names of nodes to what was read there.
public final class RestartRules {
    private RestartRules() {}

    /// {@return the items that do not have a value that the operations left}
    public static List<String> unexpected(Map<String, NodeContent> read, Expectations expected) {
        List<String> found = new ArrayList<>();
        read.forEach((node, content) -> {
            for (Item item : expected.items()) {
                Set<String> allowed = expected.allowed(item);
                if (!allowed.isEmpty() && !allowed.contains(content.value(item))) {
                    found.add(
                            "%s: %s is %s, not %s"
                                    .formatted(
                                            node,
                                            item,
                                            content.value(item),
                                            String.join(" or ", new TreeSet<>(allowed))));
                }
            }
        });
        return found.stream().sorted().toList();
    }

    /// {@return the items that differ between two reads} Only a key whose TTL has ended may be gone.
    public static List<String> changed(
            Map<String, NodeContent> before,
            Map<String, NodeContent> after,
            Expectations expected) {
        List<String> found = new ArrayList<>();
        before.forEach((node, first) -> {
            NodeContent second = after.get(node);
            if (second == null) {
                found.add(node + " was not read again");
                return;
            }
            Set<Item> items = new HashSet<>(first.values().keySet());
            items.addAll(second.values().keySet());
            for (Item item : items) {
                String was = describe(first, item);
                String is = describe(second, item);
                if (!was.equals(is)
                        && !expected.isUndecided(item)
                        && !hasExpired(item, first, second)) {
                    found.add("%s: %s was %s, and is %s".formatted(node, item, was, is));
                }
            }
        });
        return found.stream().sorted().toList();
    }

    private static String describe(NodeContent content, Item item) {
        return content.value(item)
                + expiryUnixMs(content, item).map(ms -> " until " + ms).orElse("");
    }

    private static boolean hasExpired(Item item, NodeContent first, NodeContent second) {
        return !second.values().containsKey(item)
                && expiryUnixMs(first, item).filter(ms -> ms <= second.readUnixMs()).isPresent();
    }

    private static Optional<Long> expiryUnixMs(NodeContent content, Item item) {
        return Optional.ofNullable(
                item.kind() == Item.Kind.KEY ? content.expiryUnixMs().get(item.name()) : null);
    }
}
