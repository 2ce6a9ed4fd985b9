// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// What a load leaves out because the target cannot store it, by kind. All other differences are [LoadLosses].
///
/// Thread: any.
public final class Omissions {
    /// The data chooses the names of kinds.
    private static final int KINDS_MAX = 100;

    /// @param what a plural, such as "search indexes"
    /// @param example a key or a command; empty if the count means nothing
    public record Omission(String what, long count, String example) {
        public String text() {
            return example.isEmpty() ? what : what + " (" + count + ", such as " + example + ")";
        }
    }

    private final Map<String, Omission> byKind = new LinkedHashMap<>();
    private final Consumer<String> onNewKind;

    Omissions(Consumer<String> onNewKind) {
        this.onNewKind = onNewKind;
    }

    public synchronized void add(String what, String example) {
        String kind = byKind.size() < KINDS_MAX || byKind.containsKey(what) ? what : "other data";
        Omission before = byKind.get(kind);
        byKind.put(
                kind,
                before == null
                        ? new Omission(kind, 1, example)
                        : new Omission(kind, before.count + 1, before.example));
        if (before == null) {
            onNewKind.accept(kind);
        }
    }

    public synchronized boolean has(String what) {
        return byKind.containsKey(what);
    }

    public synchronized List<Omission> all() {
        return List.copyOf(byKind.values());
    }
}
