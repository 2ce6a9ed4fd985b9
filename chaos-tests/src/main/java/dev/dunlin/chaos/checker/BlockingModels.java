// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.checker.Model.Step;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import java.util.List;

/// The models of the workloads whose workers wait. They know which worker holds an element, so a reply to the wrong worker does not fit.
final class BlockingModels {
    static final Model<Jobs> QUEUE =
            new Model<>(
                    "a waiting worker is woken, and holds the job that it was told",
                    new Jobs(List.of(), List.of(List.of(), List.of())),
                    BlockingModels::queue);
    static final Model<Group> STREAM =
            new Model<>(
                    "a waiting consumer is woken, and owns the entry that it was told",
                    new Group(List.of(), 0, List.of()),
                    BlockingModels::stream);

    /// @param held the processing list of each worker
    record Jobs(List<String> waiting, List<List<String>> held) {}

    /// @param entries `id=value` each
    /// @param pending `id:consumer` each
    record Group(List<String> entries, int delivered, List<String> pending) {}

    private BlockingModels() {}

    private static Step<Jobs> queue(Jobs jobs, Operation operation) {
        String[] words = Model.arguments(operation);
        return switch (operation.function()) {
            case "push" ->
                    new Step<>(
                            new Jobs(Lists.plus(jobs.waiting, words[0]), jobs.held),
                            jobs.waiting.size() + 1L);
            case Event.BLOCKING_TAKE -> take(jobs, Integer.parseInt(words[0]));
            case "done" -> finish(jobs, Integer.parseInt(words[0]), words[1]);
            default ->
                    new Step<>(
                            jobs,
                            String.join(
                                    "|",
                                    Lists.join(jobs.waiting),
                                    Lists.join(jobs.held.get(0)),
                                    Lists.join(jobs.held.get(1))));
        };
    }

    private static Step<Jobs> take(Jobs jobs, int worker) {
        if (jobs.waiting.isEmpty()) {
            return new Step<>(jobs, null);
        }
        String job = jobs.waiting.getFirst();
        List<String> own = Lists.plus(jobs.held.get(worker), job);
        return new Step<>(
                new Jobs(Lists.minus(jobs.waiting, job), Lists.with(jobs.held, worker, own)), job);
    }

    private static Step<Jobs> finish(Jobs jobs, int worker, String job) {
        List<String> own = jobs.held.get(worker);
        return Step.when(
                own.contains(job),
                jobs,
                () -> new Jobs(jobs.waiting, Lists.with(jobs.held, worker, Lists.minus(own, job))));
    }

    private static Step<Group> stream(Group group, Operation operation) {
        String first = Model.arguments(operation)[0];
        return switch (operation.function()) {
            case "add" -> {
                String id = "1-" + group.entries.size();
                List<String> entries = Lists.plus(group.entries, id + "=" + first);
                yield new Step<>(new Group(entries, group.delivered, group.pending), id);
            }
            case Event.BLOCKING_TAKE -> deliver(group, first);
            case "ack" -> {
                List<String> left =
                        group.pending.stream()
                                .filter(each -> !each.startsWith(first + ":"))
                                .toList();
                yield Step.when(
                        left.size() < group.pending.size(),
                        group,
                        () -> new Group(group.entries, group.delivered, left));
            }
            default ->
                    new Step<>(group, Lists.join(group.entries) + "|" + Lists.join(group.pending));
        };
    }

    private static Step<Group> deliver(Group group, String consumer) {
        if (group.delivered == group.entries.size()) {
            return new Step<>(group, null);
        }
        List<String> pending = Lists.plus(group.pending, "1-" + group.delivered + ":" + consumer);
        return new Step<>(
                new Group(group.entries, group.delivered + 1, pending),
                group.entries.get(group.delivered));
    }
}
