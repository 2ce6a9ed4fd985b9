// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Where the result of a load may differ from its source, although no option asks for that. Each name is listed once, so the check, the
/// writing and later copies of a key can all add to the same list.
///
/// Thread: any.
public final class LoadLosses {
    /// Of each kind.
    private static final int NAMES_MAX = 100;

    /// The text is followed by the names of keys, files, libraries or servers.
    public enum Kind {
        UNSCANNED_KEYS("keys that SCAN does not return"),
        HIDDEN_FUNCTIONS("functions that FUNCTION DUMP does not return"),
        LIBRARY_VERSIONS("all but one version of function libraries"),
        PENDING_ENTRIES("any pending entries of deleted or trimmed messages in these streams"),
        REPAIRS("the inconsistent parts of values that were repaired"),
        LATE_FIELD_TTLS("the part of field TTLs that lies after the year 4199"),
        LAST_COMMAND("an incomplete last command or transaction"),
        JSON_RESULTS("the results of JSON writes that Redis 8.8 would compute differently, if any"),
        EVICTED_KEYS("keys that the target has evicted to make room");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private final Map<Kind, Set<String>> names = new LinkedHashMap<>();

    public synchronized void add(Kind kind, String name) {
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

    public synchronized boolean has(Kind kind) {
        return names.containsKey(kind);
    }

    /// {@return a line for each kind}
    public synchronized List<String> all() {
        return names.entrySet().stream()
                .map(kind -> kind.getKey().text + ": " + String.join(", ", kind.getValue()))
                .toList();
    }
}
