// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.checker.Model.Step;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The model of requests with ids. Each attempt is an operation, whose first argument is the id.
///
/// The replies are a part of the state. So an attempt that asynchronous replication has lost takes both its write and its receipt along.
final class OnceModel {
    static final Model<State> MODEL =
            new Model<>(
                    "a request with an id runs once, and each repeat gets its reply",
                    new State(new Data(0, List.of(), null), Map.of()),
                    OnceModel::apply);

    /// @param total only grows, so 0 stands for a missing key
    /// @param holder the value of SET NX
    record Data(long total, List<String> jobs, @Nullable String holder) {}

    /// @param replies by id; empty for nil
    record State(Data data, Map<String, Optional<String>> replies) {}

    private OnceModel() {}

    private static Step<State> apply(State state, Operation operation) {
        Data data = state.data;
        if (operation.function().equals(Event.READ)) {
            String holder = Objects.requireNonNullElse(data.holder, "");
            String total = data.total == 0 ? "" : Long.toString(data.total);
            return new Step<>(state, total + "|" + Lists.join(data.jobs) + "|" + holder);
        }
        String[] words = Model.arguments(operation);
        Optional<String> stored = state.replies.get(words[0]);
        if (stored != null) {
            return new Step<>(state, stored.orElse(null));
        }
        Step<Data> step = run(data, operation.function(), words[1]);
        var replies = new HashMap<>(state.replies);
        replies.put(words[0], Optional.ofNullable(step.result()));
        return new Step<>(new State(step.state(), replies), step.result());
    }

    private static Step<Data> run(Data data, String function, String value) {
        return switch (function) {
            case "add" -> add(data, value);
            case "push" -> push(data, value);
            case "pop", "blocking-pop" -> pop(data);
            case "claim" ->
                    data.holder == null
                            ? new Step<>(new Data(data.total, data.jobs, value), "OK")
                            : new Step<>(data, null);
            case "release" -> new Step<>(new Data(data.total, data.jobs, null), data.holder);
            case "txn" -> {
                Step<Data> added = add(data, value);
                Step<Data> pushed = push(added.state(), value);
                yield new Step<>(pushed.state(), added.result() + "|" + pushed.result());
            }
            case "script" -> {
                Step<Data> popped = pop(data);
                String job = popped.result();
                yield job == null ? popped : add(popped.state(), job);
            }
            case Resends.FETCH -> new Step<>(data, "NOTRUN");
            default -> throw new IllegalArgumentException("unknown function " + function);
        };
    }

    private static Step<Data> add(Data data, String amount) {
        long total = data.total + Long.parseLong(amount);
        return new Step<>(new Data(total, data.jobs, data.holder), total);
    }

    private static Step<Data> push(Data data, String job) {
        return new Step<>(
                new Data(data.total, Lists.plus(data.jobs, job), data.holder),
                data.jobs.size() + 1L);
    }

    private static Step<Data> pop(Data data) {
        if (data.jobs.isEmpty()) {
            return new Step<>(data, null);
        }
        String job = data.jobs.getFirst();
        return new Step<>(new Data(data.total, Lists.minus(data.jobs, job), data.holder), job);
    }
}
