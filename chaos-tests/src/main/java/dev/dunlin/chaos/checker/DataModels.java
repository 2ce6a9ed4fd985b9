// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.checker.Model.Step;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/// The models of the workloads that use one data type each.
final class DataModels {
    static final Model<Optional<String>> REGISTER =
            new Model<>("registers are linearizable", Optional.empty(), DataModels::register);
    static final Model<Long> COUNTER =
            new Model<>("every increment counts exactly once", 0L, DataModels::counter);
    static final Model<List<String>> SET =
            new Model<>("a set has what was added and not removed", List.of(), DataModels::set);
    static final Model<List<String>> LIST =
            new Model<>("a list has every append once, in order", List.of(), DataModels::list);
    static final Model<List<List<String>>> LIST_APPEND =
            new Model<>(
                    "transactions are strictly serializable",
                    List.of(List.of(), List.of(), List.of()),
                    DataModels::transaction);
    static final Model<Jobs> QUEUE =
            new Model<>(
                    "a job is taken once, in order, and stays until it is done",
                    new Jobs(List.of(), List.of()),
                    DataModels::queue);
    static final Model<Group> STREAM =
            new Model<>(
                    "an entry is delivered once and stays pending until XACK",
                    new Group(List.of(), 0, List.of()),
                    DataModels::stream);
    static final Model<Life> EXPIRY =
            new Model<>("a key that has expired never returns", Life.ABSENT, DataModels::expiry);

    record Jobs(List<String> waiting, List<String> processing) {}

    /// @param entries `id=value` each
    record Group(List<String> entries, int delivered, List<String> pending) {}

    enum Life {
        ABSENT,
        PRESENT,
        EXPIRED
    }

    private DataModels() {}

    private static Step<Optional<String>> register(Optional<String> value, Operation operation) {
        String[] words = Model.arguments(operation);
        return switch (operation.function()) {
            case Event.WRITE -> new Step<>(Optional.of(operation.argument()), "OK");
            case "cas" ->
                    Step.when(
                            value.equals(Optional.of(words[0])),
                            value,
                            () -> Optional.of(words[1]));
            default -> new Step<>(value, value.orElse(null));
        };
    }

    private static Step<Long> counter(Long total, Operation operation) {
        long next = total + (operation.write() ? Long.parseLong(operation.argument()) : 0);
        return new Step<>(next, next);
    }

    private static Step<List<String>> set(List<String> members, Operation operation) {
        String member = operation.argument();
        return switch (operation.function()) {
            case "add" ->
                    Step.when(
                            !members.contains(member),
                            members,
                            () -> Lists.plus(members, member).stream().sorted().toList());
            case "remove" ->
                    Step.when(
                            members.contains(member), members, () -> Lists.minus(members, member));
            default -> new Step<>(members, Lists.join(members));
        };
    }

    private static Step<List<String>> list(List<String> list, Operation operation) {
        return operation.write()
                ? new Step<>(Lists.plus(list, operation.argument()), list.size() + 1L)
                : new Step<>(list, Lists.join(list));
    }

    /// Steps are `a0:5`, which appends 5 to list 0, and `r1`, which reads list 1.
    private static Step<List<List<String>>> transaction(
            List<List<String>> before, Operation operation) {
        List<List<String>> lists = new ArrayList<>(before);
        var results = new StringJoiner("|");
        for (String step : Model.arguments(operation)) {
            int number = step.charAt(1) - '0';
            if (step.charAt(0) == 'a') {
                lists.set(number, Lists.plus(lists.get(number), step.substring(3)));
                results.add(Integer.toString(lists.get(number).size()));
            } else {
                results.add(Lists.join(lists.get(number)));
            }
        }
        return new Step<>(lists, results.toString());
    }

    private static Step<Jobs> queue(Jobs jobs, Operation operation) {
        String job = operation.argument();
        String head = jobs.waiting.isEmpty() ? null : jobs.waiting.getFirst();
        return switch (operation.function()) {
            case "push" ->
                    new Step<>(
                            new Jobs(Lists.plus(jobs.waiting, job), jobs.processing),
                            jobs.waiting.size() + 1L);
            case "take" ->
                    new Step<>(
                            head == null
                                    ? jobs
                                    : new Jobs(
                                            Lists.minus(jobs.waiting, head),
                                            Lists.plus(jobs.processing, head)),
                            head);
            case "done" ->
                    Step.when(
                            jobs.processing.contains(job),
                            jobs,
                            () -> new Jobs(jobs.waiting, Lists.minus(jobs.processing, job)));
            default ->
                    new Step<>(jobs, Lists.join(jobs.waiting) + "|" + Lists.join(jobs.processing));
        };
    }

    private static Step<Group> stream(Group group, Operation operation) {
        String argument = operation.argument();
        String newId = "1-" + group.entries.size();
        return switch (operation.function()) {
            case "add" ->
                    new Step<>(
                            new Group(
                                    Lists.plus(group.entries, newId + "=" + argument),
                                    group.delivered,
                                    group.pending),
                            newId);
            case "take" ->
                    group.delivered == group.entries.size()
                            ? new Step<>(group, null)
                            : new Step<>(
                                    new Group(
                                            group.entries,
                                            group.delivered + 1,
                                            Lists.plus(group.pending, "1-" + group.delivered)),
                                    group.entries.get(group.delivered));
            case "ack" ->
                    Step.when(
                            group.pending.contains(argument),
                            group,
                            () ->
                                    new Group(
                                            group.entries,
                                            group.delivered,
                                            Lists.minus(group.pending, argument)));
            case "claim" -> new Step<>(group, Lists.join(group.pending));
            default ->
                    new Step<>(group, Lists.join(group.entries) + "|" + Lists.join(group.pending));
        };
    }

    /// A key may expire at any read; [ExpiryTimes] checks when it does.
    private static Step<Life> expiry(Life life, Operation operation) {
        if (operation.write()) {
            return new Step<>(Life.PRESENT, "OK");
        }
        Life next = life == Life.PRESENT && operation.result() == null ? Life.EXPIRED : life;
        return new Step<>(next, next == Life.PRESENT ? "x" : null);
    }
}
