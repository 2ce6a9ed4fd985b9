// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.stream.Stream;

/// Draws paths from the grammar of docs/reference/json-paths.md: that of RFC 9535, the forms of Redis, and legacy paths.
record JsonPathTexts(Draw draw, JsonTexts json) {
    private static final int NESTING_MAX = 2;

    String path() {
        if (draw.percent(25)) {
            return draw.word("$ $ .");
        }
        String segments = segments(draw.of(List.of(1, 1, 1, 1, 2, 2, 3)), 0);
        return switch (draw.below(12)) {
            case 0 -> segments;
            case 1 -> segments.startsWith(".") ? segments.substring(1) : "." + segments;
            case 2 -> "$ " + segments;
            default -> "$" + segments;
        };
    }

    private String segments(int count, int nesting) {
        return Stream.generate(() -> segment(nesting)).limit(count).collect(joining());
    }

    private String segment(int nesting) {
        boolean descends = draw.percent(nesting == 0 ? 25 : 8);
        if (draw.percent(45)) {
            return (descends ? ".." : ".") + (draw.percent(30) ? "*" : json.name());
        }
        int kind = draw.below(9);
        return Stream.generate(() -> selector(draw.percent(80) ? kind : draw.below(9), nesting))
                .limit(draw.percent(80) ? 1 : 2 + draw.below(3))
                .collect(joining(",", descends ? "..[" : draw.percent(5) ? ".[" : "[", "]"));
    }

    private String selector(int kind, int nesting) {
        return switch (kind) {
            case 0 -> draw.word("'%s' \"%s\"").formatted(json.name());
            case 1, 2 -> draw.integer();
            case 3 -> bound() + ":" + bound() + (draw.percent(30) ? ":" + bound() : "");
            case 4 -> "*";
            default ->
                    nesting >= NESTING_MAX
                            ? "*"
                            : draw.word("?(%s) ?(%s) ?%s").formatted(condition(nesting + 1));
        };
    }

    private String bound() {
        return draw.percent(35) ? "" : draw.integer();
    }

    private String condition(int nesting) {
        return switch (draw.below(nesting > NESTING_MAX ? 10 : 13)) {
            case 0 -> query(nesting);
            case 1 -> draw.percent(50) ? json.scalar() : "!" + query(nesting);
            case 2 -> operand(nesting) + " =~ " + regex(nesting);
            case 3 ->
                    draw.word("match search") + "(" + query(nesting) + ", " + regex(nesting) + ")";
            case 10, 11 -> condition(nesting + 1) + draw.word("&& ||") + condition(nesting + 1);
            case 12 -> draw.word("( !(") + condition(nesting + 1) + ")";
            default ->
                    operand(nesting)
                            + draw.word("== == != != < <= > >=")
                            + (draw.percent(70) ? json.scalar() : operand(nesting));
        };
    }

    private String operand(int nesting) {
        return switch (draw.below(10)) {
            case 0 -> json.scalar();
            case 1 -> draw.word("length count value") + "(" + query(nesting) + ")";
            default -> query(nesting);
        };
    }

    private String query(int nesting) {
        return draw.percent(3)
                ? "@" + json.name()
                : draw.word("@ @ @ @ $") + segments(draw.of(List.of(0, 0, 1, 1, 2)), nesting);
    }

    private String regex(int nesting) {
        return draw.percent(10)
                ? query(nesting)
                : "\""
                        + draw.word("a .* ^a.?$ (?i)A [a-c]+ a|1 x{2,70} ^.{1,1024}$ \\\\d (")
                        + "\"";
    }
}
