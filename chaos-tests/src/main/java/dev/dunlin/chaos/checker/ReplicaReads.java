// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks reads of lists from replicas. A replica may lag, and may show appends that are lost later.
/// But it shows a prefix of the list, nothing that was refused, and never less on one connection than before.
public final class ReplicaReads {
    private ReplicaReads() {}

    /// @param operations all operations of the workload `replica-reads`, including lost ones
    public static List<Violation> check(List<Operation> operations) {
        List<Violation> violations = new ArrayList<>();
        History.group(operations, Operation::key)
                .values()
                .forEach(ofKey -> checkKey(ofKey, violations));
        return violations;
    }

    private static void checkKey(List<Operation> operations, List<Violation> violations) {
        Map<String, Operation> pushes = new HashMap<>();
        List<String> last = List.of();
        for (Operation each : operations) {
            if (each.write() && each.kind() != Event.Kind.FAIL) {
                pushes.put(each.argument(), each);
            } else if (each.ok() && each.function().equals(Event.READ)) {
                last = Lists.split(each.result());
            }
        }
        Set<String> kept = new HashSet<>(last);
        Map<Integer, Integer> seen = new HashMap<>();
        for (Operation read : operations) {
            if (!read.ok() || !read.function().equals(Event.REPLICA_READ)) {
                continue;
            }
            List<String> list = Lists.split(read.result());
            int common = 0;
            while (common < Math.min(list.size(), last.size())
                    && list.get(common).equals(last.get(common))) {
                common++;
            }
            Integer before = seen.put(read.process(), common);
            if (list.stream()
                    .map(pushes::get)
                    .anyMatch(push -> push == null || read.precedes(push))) {
                violations.add(Violation.of(read, "an element was not appended by then"));
            } else if (list.subList(common, list.size()).stream().anyMatch(kept::contains)) {
                violations.add(Violation.of(read, "not a prefix of " + Lists.join(last)));
            } else if (before != null && common < before) {
                violations.add(
                        Violation.of(
                                read, "this connection had seen " + before + " elements before"));
            }
        }
    }
}
