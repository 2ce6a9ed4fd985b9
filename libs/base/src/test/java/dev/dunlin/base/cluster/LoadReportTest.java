// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadReportTest {
    private static LoadReport.Subject subject(String caller, String source, String slots) {
        return new LoadReport.Subject(
                LoadReport.Action.RESTORE, caller, source, Long.MAX_VALUE, slots, false);
    }

    @ParameterizedTest
    @CsvSource({
        "redis://app:secret@old:6379,      redis://old:6379",
        "rediss://:se/c@r?et@old:6379/0,   rediss://old:6379/0",
        "s3://token@bucket/a,              s3://bucket/a",
        "app:secret@old:6379,              old:6379",
        "s3://bucket/a?signature=secret,   s3://bucket/a",
        "s3://bucket/shop@eu/1,            s3://bucket/shop@eu/1",
        "/backups/a:b@c?,                  /backups/a:b@c?",
        "[::1]:6379,                       [::1]:6379"
    })
    void givenASource_whenReported_thenOnlyItsCredentialsAreLeftOut(String given, String shown) {
        assertThat(subject("alice", given, "0").source()).isEqualTo(shown);
    }

    @Test
    void givenTheLongestTexts_whenEncoded_thenANodeAcceptsThemAsOneWord() {
        String wide = "\u20ac".repeat(5000);
        long most = Long.MIN_VALUE;
        var report =
                new LoadReport(
                        "f".repeat(32),
                        LoadReport.State.INTERRUPTED,
                        subject(wide, "a;b=c,\r\n%" + wide, "1 ".repeat(5000)),
                        new LoadReport.Counts(most, most, most, most, most, false));
        var received = new ReceivedLoad(report, 1, "a;b\n", "[::1]:5");

        assertThat(report.encode()).hasSizeLessThan(LoadReport.TEXT_BYTES_MAX);
        assertThat(received.encode()).matches("[!-~]+").doesNotContain(",");
        assertThat(ReceivedLoad.parse(received.encode())).contains(received);
        assertThat(report.subject().source()).startsWith("a;b=c,__%");
    }
}
