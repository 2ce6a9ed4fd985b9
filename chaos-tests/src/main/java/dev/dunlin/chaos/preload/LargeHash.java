// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static dev.dunlin.chaos.traffic.Request.command;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A step replaces or deletes one field, and adds another by HINCRBY, which shows a write that is applied twice.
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
                command("HINCRBY", key, "f" + (elements.count() + step - 1), 1));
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
        IntFunction<List<String>> value = index -> List.of(value(index, changes.apply(index)));
        return Stream.concat(
                Stream.of(new Check(command("HLEN", key), command(left))),
                Page.upTo(fields)
                        .map(page ->
                                new Check(
                                        page.words(index -> List.of("f" + index), "HMGET", key),
                                        page.words(value))));
    }

    private String value(int index, List<Integer> steps) {
        if (steps.isEmpty()) {
            return index < elements.count() ? elements.text(index) : "1";
        }
        return Elements.isRemovedBy(steps) ? Check.NIL : "step" + steps.getLast();
    }
}
