// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Pairs events into operations, and checks that they form a sound history. Clients' events are not kept.
///
/// Thread: one owner.
public final class HistoryBuilder {
    private static final int PROBLEMS_MAX = 20;

    private final HistoryHeader header;
    private final List<Operation> operations = new ArrayList<>();
    private final List<Event> faults = new ArrayList<>();
    private final List<Event> observations = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final Map<Integer, Open> open = new HashMap<>();
    private final BitSet retired = new BitSet();
    private long nextIndex;
    private long lastNs;

    /// An invocation, and the place of its operation in the list.
    private record Open(Event invoke, int place) {}

    public HistoryBuilder(HistoryHeader header) {
        this.header = header;
    }

    /// Adds the next event.
    public void add(Event event) {
        require(event.index() == nextIndex, "an index is missing before", event);
        require(event.timeNs() >= lastNs, "time goes back at", event);
        nextIndex = event.index() + 1;
        lastNs = event.timeNs();
        if (event.process() < 0) {
            (event.process() == Event.NEMESIS ? faults : observations).add(event);
        } else if (event.kind() == Event.Kind.INVOKE) {
            require(
                    open.put(event.process(), new Open(event, operations.size())) == null,
                    "a process has two open operations at",
                    event);
            require(
                    !retired.get(event.process()),
                    "a process continues after an unknown outcome at",
                    event);
            operations.add(operation(event, event));
        } else {
            complete(event);
        }
    }

    /// {@return the history so far; an operation that is still open has an unknown outcome}
    public History build() {
        return new History(
                header,
                List.copyOf(operations),
                FaultSpan.of(faults),
                List.copyOf(observations),
                List.copyOf(problems),
                lastNs);
    }

    private void complete(Event event) {
        Open started = open.remove(event.process());
        require(
                started != null && started.invoke.key().equals(event.key()),
                "a completion has no invocation at",
                event);
        if (started != null) {
            operations.set(started.place, operation(started.invoke, event));
        }
        retired.set(event.process(), event.kind() == Event.Kind.INFO);
    }

    private static Operation operation(Event invoke, Event last) {
        Event.Kind kind = last.kind() == Event.Kind.INVOKE ? Event.Kind.INFO : last.kind();
        return new Operation(
                invoke.index(),
                invoke.process(),
                invoke.workload(),
                invoke.function(),
                invoke.key(),
                Objects.requireNonNullElse(invoke.value(), ""),
                kind == Event.Kind.OK ? last.value() : null,
                invoke.node(),
                invoke.timeNs(),
                kind == Event.Kind.INFO ? Operation.OPEN : last.timeNs(),
                kind,
                last.kind() == Event.Kind.INVOKE ? Event.ENTRY_UNKNOWN : last.position());
    }

    private void require(boolean holds, String otherwise, Event event) {
        if (!holds && problems.size() < PROBLEMS_MAX) {
            problems.add(otherwise + " index " + event.index());
        }
    }
}
