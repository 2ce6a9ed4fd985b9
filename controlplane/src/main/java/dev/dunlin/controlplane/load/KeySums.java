// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Sums keys and their memory by prefix and by database, in at most about 7 MB.
///
/// Thread: one.
public final class KeySums {
    static final int PREFIXES_COUNTED_MAX = 4096;
    private static final int OUTERMOST_LISTED_MAX = 20;

    /// A prefix within another is listed if it has a twentieth of all memory.
    private static final int INNER_SHARE_DIVISOR = 20;

    /// @param name one character for each byte
    /// @param depth how many of the listed prefixes contain it
    public record Prefix(String name, int depth, KeySum sum) {
        /// {@return whether it counts only the keys in which a digit follows}
        public boolean precedesDigit() {
            return KeyPrefixes.precedesDigit(name);
        }
    }

    public record Database(int number, KeySum sum) {}

    /// Each depth has its own table, so that the many ids in `user:ID:` leave the sum of `user:` exact.
    private final List<BiggestSums> levels =
            Stream.generate(() -> new BiggestSums(PREFIXES_COUNTED_MAX))
                    .limit(KeyPrefixes.DEPTH_MAX)
                    .toList();

    private final Map<Integer, KeySum> databases = new TreeMap<>();

    void add(int database, String name, long bytes) {
        databases.merge(database, KeySum.ofKey(bytes), KeySum::plus);
        List<String> prefixes = KeyPrefixes.of(name);
        for (int level = 0; level < prefixes.size(); level++) {
            levels.get(level).add(prefixes.get(level), bytes);
        }
    }

    /// {@return the biggest first}
    public List<Database> databases() {
        return databases.entrySet().stream()
                .map(entry -> new Database(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparingLong(database -> -database.sum().bytes()))
                .toList();
    }

    /// {@return the biggest first, each followed by those within it}
    public List<Prefix> prefixes() {
        List<Prefix> listed = new ArrayList<>();
        shared(0, "").limit(OUTERMOST_LISTED_MAX).forEach(prefix -> list(prefix, 0, 0, listed));
        return listed;
    }

    /// {@return the keys that have none of the [#prefixes]}
    public KeySum others() {
        return prefixes().stream()
                .filter(prefix -> prefix.depth() == 0)
                .map(Prefix::sum)
                .reduce(total(), KeySum::minus);
    }

    private KeySum total() {
        return databases.values().stream().reduce(KeySum.NONE, KeySum::plus);
    }

    private void list(BiggestSums.Named prefix, int level, int depth, List<Prefix> listed) {
        List<BiggestSums.Named> inner = shared(level + 1, prefix.name()).toList();
        // If a longer prefix has the same keys, it says more.
        if (!inner.isEmpty() && inner.getFirst().sum().equals(prefix.sum())) {
            list(inner.getFirst(), level + 1, depth, listed);
            return;
        }
        listed.add(new Prefix(prefix.name(), depth, prefix.sum()));
        long bytesMin = Math.ceilDiv(total().bytes(), INNER_SHARE_DIVISOR);
        inner.stream()
                .filter(each -> each.sum().bytes() >= bytesMin)
                .forEach(each -> list(each, level + 1, depth + 1, listed));
    }

    /// {@return the prefixes of a level that several keys have}
    private Stream<BiggestSums.Named> shared(int level, String outer) {
        return level == levels.size()
                ? Stream.empty()
                : levels.get(level).within(outer).stream()
                        .filter(each -> each.sum().keys() > 1)
                        // `apple:` begins with the `app` of `app1`, but is not within it.
                        .filter(each -> level == 0 || KeyPrefixes.of(each.name()).contains(outer));
    }
}
