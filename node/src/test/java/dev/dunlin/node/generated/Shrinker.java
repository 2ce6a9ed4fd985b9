// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.generated.Runner.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// Makes a failed series shorter, as long as it fails the same check: first by steps, then within each step.
final class Shrinker {
    private final Function<Series, Optional<Failure>> run;
    private final java.util.function.BooleanSupplier mayContinue;
    private Failure smallest;

    private Shrinker(
            Failure failure,
            Function<Series, Optional<Failure>> run,
            java.util.function.BooleanSupplier mayContinue) {
        this.smallest = failure;
        this.run = run;
        this.mayContinue = mayContinue;
    }

    static Failure shrink(
            Failure failure,
            Function<Series, Optional<Failure>> run,
            java.util.function.BooleanSupplier mayContinue) {
        var shrinker = new Shrinker(failure, run, mayContinue);
        if (failure.series().clustered()) {
            shrinker.fails(new Series(false, failure.series().steps()));
        }
        // Most failures need few kinds of steps, and no reads.
        for (Class<?> kind : Step.class.getPermittedSubclasses()) {
            shrinker.failsWithout(kind::isInstance);
        }
        shrinker.failsWithout(step ->
                step instanceof Step.Send send
                        && send.commands().stream()
                                .noneMatch(words ->
                                        DataCommand.of(words)
                                                .filter(DataCommand::writes)
                                                .isPresent()));
        Series before;
        do {
            before = shrinker.smallest.series();
            shrinker.reduce(shrinker.steps(), 0, shrinker::failsWith);
            for (int i = 0; i < shrinker.steps().size(); i++) {
                if (shrinker.steps().get(i) instanceof Step.Send) {
                    shrinker.simplify(i);
                }
            }
        } while (!before.equals(shrinker.smallest.series()));
        return shrinker.smallest;
    }

    private void simplify(int at) {
        failsWith(at, new Step.Send(Step.Via.PLAIN, send(at).commands(), send(at).times()));
        for (int fewer = send(at).times() - 1; fewer > 0; fewer /= 2) {
            if (fewer < send(at).times()) {
                failsWith(
                        at,
                        new Step.Send(
                                send(at).via(), send(at).commands(), send(at).times() - fewer));
            }
        }
        Step.Send send = send(at);
        reduce(
                send.commands(),
                0,
                commands -> failsWith(at, new Step.Send(send.via(), commands, send.times())));
        List<List<String>> left = send(at).commands();
        if (left.size() == 1 && !Placeholders.fixesOrder(left.getFirst())) {
            reduce(
                    left.getFirst(),
                    2,
                    words ->
                            failsWith(at, new Step.Send(send.via(), List.of(words), send.times())));
        }
    }

    /// Removes ever shorter runs of items, but none of the first `kept`.
    private <T> void reduce(List<T> all, int kept, Predicate<List<T>> stillFails) {
        List<T> items = all;
        for (int length = Integer.highestOneBit(items.size() / 2); length > 0; length /= 2) {
            for (int end = items.size(); end > kept && mayContinue.getAsBoolean(); end -= length) {
                List<T> fewer = new ArrayList<>(items);
                fewer.subList(Math.max(kept, end - length), end).clear();
                items = stillFails.test(fewer) ? fewer : items;
            }
        }
    }

    private List<Step> steps() {
        return smallest.series().steps();
    }

    private Step.Send send(int at) {
        return (Step.Send) steps().get(at);
    }

    private boolean failsWithout(Predicate<Step> removed) {
        return failsWith(steps().stream().filter(removed.negate()).toList());
    }

    private boolean failsWith(int at, Step replacement) {
        List<Step> steps = new ArrayList<>(steps());
        steps.set(at, replacement);
        return failsWith(steps);
    }

    private boolean failsWith(List<Step> steps) {
        return fails(smallest.series().with(steps));
    }

    private boolean fails(Series candidate) {
        if (candidate.equals(smallest.series()) || !mayContinue.getAsBoolean()) {
            return false;
        }
        Optional<Violation> same =
                run.apply(candidate)
                        .map(Failure::violation)
                        .filter(violation -> violation.kind() == smallest.violation().kind());
        same.ifPresent(violation -> smallest = new Failure(candidate, violation));
        return same.isPresent();
    }
}
