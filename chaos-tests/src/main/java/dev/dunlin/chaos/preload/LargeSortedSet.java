// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static dev.dunlin.chaos.traffic.Request.command;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A member's score is its index. A step removes a member, or moves it to the end by an increment.
record LargeSortedSet(Elements elements) implements Shape {
    @Override
    public List<List<String>> load(Page page) {
        return List.of(
                page.words(index -> command(index, elements.text(index)), "ZADD", elements.key()));
    }

    @Override
    public List<List<String>> write(int step) {
        String key = elements.key();
        String member = elements.text(elements.indexOf(step));
        return List.of(
                Elements.removes(step)
                        ? command("ZREM", key, member)
                        : command("ZINCRBY", key, scoreAfter(step) - scoreBefore(step), member));
    }

    /// A missing member counts as 0.
    private int scoreAfter(int step) {
        return Elements.removes(step) ? 0 : elements.count() + step - 1;
    }

    /// The steps return to a member after they have visited all others.
    private int scoreBefore(int step) {
        return step > elements.count()
                ? scoreAfter(step - elements.count())
                : elements.indexOf(step);
    }

    @Override
    public Stream<Check> checks(int steps) {
        String key = elements.key();
        IntFunction<List<Integer>> changes = elements.changes(steps);
        long left =
                IntStream.range(0, elements.count())
                        .filter(index -> !Elements.isRemovedBy(changes.apply(index)))
                        .count();
        return Stream.concat(
                Stream.of(new Check(command("ZCARD", key), command(left))),
                Page.upTo(elements.count() + steps)
                        .map(page ->
                                new Check(
                                        command(
                                                "ZRANGEBYSCORE",
                                                key,
                                                page.first(),
                                                page.end() - 1,
                                                "WITHSCORES"),
                                        page.words(score -> withScore(score, changes)))));
    }

    /// {@return the member with this score and the score, or nothing}
    private List<String> withScore(int score, IntFunction<List<Integer>> changes) {
        if (score < elements.count()) {
            return changes.apply(score).isEmpty()
                    ? command(elements.text(score), score)
                    : List.of();
        }
        int step = score - elements.count() + 1;
        int index = elements.indexOf(step);
        return changes.apply(index).getLast() == step && !Elements.removes(step)
                ? command(elements.text(index), score)
                : List.of();
    }
}
