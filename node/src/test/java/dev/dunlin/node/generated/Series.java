// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static java.util.stream.Collectors.joining;

import dev.dunlin.node.type.TypeSample;
import java.util.List;

/// Steps that begin on empty nodes.
record Series(boolean clustered, List<Step> steps) {
    /// The nodes' wall clock at the first step. Only [Step.PassTime] advances it.
    static final long START_MS = 1_800_000_000_000L;

    Series with(List<Step> others) {
        return new Series(clustered, List.copyOf(others));
    }

    /// {@return a line for each step, with commands as redis-cli reads them}
    String text() {
        return steps.stream()
                .map(Series::text)
                .collect(joining("\n", clustered ? "# in a cluster\n" : "", "\n"));
    }

    private static String text(Step step) {
        if (!(step instanceof Step.Send(Step.Via via, List<List<String>> commands, int times))) {
            return "# "
                    + (step instanceof Step.Sample sample
                            ? sample + " " + TypeSample.ALL.get(sample.index()).add()
                            : step);
        }
        String lines = commands.stream().map(Series::line).collect(joining("\n"));
        return via == Step.Via.PLAIN && times == 1
                ? lines
                : "# " + via + ", " + times + " times:\n" + lines.indent(2).stripTrailing();
    }

    static String line(List<String> words) {
        return words.stream().map(Series::quoted).collect(joining(" "));
    }

    private static String quoted(String word) {
        if (Placeholders.is(word)) {
            return "<" + word.substring(1) + ">";
        }
        if (word.matches("[!-~&&[^'\"]]+")) {
            return word;
        }
        if (word.matches("[ -~&&[^'\\\\]]*")) {
            return "'" + word + "'";
        }
        return word.chars()
                .mapToObj(c ->
                        c < ' ' || c > '~'
                                ? "\\x%02x".formatted(c)
                                : (c == '"' || c == '\\' ? "\\" : "") + (char) c)
                .collect(joining("", "\"", "\""));
    }
}
