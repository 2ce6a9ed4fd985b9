// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Everything that happened in one run.
///
/// @param operations the clients' operations in order of invocation
/// @param observations roles and other events that were seen from outside, in order
/// @param problems what would make a checker's answer meaningless; the harness is to blame for these, never the server
/// @param endNs the time of the last event
public record History(
        HistoryHeader header,
        List<Operation> operations,
        List<FaultSpan> faults,
        List<Event> observations,
        List<String> problems,
        long endNs) {
    /// {@return the observations of one function, in order}
    public List<Event> observed(String function) {
        return observations.stream().filter(event -> event.function().equals(function)).toList();
    }

    /// {@return when the final reads began}
    public long trafficEndNs() {
        return observed(Event.FINAL_READS).stream()
                .mapToLong(Event::timeNs)
                .findFirst()
                .orElse(endNs);
    }

    /// {@return the operations in groups, in order of first use}
    public static Map<String, List<Operation>> group(
            List<Operation> operations, Function<Operation, String> by) {
        return operations.stream()
                .collect(Collectors.groupingBy(by, LinkedHashMap::new, Collectors.toList()));
    }
}
