// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MigrationDataTest {
    @ParameterizedTest
    @CsvSource({
        "OK, true, 1, 0",
        "OK, true, 0, 1",
        "OK, true, 2, 1",
        "OK, false, 0, 0",
        "INFO, false, 1, 0",
        "FAIL, false, 1, 1"
    })
    void givenAnAppend_whenTheListIsChecked_thenItMustAgreeWithTheJournal(
            Event.Kind kind, boolean inJournal, int copies, int violations) {
        var append =
                new Operation(
                        0, 0, "long-list", Event.WRITE, "{a}list", "e1", null, "n1", 0, 1, kind, 1);

        assertThat(
                        MigrationData.differences(
                                List.of(append), _ -> inJournal, Collections.nCopies(copies, "e1")))
                .hasSize(violations);
    }
}
