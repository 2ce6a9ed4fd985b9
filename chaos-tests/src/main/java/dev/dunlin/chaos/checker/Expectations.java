// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The values that items must have on every node, as follows from what an operator was told. Pure. Thread: any.
public final class Expectations {
    /// The values that each item may have. An empty set allows any.
    private final Map<Item, Set<String>> allowed = new ConcurrentHashMap<>();

    /// Notes a change that has succeeded.
    public void set(Item item, String value) {
        allowed.put(item, Set.of(value));
    }

    /// Notes a change with an unknown outcome. Each node may have this value, or what it had before.
    public void maybe(Item item, String value) {
        allowed.compute(
                item,
                (_, before) ->
                        before == null || before.isEmpty()
                                ? Set.of()
                                : Stream.concat(before.stream(), Stream.of(value))
                                        .collect(Collectors.toUnmodifiableSet()));
    }

    /// {@return the items that were changed, or may have been}
    public Set<Item> items() {
        return Set.copyOf(allowed.keySet());
    }

    /// {@return the values that an item may have; empty if it may have any}
    Set<String> allowed(Item item) {
        return allowed.getOrDefault(item, Set.of());
    }

    /// {@return whether the item's last change has an unknown outcome} Such a change may still take effect at a restart.
    boolean isUndecided(Item item) {
        Item changed =
                item.kind() == Item.Kind.USER ? new Item(Item.Kind.LOGIN, item.name()) : item;
        return allowed.containsKey(changed) && allowed(changed).size() != 1;
    }
}
