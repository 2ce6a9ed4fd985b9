// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// What the times of blocking commands show.
public final class BlockingTakes {
    /// Nine tenths of a millisecond, because servers round their timers.
    private static final long WAITED_NS_PER_MS = 900_000;

    private BlockingTakes() {}

    /// {@return the operation; one that timed out begins at the end of its wait}
    ///
    /// A timeout says that there was no element when the wait ended. A checker that could place it at the start would miss a client that
    /// was never woken. That holds if the node has acknowledged the journal entry afterwards. Otherwise the slot may have left the
    /// node during the wait, and its new primary cannot wake the client.
    public static Operation narrowed(Operation operation) {
        if (!isAnswered(operation) || operation.result() != null || operation.position() <= 0) {
            return operation;
        }
        long dueNs =
                operation.invokeNs()
                        + Long.parseLong(Model.arguments(operation)[1]) * WAITED_NS_PER_MS;
        // The timeouts of Redis follow the wall clock, so a clock jump ends them early.
        return dueNs < operation.completeNs() ? operation.invokedAt(dueNs) : operation;
    }

    /// {@return how many takes got an element that was sent after the take}
    public static long woken(List<Operation> operations) {
        Map<List<String>, Long> sentNs = new HashMap<>();
        operations.stream()
                .filter(each -> each.function().equals("push") || each.function().equals("add"))
                .forEach(each -> sentNs.put(List.of(each.key(), each.argument()), each.invokeNs()));
        return operations.stream()
                .filter(BlockingTakes::isAnswered)
                .filter(take ->
                        take.invokeNs()
                                < sentNs.getOrDefault(List.of(take.key(), element(take)), 0L))
                .count();
    }

    /// A stream gives `id=element`.
    private static String element(Operation take) {
        String result = Objects.requireNonNullElse(take.result(), "");
        return result.substring(result.indexOf('=') + 1);
    }

    private static boolean isAnswered(Operation operation) {
        return operation.ok() && operation.function().equals(Event.BLOCKING_TAKE);
    }
}
