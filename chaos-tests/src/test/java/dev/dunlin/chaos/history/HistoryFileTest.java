// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryFileTest {
    private static final HistoryHeader HEADER =
            new HistoryHeader(42, "bank", "dunlin", "netns", 1000, 7, true, false);
    private static final String HEADER_LINE =
            "{\"seed\":1,\"scenario\":\"s\",\"server\":\"x\",\"environment\":\"e\",\"nodeTimeoutMs\":1,\"originEpochMs\":1}\n";

    @TempDir Path dir;

    @Test
    void givenARecordedHistory_whenReadBack_thenItIsTheSame() throws IOException {
        Path file = dir.resolve("history.jsonl");
        History recorded;
        try (var recorder = new Recorder(file, HEADER)) {
            recorder.complete(
                    recorder.invoke(0, "keys", Event.WRITE, "{a}1", "\"ü\n", "n1"),
                    Event.Kind.OK,
                    "OK",
                    3,
                    null);
            recorder.complete(
                    recorder.invoke(0, "keys", Event.READ, "{a}2", "", "n1"),
                    Event.Kind.FAIL,
                    null,
                    Event.ENTRY_REFUSED,
                    "MOVED 1 a:1");
            recorder.invoke(0, "keys", Event.READ, "{a}2", "", "n1");
            recorder.fault(Event.Kind.INVOKE, "kill", "n1,n2", 1, null);
            recorder.fault(Event.Kind.OK, "kill", "n1,n2", 1, null);
            recorded = recorder.history();
        }

        History read = HistoryFile.read(file);

        assertThat(read).isEqualTo(recorded);
        assertThat(read.operations())
                .extracting(Operation::kind)
                .containsExactly(Event.Kind.OK, Event.Kind.FAIL, Event.Kind.INFO);
        assertThat(read.faults())
                .singleElement()
                .matches(fault ->
                        fault.effective()
                                && fault.nodes().equals(List.of("n1", "n2"))
                                && fault.endNs() == Operation.OPEN);
    }

    @Test
    void givenEventsOfManyThreads_whenRecorded_thenIndexAndTimeGrowTogether() {
        try (var recorder = new Recorder(dir.resolve("history.jsonl"), HEADER)) {
            IntStream.range(0, 4000)
                    .parallel()
                    .forEach(process ->
                            recorder.complete(
                                    recorder.invoke(process, "keys", Event.WRITE, "k", "v", "n1"),
                                    Event.Kind.OK,
                                    "OK",
                                    1,
                                    null));

            assertThat(recorder.history().operations()).hasSize(4000);
            assertThat(recorder.history().problems()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"i\":0,\"t\":1,\"p\":0,\"k\":\"invoke\"}",
                "{\"i\":0,\"t\":1,\"p\":0,\"k\":\"maybe\",\"f\":\"write\"}",
                "{\"i\":0,\"t\":1,",
                "[1]"
            })
    void givenABrokenLine_whenRead_thenTheErrorNamesIt(String line) throws IOException {
        Path file = Files.writeString(dir.resolve("history.jsonl"), HEADER_LINE + line);

        assertThatThrownBy(() -> HistoryFile.read(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("line: 2");
    }

    @ParameterizedTest
    @CsvSource({
        "0 1 invoke;2 2 ok, an index is missing",
        "0 2 invoke;1 1 ok, time goes back",
        "0 1 invoke;1 2 invoke, two open operations",
        "0 1 ok, has no invocation",
        "0 1 invoke;1 2 info;2 3 invoke, continues after an unknown outcome"
    })
    void givenEventsThatCannotBe_whenRead_thenTheHistoryHasAProblem(String events, String problem)
            throws IOException {
        String lines =
                Stream.of(events.split(";", -1))
                        .map(event ->
                                "{\"i\":%s,\"t\":%s,\"p\":0,\"k\":\"%s\",\"f\":\"write\"}\r\n"
                                        .formatted((Object[]) event.split(" ", -1)))
                        .collect(Collectors.joining());

        History history =
                HistoryFile.read(
                        Files.writeString(
                                dir.resolve("history.jsonl"), "\uFEFF" + HEADER_LINE + lines));

        assertThat(history.problems()).singleElement().asString().contains(problem);
    }
}
