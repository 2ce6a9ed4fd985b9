// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Draws JSON values of every shape: scalars, and containers that are empty, nested, wide or deep.
record JsonTexts(Draw draw) {

    String value() {
        return draw.percent(2) ? deep() : value(draw.below(4), true);
    }

    private String value(int levels, boolean mayBeWide) {
        if (levels == 0 || draw.percent(15)) {
            return scalar();
        }
        boolean wide = mayBeWide && draw.percent(10);
        IntStream places = IntStream.range(0, wide ? draw.threshold(8) : draw.below(5));
        Supplier<String> child =
                () -> value(wide && draw.percent(95) ? 0 : levels - 1, mayBeWide && !wide);
        if (draw.percent(45)) {
            Supplier<String> element = draw.percent(20) ? this::number : child;
            return places.mapToObj(_ -> element.get()).collect(joining(",", "[", "]"));
        }
        return places.mapToObj(i -> "\"" + (wide && i > 2 ? "m" + i : name()) + "\":" + child.get())
                .collect(joining(",", "{", "}"));
    }

    private String deep() {
        int levels = draw.threshold(7) - 1;
        return draw.percent(50)
                ? "[".repeat(levels) + scalar() + "]".repeat(levels)
                : "{\"a\":".repeat(levels) + scalar() + "}".repeat(levels);
    }

    /// {@return the name of a member, without quotes}
    String name() {
        return draw.percent(80)
                ? draw.word("a a b c")
                : draw.percent(80) ? "m" + draw.nameNumber() : text();
    }

    String scalar() {
        return switch (draw.below(5)) {
            case 0, 1 -> number();
            case 2, 3 -> string();
            default -> draw.word("true false null");
        };
    }

    String string() {
        return "\"" + text() + "\"";
    }

    private String number() {
        String number = draw.decimal();
        // One invalid number would make a whole document invalid.
        return number.contains("n") || Double.isInfinite(Double.parseDouble(number)) ? "1" : number;
    }

    private String text() {
        if (!draw.boundary()) {
            return draw.word("a b ab 1");
        }
        return draw.percent(50)
                ? "x".repeat(draw.threshold(draw.percent(90) ? 7 : 12))
                : draw.of(
                        List.of(
                                "",
                                " a",
                                "'",
                                "\\\"",
                                "\\\\",
                                "\\n",
                                "\\u0000",
                                "\\ud83d\\ude00",
                                "\u00c3\u00a9",
                                "$",
                                "a.b"));
    }
}
