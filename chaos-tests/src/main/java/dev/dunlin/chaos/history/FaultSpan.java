// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// One fault of a history, from the request to inject it until it was healed.
///
/// @param nodes the nodes that it hit
/// @param injectedNs when it was in place
/// @param endNs [Operation#OPEN] if it was never healed
/// @param effective whether it was injected and was seen to have an effect
public record FaultSpan(
        String name,
        List<String> nodes,
        String detail,
        long startNs,
        long injectedNs,
        long endNs,
        boolean effective) {
    private static final String HEAL = "heal-";

    /// Pairs the events of the nemesis, whose value is the number of their fault.
    static List<FaultSpan> of(List<Event> events) {
        Map<String, List<Event>> byFault = new LinkedHashMap<>();
        events.forEach(event ->
                byFault.computeIfAbsent(String.valueOf(event.value()), _ -> new ArrayList<>())
                        .add(event));
        return byFault.values().stream().map(FaultSpan::ofOne).toList();
    }

    private static FaultSpan ofOne(List<Event> events) {
        Event first = events.getFirst();
        Event injected = events.get(Math.min(1, events.size() - 1));
        Event last = events.getLast();
        boolean healed = last.function().startsWith(HEAL) && last.kind() != Event.Kind.INVOKE;
        return new FaultSpan(
                first.function(),
                List.of(injected.key().split(",", -1)),
                Objects.requireNonNullElse(
                        injected.detail(), Objects.requireNonNullElse(first.detail(), "")),
                first.timeNs(),
                injected.timeNs(),
                healed || last.kind() == Event.Kind.FAIL ? last.timeNs() : Operation.OPEN,
                injected.kind() == Event.Kind.OK && last.kind() != Event.Kind.FAIL);
    }

    /// {@return whether it lasts into the closed range of time}
    public boolean overlaps(long fromNs, long toNs) {
        return startNs <= toNs && endNs >= fromNs;
    }
}
