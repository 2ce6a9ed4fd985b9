// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.BackupException;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreTimeTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-03-01T10:15:00Z",
                "2026-03-01t10:15:00z",
                "2026-03-01 10:15Z",
                " 2026-03-01 10:15:00 UTC\r",
                "2026-03-01T11:15:00+01:00",
                "2026-03-01 11:15:00 +0100",
                "2026-03-01 05:15:00.000-05",
                "20260301T101500Z",
                "1772360100",
                "@1772360100.000",
                "Sun Mar  1 10:15:00 UTC 2026",
                "Sun Mar  1 10:15:00 AM UTC 2026",
                "2026-03-01 10:15:00 +0000 UTC",
                "2026-03-01T10:15:00,000000000-00:00"
            })
    void givenAUsualSpelling_whenParsed_thenItIsTheSameInstant(String text) throws BackupException {
        assertThat(RestoreTime.parse(text)).isEqualTo(Instant.parse("2026-03-01T10:15:00Z"));
    }

    @ParameterizedTest
    @CsvSource({
        "2026-03-01T10:15:00, has no zone",
        "2026-02-30T10:15:00Z, there is no time",
        "2026-03-01T10:15:00+25:00, there is no time",
        "2026-03-01, needs a date",
        "yesterday, needs a date",
        "20260301, needs a date",
        "Sun Mar  1 10:15:00 CST 2026, needs a date"
    })
    void givenNoExactTime_whenParsed_thenTheReasonIsNamed(String text, String reason) {
        assertThatThrownBy(() -> RestoreTime.parse(text)).hasMessageContaining(reason);
    }
}
