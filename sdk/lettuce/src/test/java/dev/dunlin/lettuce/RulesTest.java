// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RulesTest {
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # error,                    id,      may have run, fetched, verdict
                    CLUSTERDOWN is down,        SESSION, true,  false, RESEND
                    MOVED 1 host:1,             NONE,    false, false, RESEND
                    OOM no room,                SESSION, false, false, DELIVER
                    OOM no room,                SESSION, true,  false, FETCH
                    OOM no room,                SESSION, true,  true,  UNKNOWN
                    OOM no room,                OWN,     true,  false, UNKNOWN
                    ERR from a script,          SESSION, true,  true,  DELIVER
                    ERR unknown command 'ONCE', SESSION, true,  true,  UNKNOWN
                    HASRUN too large,           SESSION, true,  false, DELIVER
                    IDAHEAD 17 ms,              SESSION, false, false, RESEND_WITH_NEW_ID
                    IDAHEAD 17 ms,              SESSION, true,  false, UNKNOWN
                    RECEIPTGONE 17 ms,          SESSION, true,  false, UNKNOWN
                    NOTRUN no receipt,          SESSION, true,  true,  NOT_RUN
                    EXECABORT a key changed,    SESSION, false, true,  NOT_RUN
                    NOTRUN no receipt,          OWN,     false, true,  NOT_RUN
                    NOTRUN no receipt,          OWN,     true,  true,  UNKNOWN
                    """)
    void givenAnError_whenItIsJudged_thenOnlyProofIsAnOutcome(
            String error,
            VerdictRules.IdKind id,
            boolean mayHaveRun,
            boolean fetched,
            VerdictRules.Verdict verdict) {
        assertThat(
                        VerdictRules.verdict(
                                error, new VerdictRules.Facts(id, mayHaveRun, fetched, true)))
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "GET k, 0",
        "BLPOP a b 1.5, 1500",
        "BLPOP a 0, Infinity",
        "BLPOP a soon, 0",
        "BLMOVE a b LEFT LEFT 2, 2000",
        "BLMPOP 3 1 a LEFT, 3000",
        "XREADGROUP GROUP BLOCK 5 BLOCK 70 STREAMS s >, 70",
        "XREAD STREAMS BLOCK 5, 0",
        "WAIT 1 40, 40"
    })
    void givenACommand_whenItMayBlock_thenItsOwnTimeoutIsFound(String line, double blockingMs) {
        List<String> words = List.of(line.split(" ", -1));
        var args = new CommandArgs<>(StringCodec.UTF8).addValues(words.subList(1, words.size()));

        assertThat(
                        Commands.blockingMs(
                                Encoded.of(
                                        new Command<>(
                                                CommandType.valueOf(words.getFirst()),
                                                null,
                                                args))))
                .isEqualTo(blockingMs);
    }

    @Test
    void givenAFailure_whenOtherAttemptsAreUnderWay_thenNoRequestPassesAnOlderOne() {
        var lane = new Lane<String>();
        lane.add("first", false);
        lane.add("second", false);
        var first = requireNonNull(lane.next());
        var second = requireNonNull(lane.next());

        lane.ended(second, true);
        lane.endPause(_ -> false);
        assertThat(lane.next()).as("while the first is under way").isNull();

        lane.ended(first, true);
        lane.endPause(_ -> false);
        lane.add("third", false);
        assertThat(Arrays.asList(lane.next(), lane.next(), lane.next()))
                .containsExactly(first, second, null);

        lane.ended(first, false);
        lane.ended(second, false);
        assertThat(requireNonNull(lane.next()).request()).isEqualTo("third");
    }

    @Test
    void givenASentinelUri_whenThePresetIsApplied_thenOnlyItsTimeoutsChange() {
        var uri =
                RedisURI.create(
                        "rediss-sentinel://app:secret@a:1,b:2/3?sentinelMasterId=main&clientName=shop");

        RedisURI preset = Preset.withTimeout(uri);

        assertThat(preset).isEqualTo(uri);
        assertThat(preset.toString()).isEqualTo(uri + "&timeout=2s");
        assertThat(preset.getSentinels())
                .extracting(RedisURI::getTimeout)
                .containsOnly(Duration.ofSeconds(2));
    }
}
