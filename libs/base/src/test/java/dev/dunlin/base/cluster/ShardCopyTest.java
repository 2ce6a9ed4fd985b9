// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardCopyTest {
    /// A copy is `epoch:offset`, with `m` for a member. The epoch -2 means no data.
    @ParameterizedTest
    @CsvSource({
        "3:100 3:120, 1",
        "3:500 4:120, 1",
        "-2:0 3:1, 1",
        "3:100 3:100m, 1",
        "4:60 3:100m, 1",
        "3:100m 3:120, 1",
        "4:100m 3:500, 0",
        "-2:0m 3:7, 1",
        "-1:5 -1:9 -1:9, 1"
    })
    void givenCopies_whenCompared_thenTheOneThatLosesLeastWins(String text, int best) {
        List<ShardCopy<Integer>> copies = new ArrayList<>();
        for (String copy : text.split(" ", -1)) {
            String[] numbers = copy.split("[:m]", -1);
            var position = new DataPosition(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
            copies.add(new ShardCopy<>(copies.size(), position, copy.endsWith("m")));
        }

        assertThat(ShardCopy.best(copies).map(ShardCopy::node)).contains(best);
    }
}
