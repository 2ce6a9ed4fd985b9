// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static dev.dunlin.chaos.traffic.Request.command;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// A queue. A step replaces one element, pops the first and pushes a new one.
record LargeList(Elements elements) implements Shape {
    @Override
    public List<List<String>> load(Page page) {
        return List.of(page.words(index -> List.of(elements.text(index)), "RPUSH", elements.key()));
    }

    @Override
    public List<List<String>> write(int step) {
        String key = elements.key();
        return List.of(
                command("LSET", key, elements.indexOf(step), "step" + step),
                command("LPOP", key),
                command("RPUSH", key, elements.text(elements.count() + step - 1)));
    }

    @Override
    public Stream<Check> checks(int steps) {
        String key = elements.key();
        Map<Integer, String> replaced = new HashMap<>();
        for (int step = 1; step <= steps; step++) {
            // The pops of this step and the later ones have moved the element forward.
            replaced.put(elements.indexOf(step) - (steps - step + 1), "step" + step);
        }
        IntFunction<List<String>> value =
                index -> List.of(replaced.getOrDefault(index, elements.text(index + steps)));
        return Stream.concat(
                Stream.of(new Check(command("LLEN", key), command(elements.count()))),
                Page.upTo(elements.count())
                        .map(page ->
                                new Check(
                                        command("LRANGE", key, page.first(), page.end() - 1),
                                        page.words(value))));
    }
}
