// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes that start as they do for users. All other tests turn the warm-up off.
@SystemTest
class WarmUpTest {
    private static final Pattern MAIN_THREAD =
            Pattern.compile("(?s)Name:\\s+java\\n.*\\nvoluntary_ctxt_switches:\\s+(\\d+)");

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
    @ValueSource(strings = {"no", "yes"})
    void givenTheDefault_whenANodeStarts_thenItIsExercisedAndShowsNoTraceOfIt(String cluster)
            throws Exception {
        Path temporary = Files.createDirectory(dir.resolve("tmp"));
        try (Started node = start("", temporary, cluster)) {
            node.awaitOutput("ready port");
            node.awaitOutput("warmed up rounds");

            assertThat(temporary).isEmptyDirectory();
            assertThat(node.output())
                    .containsOnlyOnce("ready port")
                    .containsOnlyOnce("Server initialized. Ready to accept connections")
                    .doesNotContain("ERROR", "dunlin-warm-up", "state=ok");
            assertThat(node.ask("INFO", "everything")).doesNotContain("cmdstat_set", "db0:");
            if (cluster.equals("no")) {
                assertThat(node.output()).containsSubsequence("warmed up rounds", "ready port");
            } else {
                assertThat(node.output()).containsPattern("end=(compiled|time-limit)");
                Await.until("it is warm", () -> node.ask("INFO").contains("warming_up:0"));
            }
        }
    }

    @Test
    void givenAMemberThatWarmsUp_whenAClientUsesAKey_thenTheWarmUpEnds() throws Exception {
        Path temporary = Files.createDirectory(dir.resolve("tmp"));
        try (Started node = start("", temporary, "yes")) {
            node.awaitOutput("ready port");
            assertThat(node.ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383")).isEqualTo("+OK");
            Await.until("it serves", () -> node.ask("SET", "key", "value").equals("+OK"));

            node.awaitOutput("warmed up rounds");

            assertThat(node.output()).contains("end=clients");
            assertThat(temporary).isEmptyDirectory();
        }
    }

    @Test
    void givenAMemberThatIsStillExercised_whenItIsStopped_thenItHasAnsweredAndLeavesNoFile()
            throws Exception {
        Path temporary = Files.createDirectory(dir.resolve("tmp"));
        try (Started node = start("60000", temporary, "yes")) {
            assertThat(node.ask("PING")).isEqualTo("+PONG");
            Await.until("it says so", () -> node.ask("INFO").contains("warming_up:1"));
            assertThat(node.output()).doesNotContain("warmed up");

            node.signal("TERM");

            assertThat(node.status()).isZero();
            assertThat(temporary).isEmptyDirectory();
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
    void givenFewFileDescriptors_whenAMemberStarts_thenTheyStayForItsClients() throws Exception {
        try (var node =
                new Started(
                        dir,
                        List.of("prlimit", "--nofile=256"),
                        Map.of("DUNLIN_WARM_UP_MS", ""),
                        "--cluster-enabled yes")) {
            node.awaitOutput("ulimit -n is below 512");

            assertThat(node.ask("PING")).isEqualTo("+PONG");
            assertThat(node.output()).doesNotContain("warmed up rounds");
        }
    }

    @Test
    void givenOneCore_whenANodeHasStarted_thenItsMainThreadKeepsTheKernelLooking()
            throws Exception {
        try (var node =
                new Started(
                        dir,
                        Map.of("JDK_JAVA_OPTIONS", "-XX:ActiveProcessorCount=1"),
                        "--maxclients 10")) {
            node.awaitOutput("ready port");
            long before = wakeUps(node);

            Await.until("it wakes up again and again", () -> wakeUps(node) > before + 500);

            node.signal("TERM");
            assertThat(node.status()).isZero();
        }
    }

    /// {@return how often the threads that have the program's name have gone to sleep}
    private static long wakeUps(Started node) throws IOException {
        try (var threads = Files.list(Path.of("/proc/" + node.process.pid() + "/task"))) {
            return threads.map(thread -> MAIN_THREAD.matcher(statusOf(thread)))
                    .filter(Matcher::lookingAt)
                    .mapToLong(found -> Long.parseLong(found.group(1)))
                    .sum();
        }
    }

    private static String statusOf(Path thread) {
        try {
            return String.join("\n", Files.readAllLines(thread.resolve("status")));
        } catch (IOException ended) {
            return "";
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
