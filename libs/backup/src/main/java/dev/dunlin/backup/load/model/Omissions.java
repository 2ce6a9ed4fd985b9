// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The omissions that are counted instead of named, because the target cannot take any of their sort. All others are [LoadLosses].
///
/// Thread: any.
public final class Omissions {
    /// The data chooses the names of sorts.
    private static final int SORTS_MAX = 100;

    /// @param kind null if the data ends up the same, so that a warning is enough
    /// @param what such as "keys of the module type X"
    /// @param example a key or a command
    public record Omission(@Nullable OmissionKind kind, String what, long count, String example) {
        public String text() {
            return what + " (" + count + ", such as " + example + ")";
        }
    }

    private final Map<String, Omission> bySort = new LinkedHashMap<>();
    private final Consumer<String> onNewSort;

    Omissions(Consumer<String> onNewSort) {
        this.onNewSort = onNewSort;
    }

    public synchronized void add(@Nullable OmissionKind kind, String what, String example) {
        String sort =
                kind == null || bySort.size() < SORTS_MAX || bySort.containsKey(what)
                        ? what
                        : "other data";
        Omission before = bySort.get(sort);
        bySort.put(
                sort,
                before == null
                        ? new Omission(kind, sort, 1, example)
                        : new Omission(kind, sort, before.count + 1, before.example));
        if (before == null) {
            onNewSort.accept(sort);
        }
    }

    public synchronized boolean has(String what) {
        return bySort.containsKey(what);
    }

    public synchronized List<Omission> all() {
        return List.copyOf(bySort.values());
    }
}
