// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the syntax of the tables stands for.
class TableTest {
    @Test
    void givenPlaceholdersAndQuotes_whenExpanded_thenTheArgumentsAreThese() throws IOException {
        assertThat(arguments("X $k:t $ $.a ~ '{a b}' {2: f$(i+1*10)} $n `DUMP $k`", 1, 5))
                .containsExactly(
                        "X",
                        "key:1:t",
                        "$",
                        "$.a",
                        "~",
                        "{a b}",
                        "f10",
                        "f20",
                        "100",
                        "<DUMP key:1>");
    }

    @Test
    void givenASeed_whenExpanded_thenOnlyItChoosesTheInputs() throws IOException {
        String line = "X $m $x $d $f $v $lon $lat $bytes(9) $vector(3) $json(500)";

        assertThat(arguments(line, 1, 0)).isEqualTo(arguments(line, 1, 0));
        assertThat(arguments(line, 2, 0).subList(1, 11))
                .doesNotContainAnyElementsOf(arguments(line, 1, 0));
    }

    @Test
    void givenOperationsOnOneKey_whenTheyPickMembers_thenEachOfTheLoadedOnesComesOnce()
            throws IOException {
        List<String> picked = new ArrayList<>();
        for (int operation = 0; operation < 20; operation += 2) {
            picked.addAll(arguments("{5: $m}", 3, operation));
        }

        assertThat(picked)
                .hasSize(50)
                .doesNotHaveDuplicates()
                .isSubsetOf(arguments("{n: $m(i)}", 3, 0));
        assertThat(arguments("{n: $x}", 3, 0))
                .doesNotContainAnyElementsOf(arguments("{n: $m(i)}", 3, 0));
    }

    @ParameterizedTest
    @CsvSource({
        "X {2: a, } is missing",
        "X `a, ` is missing",
        "X ; ; Y, a command is missing",
        "~X, no step is measured",
        "X }, unexpected }"
    })
    void givenAMalformedCase_whenRead_thenTheErrorNamesItsLine(String line, String message) {
        assertThatThrownBy(() -> only(line)).hasMessage("test: " + message + " in: " + line);
    }

    private static Case only(String line) {
        return new TableParser("test", "data d n=100 keys=2\non d\n    " + line).cases().getFirst();
    }

    private static List<String> arguments(String line, long seed, int operation)
            throws IOException {
        Case what = only(line);
        return Requests.expand(
                what.steps().getFirst().words(),
                new Inputs(seed, what.data(), operation),
                request -> "<" + String.join(" ", request) + ">");
    }
}
