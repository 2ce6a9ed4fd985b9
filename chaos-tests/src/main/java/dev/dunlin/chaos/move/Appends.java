// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Unique elements that clients have appended to lists, and the rules for what the lists hold in the end.
///
/// None may be there twice, and none that was refused. One that was acknowledged must be there, with the exception that every
/// failover has: the node that acknowledged it was replaced before its replica had confirmed it. With `appendfsync everysec`, the same goes for a node that
/// was killed: what it acknowledges while it syncs is not in its file yet (ADR 12).
///
/// Thread: any.
final class Appends {
    /// What the client knows.
    enum Fate {
        REFUSED,
        UNKNOWN,
        ACKNOWLEDGED,
        REPLICATED
    }

    private record Append(String element, String node, Fate fate) {}

    /// @param excused acknowledged writes that were lost under the exception
    record Judgement(int acknowledged, int excused, List<String> violations) {}

    private final Queue<Append> appends = new ConcurrentLinkedQueue<>();

    private final Set<Append> unsynced = ConcurrentHashMap.newKeySet();

    void add(String element, String node, Fate fate) {
        appends.add(new Append(element, node, fate));
    }

    /// Notes that a node may not have in its file what it has acknowledged so far.
    void killedUnsynced(String node) {
        appends.stream().filter(append -> append.node.equals(node)).forEach(unsynced::add);
    }

    long replicated() {
        return appends.stream().filter(append -> append.fate == Fate.REPLICATED).count();
    }

    /// @param found the elements of all lists
    /// @param replaced the nodes that have lost their place as a primary
    Judgement judge(List<String> found, Set<String> replaced) {
        Map<String, Integer> counts = new HashMap<>();
        found.forEach(element -> counts.merge(element, 1, Integer::sum));
        List<String> violations = new ArrayList<>();
        int acknowledged = 0;
        int excused = 0;
        for (Append append : appends) {
            int count = counts.getOrDefault(append.element, 0);
            boolean promised = append.fate == Fate.ACKNOWLEDGED || append.fate == Fate.REPLICATED;
            acknowledged += promised ? 1 : 0;
            if (count == 0
                    && append.fate == Fate.ACKNOWLEDGED
                    && (replaced.contains(append.node) || unsynced.contains(append))) {
                excused++;
            } else if (count > (append.fate == Fate.REFUSED ? 0 : 1) || (promised && count == 0)) {
                violations.add(append + " is there " + count + " times");
            }
        }
        return new Judgement(acknowledged, excused, violations);
    }
}
