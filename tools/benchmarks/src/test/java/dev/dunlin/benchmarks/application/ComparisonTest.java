// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    @Test
    void givenThreeRounds_whenCompared_thenTheLastServerIsJudgedByTheCheapestOther() {
        var comparison =
                new Comparison(
                        List.of(
                                trial("a", 10),
                                trial("b", 40),
                                trial("judged", 20),
                                trial("a", 50),
                                trial("b", 20),
                                trial("judged", 10),
                                trial("a", 20),
                                trial("b", 30),
                                trial("judged", 30)));

        assertThat(comparison.ratio(Trial.Result::startSeconds))
                .isEqualTo(new Comparison.Ratio(1, 0.5, 2));
    }

    @Test
    void givenTwoMixes_whenOneIsCompared_thenOnlyItsRoundsCount() {
        var comparison =
                new Comparison(
                        List.of(
                                trial("a", "web", 10),
                                trial("judged", "web", 10),
                                trial("a", "jobs", 10),
                                trial("judged", "jobs", 90),
                                trial("a", "web", 10),
                                trial("judged", "web", 30)));

        assertThat(comparison.mixes()).containsExactly("web", "jobs");
        assertThat(comparison.in("web").ratio(Trial.Result::startSeconds))
                .isEqualTo(new Comparison.Ratio(2, 1, 3));
    }

    private static Trial.Result trial(String server, double figure) {
        return trial(server, "web", figure);
    }

    private static Trial.Result trial(String server, String mix, double figure) {
        return new Trial.Result("cluster", server, "1", mix, figure, 0, 0, 0, List.of(), List.of());
    }
}
