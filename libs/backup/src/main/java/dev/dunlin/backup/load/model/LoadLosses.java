// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Where a copy may differ from its source, with the names of the keys, files, libraries or servers. Each name is listed once, so the
/// check, the writing and later copies of a key can all add to the same list.
///
/// Thread: any.
public final class LoadLosses {
    /// Of each kind.
    private static final int NAMES_MAX = 100;

    private final Map<OmissionKind, Set<String>> names = new LinkedHashMap<>();

    public synchronized void add(OmissionKind kind, String name) {
        Set<String> known = names.computeIfAbsent(kind, _ -> new LinkedHashSet<>());
        if (!known.contains(name)) {
            known.add(known.size() < NAMES_MAX ? name : "and more");
        }
    }

    /// @param earlier of a load that has ended
    public void addAll(LoadLosses earlier) {
        synchronized (earlier) {
            earlier.names.forEach((kind, known) -> known.forEach(name -> add(kind, name)));
        }
    }

    public synchronized boolean has(OmissionKind kind) {
        return names.containsKey(kind);
    }

    /// {@return an item for each kind}
    public synchronized List<CopyVerdict.Item> all() {
        return names.entrySet().stream()
                .map(kind ->
                        new CopyVerdict.Item(
                                kind.getKey(),
                                kind.getKey().text() + ": " + String.join(", ", kind.getValue())))
                .toList();
    }
}
