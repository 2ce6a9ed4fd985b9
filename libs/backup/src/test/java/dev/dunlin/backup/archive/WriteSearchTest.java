// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.backup.load.model.KeyPattern;
import dev.dunlin.formats.rdb.ValueCommands;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteSearchTest {
    private static Change change(long timeMs, String... commands) {
        return new Change(
                "feed",
                0,
                timeMs,
                Stream.of(commands)
                        .map(command -> ValueCommands.words((Object[]) command.split(" ", -1)))
                        .map(words -> requireNonNull(Write.of(0, words)))
                        .toList());
    }

    @Test
    void givenADeletionInATransaction_whenFound_thenTheSummaryIsOfTheWholeTransaction() {
        var search =
                new WriteSearch(
                        new WriteSearch.Query(
                                new WriteFilter(KeyFilter.of(new KeyPattern("k*")), Set.of("DEL")),
                                false,
                                10));

        search.accept(change(1, "DEL k1", "HSET k1 f v", "INCR count"));

        assertThat(search.matches()).isEqualTo(1);
        assertThat(search.summary())
                .isEqualTo(new WriteSearch.Summary(1, 1, true, false, Optional.of("\"count\"")));
    }

    @ParameterizedTest
    @CsvSource({
        "SET k1 secret, 1",
        "SET other k1, 0",
        "del other k1, 1",
        "MSET a k1 b 2, 0",
        "MSET a 1 k1 secret, 1",
        "MSETEX 2 a 1 k1 secret, 1",
        "RENAME a k1, 1",
        "COPY k1 a, 0",
        "SORT a STORE k1, 1",
        "XGROUP DESTROY k1 g, 1",
        "FLUSHALL, 1",
        "FUNCTION DELETE k1, 0"
    })
    void givenAPattern_whenACommandChangesSuchAKey_thenItIsFoundWithoutItsValues(
            String command, int count) {
        var search =
                new WriteSearch(
                        new WriteSearch.Query(
                                new WriteFilter(KeyFilter.of(new KeyPattern("k*")), Set.of()),
                                false,
                                10));

        search.accept(change(1, command));

        assertThat(search.found())
                .hasSize(count)
                .flatMap(WriteSearch.Found::words)
                .isSubsetOf("\"k1\"");
    }

    @Test
    void givenShardsWhoseLogsInterleave_whenLimited_thenTheNewestComeInOrderAsEscapedText() {
        var search =
                new WriteSearch(
                        new WriteSearch.Query(new WriteFilter(null, Set.of("SET")), true, 2));

        search.accept(change(30, "SET c \u001b\"\n"));
        search.accept(change(20, "SET b " + "x".repeat(1000)));
        search.accept(change(10, "SET a 1"));
        search.accept(change(40, "DEL a"));

        assertThat(search.matches()).isEqualTo(3);
        assertThat(search.summary())
                .isEqualTo(new WriteSearch.Summary(10, 30, true, false, Optional.empty()));
        assertThat(search.found())
                .map(write -> write.words().getLast())
                .containsExactly('"' + "x".repeat(256) + "\"...", "\"\\x1b\\\"\\x0a\"");
    }
}
