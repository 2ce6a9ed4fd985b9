// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.testkit.Argument;
import java.util.ArrayList;
import java.util.List;

/// Draws one request by the documented syntax of a command. A few requests then lose or repeat a word.
final class RequestGenerator {
    private final Keys keys;
    private final Draw draw;
    private final DataCommand command;
    private final ArgumentValues values;
    private final List<String> words = new ArrayList<>();

    /// All lists of a request have this length, so that it has as many weights or ids as keys.
    private final int repetitions;

    private final int optionPercent;

    /// Whether it has the options that are usual in this series. Some must equal those that created the value.
    private final boolean usualOptions;

    private RequestGenerator(Keys keys, DataCommand command) {
        this.keys = keys;
        this.draw = keys.draw();
        this.command = command;
        repetitions =
                draw.percent(4)
                        ? draw.threshold(command.writes() ? 9 : 5)
                        : draw.of(List.of(1, 1, 1, 2, 2, 3, 5));
        usualOptions = draw.percent(50);
        optionPercent = usualOptions ? 30 : draw.of(List.of(10, 35, 70));
        values = new ArgumentValues(keys, command, repetitions);
    }

    static List<String> next(Keys keys, DataCommand command) {
        return new RequestGenerator(keys, command).request();
    }

    private List<String> request() {
        words.addAll(List.of(command.name().split("\\|", -1)));
        int first = words.size();
        command.arguments().forEach(this::argument);
        if (words.size() > first && draw.percent(3) && !Placeholders.fixesOrder(words)) {
            int at = first + draw.below(words.size() - first);
            if (draw.percent(50)) {
                words.remove(at);
            } else {
                words.addAll(List.copyOf(words.subList(at, words.size())));
            }
        }
        return List.copyOf(words);
    }

    private int choose(String topic, int bound) {
        return usualOptions ? draw.constant(command.name() + topic, bound) : draw.below(bound);
    }

    private void argument(Argument argument) {
        if (argument.name().equals("arg")) {
            // The scripts run their arguments as a command.
            words.addAll(next(keys, draw.of(DataCommand.ofFamily(draw.of(keys.families())))));
            return;
        }
        boolean isOption =
                !argument.token().isEmpty() || (!argument.parts().isEmpty() && !argument.repeats());
        // GEOSEARCH needs its `from` with all shapes but one.
        isOption &= !argument.name().equals("from");
        if (argument.isOptional()
                && choose(argument.name() + "?", 100) >= (isOption ? optionPercent : 85)) {
            return;
        }
        for (int i = 0; i < (argument.repeats() ? repetitions : 1); i++) {
            boolean hasToken = !argument.token().isEmpty() || argument.type().equals("pure-token");
            if (hasToken && (i == 0 || argument.repeatsToken())) {
                words.add(argument.token());
            }
            switch (argument.type()) {
                case "pure-token" -> {}
                case "oneof" ->
                        argument(
                                argument.parts()
                                        .get(choose(argument.name() + i, argument.parts().size())));
                case "block" -> argument.parts().forEach(this::argument);
                default -> words.addAll(values.of(argument, words.getLast()));
            }
        }
    }
}
