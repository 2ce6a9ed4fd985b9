// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.DataSetText.Detail;
import dev.dunlin.node.type.TypeSample;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Keys that no generated command names. They are created all through a series, so their blocks lie between others.
final class Bystanders {
    static final String PREFIX = Keys.TAG + "bystander:";

    private final Map<String, String> expected = new TreeMap<>();
    private final Set<String> mayBeGone = new HashSet<>();
    private int created;

    void add(Server primary, TypeSample sample) {
        String key = PREFIX + created++;
        primary.admin.require("SELECT 0");
        // While the slot migrates key by key, the node redirects this, and there is no new
        // bystander.
        primary.admin.callAll(sample.build(key, TypeSample.FEW, 5));
        expected.putAll(read(primary, key));
    }

    /// Call this before a flush, or the eviction of any key. Those that remain must still be unchanged.
    void allowRemoval() {
        mayBeGone.addAll(expected.keySet());
    }

    void check(Server primary) {
        Map<String, String> actual = read(primary, PREFIX + "*");
        mayBeGone.removeAll(actual.keySet());
        expected.keySet().removeAll(mayBeGone);
        mayBeGone.clear();
        Violation.Kind.BYSTANDER.unlessEqual(actual, expected);
    }

    /// Leaves out the database, which SWAPDB changes.
    private static Map<String, String> read(Server primary, String pattern) {
        Map<String, String> lines = new TreeMap<>();
        Contents.of(primary, Detail.OF_LOG, pattern)
                .forEach((name, line) -> lines.put(name.substring(name.indexOf(' ') + 1), line));
        return lines;
    }
}
