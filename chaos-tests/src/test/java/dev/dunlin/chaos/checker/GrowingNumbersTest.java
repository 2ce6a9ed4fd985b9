// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.MadeUpHistory;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrowingNumbersTest {
    /// In `operations`, `3>2` is a write of 3 that finds 2, `3?` one without a reply, and `>2` a read. `lost` has the numbers of the lost writes.
    @ParameterizedTest
    @CsvSource({
        "1> 8>1 >8, ''",
        "1> 2>1 3>2 4>1 >4, 3 2",
        "1> >, 1",
        "1> 2? 3>2 4? 5>3, ''",
        ">, ''"
    })
    void givenOneKey_whenAnOlderNumberIsFound_thenEachLaterWriteIsLostOnce(
            String operations, String lost) {
        var history = new MadeUpHistory();
        for (String each : operations.split(" ", -1)) {
            String[] numbers = each.split("[>?]", -1);
            history.operation(
                    "n1",
                    "client",
                    numbers[0].isEmpty() ? Event.READ : Event.WRITE,
                    "key",
                    numbers[0],
                    each.endsWith("?") ? Event.Kind.INFO : Event.Kind.OK,
                    numbers[1].isEmpty() ? null : numbers[1],
                    Event.NO_ENTRY);
        }

        List<GrowingNumbers.Lost> found =
                GrowingNumbers.check(history.withoutJournals().operations());

        assertThat(String.join(" ", found.stream().map(each -> each.write().argument()).toList()))
                .isEqualTo(lost);
    }
}
