// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import static dev.dunlin.chaos.history.Event.Kind.INFO;
import static dev.dunlin.chaos.history.Event.Kind.OK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.HistoryFile;
import dev.dunlin.chaos.history.HistoryHeader;
import dev.dunlin.chaos.history.MadeUpHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of lossless mode, beside those of asynchronous replication.
class StrictJudgingTest {
    private static final HistoryHeader STRICT =
            new HistoryHeader(42, "sample", "dunlin", "netns", 1000, 7, true, true);

    private final MadeUpHistory run =
            MadeUpHistory.ofCluster().kept("n1", "register", Event.WRITE, "{a}1", "1", "OK");

    @Test
    void givenAReplacedPrimaryLosesItsSuffix_whenJudgedStrictly_thenItFails() {
        run.lost("n1", "{a}").failover();

        History history = endWithRead("1");

        assertThat(failures(history)).isEmpty();
        assertThat(failures(strict(history))).containsExactly("lossless");
    }

    @Test
    void givenALostWriteWithoutAJournalEntry_whenJudgedStrictly_thenItIsNotLinearizable() {
        run.operation("n1", "register", Event.WRITE, "{a}1", "2", OK, "OK", Event.ENTRY_UNKNOWN)
                .failover();

        History history = endWithRead("1");

        assertThat(failures(history)).isEmpty();
        assertThat(failures(strict(history))).containsExactly("register");
    }

    @Test
    void givenAReadOfAnUncommittedWrite_whenJudgedStrictly_thenItIsNotLinearizable() {
        run.operation("n1", "register", Event.WRITE, "{a}1", "2", INFO, null, Event.ENTRY_UNKNOWN)
                .operation("n1", "register", Event.READ, "{a}1", "", OK, "2", Event.ENTRY_UNKNOWN)
                .failover();

        assertThat(failures(strict(endWithRead("1")))).containsExactly("register");
    }

    @ParameterizedTest
    @CsvSource({"1", "2"})
    void givenAWriteWithoutAReply_whenJudgedStrictly_thenEitherOutcomePasses(String value) {
        run.operation("n1", "register", Event.WRITE, "{a}1", "2", INFO, null, Event.ENTRY_UNKNOWN)
                .failover();

        assertThat(failures(strict(endWithRead(value)))).isEmpty();
    }

    @Test
    void givenAStrictHistory_whenReadFromItsFile_thenItIsStillStrict(@TempDir Path dir)
            throws IOException {
        Path file = dir.resolve("history.jsonl");
        HistoryFile.write(file, STRICT, List.of());

        assertThat(HistoryFile.read(file).header()).isEqualTo(STRICT);
    }

    private History endWithRead(String value) {
        return run.healed().kept("n4", "register", Event.READ, "{a}1", "", value).end();
    }

    private static History strict(History history) {
        return new History(
                STRICT,
                history.operations(),
                history.faults(),
                history.observations(),
                history.problems(),
                history.endNs());
    }

    private static List<String> failures(History history) {
        return new HistoryJudge(history, ServerKind.DUNLIN)
                .claims().stream()
                        .filter(claim -> claim.status() != Claim.Status.HELD)
                        .map(Claim::id)
                        .toList();
    }
}
