// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Nodes that start as they do for users. All other tests turn the warm-up off.
class WarmUpTest {
    @TempDir private Path dir;

    private Started start(String length, Path temporary, String cluster) throws IOException {
        return new Started(
                dir,
                Map.of(
                        "DUNLIN_WARM_UP_MS",
                        length,
                        "JDK_JAVA_OPTIONS",
                        "-Djava.io.tmpdir=" + temporary),
                "--appendonly yes --cluster-enabled " + cluster);
    }

    @ParameterizedTest
    @CsvSource({"no, warmed up rounds, ready port", "yes, ready port, warmed up rounds"})
    void givenTheDefault_whenANodeStarts_thenItIsExercisedAndShowsNoTraceOfIt(
            String cluster, String first, String second) throws Exception {
        Path temporary = Files.createDirectory(dir.resolve("tmp"));
        try (Started node = start("", temporary, cluster)) {
            node.awaitOutput(second);
            TestNodes.await(
                    "no file is left",
                    60,
                    () -> requireNonNull(temporary.toFile().list()).length == 0);

            assertThat(node.output())
                    .containsSubsequence(first, second)
                    .containsOnlyOnce("ready port")
                    .doesNotContain("ERROR", "dunlin-warm-up", "state=ok");
            assertThat(node.ask("INFO", "everything")).doesNotContain("cmdstat_set", "db0:");
        }
    }

    @Test
    void givenNoTemporaryDirectory_whenANodeStarts_thenItServesCold() throws Exception {
        try (Started node = start("", Files.createFile(dir.resolve("file")), "no")) {
            assertThat(node.ask("PING")).isEqualTo("+PONG");
            assertThat(node.output()).contains("not warmed up");
        }
    }

    @Test
    void givenAWrongLength_whenANodeStarts_thenItSaysWhatIsAllowed() throws Exception {
        try (Started node = start("2s", dir, "no")) {
            assertThat(node.status()).isEqualTo(1);
            assertThat(node.output())
                    .contains("DUNLIN_WARM_UP_MS must be a number of milliseconds");
        }
    }
}
