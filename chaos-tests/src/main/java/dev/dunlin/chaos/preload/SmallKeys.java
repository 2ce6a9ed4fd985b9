// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static dev.dunlin.chaos.traffic.Request.command;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// One string for each element. A step appends to a key, or deletes it.
record SmallKeys(Elements elements) implements Shape {
    @Override
    public List<List<String>> load(Page page) {
        return List.of(page.words(index -> List.of(key(index), elements.text(index)), "MSET"));
    }

    @Override
    public List<List<String>> write(int step) {
        String key = key(elements.indexOf(step));
        return List.of(
                Elements.removes(step) ? command("DEL", key) : command("APPEND", key, "+" + step));
    }

    @Override
    public Stream<Check> checks(int steps) {
        IntFunction<List<Integer>> changes = elements.changes(steps);
        return Page.upTo(elements.count())
                .map(page ->
                        new Check(
                                page.words(index -> List.of(key(index)), "MGET"),
                                page.words(index -> List.of(value(index, changes.apply(index))))));
    }

    private String value(int index, List<Integer> steps) {
        var value = new StringBuilder(elements.text(index));
        for (int step : steps) {
            if (Elements.removes(step)) {
                value.setLength(0);
            } else {
                value.append('+').append(step);
            }
        }
        return value.isEmpty() ? Check.NIL : value.toString();
    }

    private String key(int index) {
        return elements.key() + ":" + index;
    }
}
