// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.util.List;

/// Chooses keys by name. An exclusion wins over a match.
///
/// @param included a key must match one of these; none for all keys
/// @param excluded a key must match none of these
public record KeyFilter(List<KeyPattern> included, List<KeyPattern> excluded) {
    public static final KeyFilter ALL = new KeyFilter(List.of(), List.of());

    public static KeyFilter of(KeyPattern only) {
        return new KeyFilter(List.of(only), List.of());
    }

    public boolean takes(byte[] key) {
        return includes(key) && !anyMatches(excluded, key);
    }

    /// {@return whether it would take the key without its exclusions}
    public boolean includes(byte[] key) {
        return included.isEmpty() || anyMatches(included, key);
    }

    /// {@return whether it takes all data but the excluded keys, and so also the functions}
    public boolean onlyExcludes() {
        return included.isEmpty();
    }

    /// {@return a filter that takes the same keys, and no functions}
    public KeyFilter withoutFunctions() {
        return onlyExcludes() ? new KeyFilter(List.of(new KeyPattern("*")), excluded) : this;
    }

    private static boolean anyMatches(List<KeyPattern> patterns, byte[] key) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(key));
    }
}
