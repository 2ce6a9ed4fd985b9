// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Finds the lost writes of one client, whose numbers only grow and whose keys nobody else writes.
///
/// Each operation returns the number that its key had. That must not be below the last acknowledged one. A higher number is a write whose reply was lost.
public final class GrowingNumbers {
    private GrowingNumbers() {}

    /// An acknowledged write that is gone.
    ///
    /// @param found the older number that the key had instead; 0 when it had none
    public record Lost(Operation write, long found) {}

    /// {@return each lost write once}
    public static List<Lost> check(List<Operation> operations) {
        Map<String, Deque<Operation>> written = new HashMap<>();
        List<Lost> lost = new ArrayList<>();
        for (Operation each : operations.stream().filter(Operation::ok).toList()) {
            Deque<Operation> writes = written.computeIfAbsent(each.key(), _ -> new ArrayDeque<>());
            long found = Long.parseLong(Objects.requireNonNullElse(each.result(), "0"));
            while (!writes.isEmpty() && Long.parseLong(writes.getLast().argument()) > found) {
                lost.add(new Lost(writes.removeLast(), found));
            }
            if (each.write()) {
                writes.addLast(each);
            }
        }
        return lost;
    }
}
