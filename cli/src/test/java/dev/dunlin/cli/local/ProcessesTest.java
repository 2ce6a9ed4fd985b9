// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class ProcessesTest {
    private static final int PORT = 7999;

    @TempDir Path temp;
    private Processes processes = new Processes(Path.of(""));
    private final List<ManagedProcess> started = new ArrayList<>();

    @BeforeEach
    void useTheDirectory() {
        processes = new Processes(temp);
    }

    private Path log() {
        return temp.resolve("it").resolve("it.log");
    }

    /// A program that runs until it is stopped; `script` has the port in its command line.
    private ManagedProcess start(String script) {
        var process =
                processes.start(
                        new ManagedProcess("it", ManagedProcess.Kind.NODE, PORT, 1, 0, 0, 0),
                        List.of("/bin/sh", "-c", script, "sh", "--port", "7999"),
                        log(),
                        Map.of());
        started.add(process);
        return process;
    }

    @AfterEach
    void stopAll() {
        for (ManagedProcess process : started) {
            ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void givenAProcess_whenStopped_thenItIsGone() {
        var process = start("exec sleep 7999");
        assertThat(processes.isRunning(process)).isTrue();

        var killed = processes.stop(List.of(process), Duration.ofSeconds(10));

        assertThat(processes.isRunning(process)).isFalse();
        assertThat(killed).isEmpty();
    }

    @Test
    void givenAProcessThatIgnoresTheSignal_whenStopped_thenItIsKilled() {
        var process = start("trap '' TERM; echo ready; exec sleep 7999");
        awaitLog("ready");

        var killed = processes.stop(List.of(process), Duration.ofMillis(200));

        assertThat(killed).containsExactly("it");
        assertThat(processes.isRunning(process)).isFalse();
    }

    @Test
    void givenThePidBelongsToAnother_whenStopped_thenThatOneLives() {
        var process = start("exec sleep 7999");
        var olderStart =
                new ManagedProcess(
                        "old",
                        ManagedProcess.Kind.NODE,
                        PORT,
                        1,
                        process.pid(),
                        process.startMs() - 60_000,
                        process.startTicks() - 6_000);
        var otherPort =
                new ManagedProcess(
                        "other",
                        ManagedProcess.Kind.NODE,
                        12_345,
                        1,
                        process.pid(),
                        process.startMs(),
                        process.startTicks());

        var killed = processes.stop(List.of(olderStart, otherPort), Duration.ofSeconds(1));

        assertThat(killed).isEmpty();
        assertThat(processes.isRunning(olderStart)).isFalse();
        assertThat(processes.isRunning(process)).isTrue();
    }

    /// What an older release wrote has no ticks.
    @Test
    void givenOnlyTheDateOfItsStart_whenLookedFor_thenItIsFoundByThat() {
        var process = start("exec sleep 7999");

        assertThat(processes.isRunning(process.running(process.pid(), process.startMs(), 0)))
                .isTrue();
        assertThat(
                        processes.isRunning(
                                process.running(process.pid(), process.startMs() - 60_000, 0)))
                .isFalse();
    }

    @Test
    void givenAClockThatWasSet_whenLookedFor_thenItIsFound() {
        var process = start("exec sleep 7999");
        long hourMs = Duration.ofHours(1).toMillis();

        var before =
                process.running(process.pid(), process.startMs() - hourMs, process.startTicks());

        assertThat(processes.isRunning(before)).isTrue();
    }

    /// As every JVM does for a moment when it starts.
    @Test
    void givenAProcessThatLeavesItsDirectory_whenLookedFor_thenItIsFound() {
        var process = start("cd / && echo ready; exec sleep 7999");
        awaitLog("ready");

        assertThat(processes.isRunning(process)).isTrue();
    }

    /// What `cp -r` of a project with a running cluster leaves: a copy that names the processes of the original.
    @Test
    void givenACopyOfTheDirectory_whenItIsStopped_thenTheOriginalLives() throws Exception {
        var process = start("exec sleep 7999");
        Path copy = temp.resolve("copy");
        Files.createDirectories(copy.resolve("it"));

        var killed = new Processes(copy).stop(List.of(process), Duration.ofSeconds(1));

        assertThat(killed).isEmpty();
        assertThat(new Processes(temp.resolve("nowhere")).isRunning(process)).isFalse();
        assertThat(processes.isRunning(process)).isTrue();
    }

    private void awaitLog(String text) {
        Await.until("the log has: " + text, () -> Processes.tail(log()).contains(text));
    }
}
