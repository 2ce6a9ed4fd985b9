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

    private static Trial.Result trial(String server, double figure) {
        return new Trial.Result("cluster", server, "1", "web", figure, 0, 0, List.of(), List.of());
    }
}
