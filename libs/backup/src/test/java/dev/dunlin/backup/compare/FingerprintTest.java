// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static dev.dunlin.backup.compare.Fingerprint.blob;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class FingerprintTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long SHIFT_MS = 1L << 45;
    private static final Reading.Expiry NO_TTL = new Reading.Expiry(Reading.NEVER, true);

    private static Reading of(Consumer<Fingerprint> elements) {
        var fingerprint = new Fingerprint(NOW_MS);
        elements.accept(fingerprint);
        return fingerprint.finish("type", NO_TTL, false);
    }

    private static Reading expiring(long timeMs, boolean exact) {
        return new Fingerprint(NOW_MS).finish("type", new Reading.Expiry(timeMs, exact), false);
    }

    private static Reading field(long expiresMs) {
        return of(hash -> hash.field(blob("f"), blob("v"), expiresMs));
    }

    private static Reading json(String text) throws IOException {
        var fingerprint = new Fingerprint(NOW_MS);
        JsonTokens.add(blob(text), fingerprint);
        return fingerprint.finish("type", NO_TTL, false);
    }

    private static Reading string(String text) {
        return of(string -> string.stringPiece(blob(text).array()));
    }

    private static Set<Aspect> between(Reading source, Reading copy) {
        return DifferenceRules.between(source, copy, 0, NOW_MS);
    }

    @Test
    void givenTheSameBytesInOtherElements_whenCompared_thenTheyDiffer() {
        assertThat(
                        between(
                                of(hash -> hash.field(blob("ab"), blob("c"), Reading.NEVER)),
                                of(hash -> hash.field(blob("a"), blob("bc"), Reading.NEVER))))
                .containsOnly(Aspect.VALUE);
    }

    @Test
    void givenTtls_whenCompared_thenOnlyTheShiftOfAnImportAndRelativeTimesAreTolerated() {
        long timeMs = NOW_MS + 60_000;

        assertThat(between(expiring(timeMs, true), expiring(timeMs + SHIFT_MS, true))).isEmpty();
        assertThat(between(field(timeMs), field(timeMs + SHIFT_MS))).isEmpty();
        assertThat(between(expiring(timeMs, false), expiring(timeMs + 2000, true))).isEmpty();
        assertThat(between(expiring(timeMs, false), expiring(timeMs + 2001, true)))
                .containsOnly(Aspect.TTL);
        assertThat(between(expiring(timeMs, true), expiring(timeMs + SHIFT_MS + 1, true)))
                .containsOnly(Aspect.TTL);
        assertThat(between(field(timeMs), field(timeMs + 1))).containsOnly(Aspect.FIELD_TTLS);
    }

    @Test
    void givenWhatHasExpiredByTheFastestClock_whenTheOtherSideLacksIt_thenThatIsEqual() {
        assertThat(between(expiring(NOW_MS + SHIFT_MS, true), Reading.None.ABSENT)).isEmpty();
        assertThat(between(field(NOW_MS), Reading.None.ABSENT)).isEmpty();
        assertThat(between(field(NOW_MS + 1), Reading.None.ABSENT)).containsOnly(Aspect.MISSING);
    }

    @Test
    void givenASlowReply_whenAClockIsRead_thenOnlyACertainOffsetCounts() {
        assertThat(DifferenceRules.clockOffsetMs(1000, 1010, 9000)).isZero();
        assertThat(DifferenceRules.clockOffsetMs(1000, 5010, 1010)).isEqualTo(4000);
        assertThat(DifferenceRules.clockOffsetMs(1000, 400, 1010)).isEqualTo(-600);
    }

    @Test
    void givenJsonTexts_whenCompared_thenOnlyTheirSpellingIsIgnored() throws IOException {
        Reading document = json("{\"a\":[10.5,1e30,2],\"b\":\"/A\"}");

        assertThat(
                        between(
                                document,
                                json(
                                        "{\"a\": [10.50, 1"
                                                + "0".repeat(30)
                                                + ", 2], \"b\": \"\\/\\u0041\"}")))
                .isEmpty();
        for (String other :
                new String[] {
                    "{\"a\":[10.5,1e30,2.0],\"b\":\"/A\"}",
                    "{\"a\":[10.5,1e30,\"2\"],\"b\":\"/A\"}",
                    "{\"b\":\"/A\",\"a\":[10.5,1e30,2]}",
                    "{\"a\":\"\u00ff"
                }) {
            assertThat(between(document, json(other))).as(other).containsOnly(Aspect.VALUE);
        }
    }

    @Test
    void givenHyperLogLogs_whenCompared_thenOnlyTheirRegistersCount() {
        // Register 1 is 2.
        String runs = "\0\u0084\u007f\u00fd";
        Reading sparse = string("HYLL\1" + "\0".repeat(11) + runs);
        String dense = "HYLL\0" + "\7".repeat(11) + "\u0080" + "\0".repeat(12_286);

        assertThat(between(sparse, string(dense + "\0"))).isEmpty();
        assertThat(between(sparse, string(dense + "\4"))).containsOnly(Aspect.VALUE);
        assertThat(between(sparse, string("HYLL\1" + "\0".repeat(11) + runs + "\u007f")))
                .containsOnly(Aspect.VALUE);
    }

    @Test
    void givenAPayloadThatCannotBeRead_whenCompared_thenItsBytesCountWithADoubt()
            throws IOException {
        try (var payloads = new Payloads()) {
            for (String payload : new String[] {"x", "\u00c8" + "\0".repeat(20)}) {
                Reading.Value value =
                        payloads.of(blob(payload).array(), NOW_MS).finish("type", NO_TTL, false);

                assertThat(value.doubt()).startsWith("its DUMP payload");
                assertThat(between(value, value)).isEmpty();
            }
        }
    }
}
