// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.load.live.Survey;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CheckReportTest {
    private static String text(List<String> obstacles, Integer... databases) {
        var facts =
                new Survey.Facts(
                        true, 2, 100, 0, new TreeSet<>(List.of(databases)), 0, new TreeSet<>());
        return new CheckReport(List.of("old:6379"), obstacles, List.of(), facts, false)
                .result()
                .table()
                .text();
    }

    @Test
    void givenKeysOutsideDatabase0_whenReported_thenTheConclusionNamesTheSetting() {
        assertThat(text(List.of(), 0, 3).lines().toList().getLast())
                .contains("cluster-databases 4")
                .doesNotContain("No obstacle");
        assertThat(text(List.of("a module"), 3).lines().toList().getLast())
                .contains("Found 1 obstacle", "cluster-databases 4");
        assertThat(text(List.of(), 0)).endsWith("\nNo obstacle was found.\n");
    }
}
