// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static dev.dunlin.chaos.traffic.Request.command;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A step replaces or deletes one field, adds a counter, and increments an older counter.
record LargeHash(Elements elements) implements Shape {
    @Override
    public List<List<String>> load(Page page) {
        return List.of(
                page.words(
                        index -> List.of("f" + index, elements.text(index)),
                        "HSET",
                        elements.key()));
    }

    @Override
    public List<List<String>> write(int step) {
        String key = elements.key();
        String field = "f" + elements.indexOf(step);
        return List.of(
                Elements.removes(step)
                        ? command("HDEL", key, field)
                        : command("HSET", key, field, "step" + step),
                command("HINCRBY", key, "f" + (elements.count() + step - 1), 1),
                command("HINCRBY", key, "f" + (elements.count() + (step - 1) / 2), 1));
    }

    @Override
    public Stream<Check> checks(int steps) {
        String key = elements.key();
        IntFunction<List<Integer>> changes = elements.changes(steps);
        int fields = elements.count() + steps;
        long left =
                IntStream.range(0, fields)
                        .filter(index -> !Elements.isRemovedBy(changes.apply(index)))
                        .count();
        IntFunction<List<String>> value =
                index ->
                        List.of(
                                index < elements.count()
                                        ? value(index, changes.apply(index))
                                        : counter(index - elements.count(), steps));
        return Stream.concat(
                Stream.of(new Check(command("HLEN", key), command(left))),
                Page.upTo(fields)
                        .map(page ->
                                new Check(
                                        page.words(index -> List.of("f" + index), "HMGET", key),
                                        page.words(value))));
    }

    /// Counter n begins at 1. The steps 2n + 1 and 2n + 2 increment it.
    private static String counter(int number, int steps) {
        return Integer.toString(1 + Math.clamp(steps - 2L * number, 0, 2));
    }

    private String value(int index, List<Integer> steps) {
        if (steps.isEmpty()) {
            return elements.text(index);
        }
        return Elements.isRemovedBy(steps) ? Check.NIL : "step" + steps.getLast();
    }
}
