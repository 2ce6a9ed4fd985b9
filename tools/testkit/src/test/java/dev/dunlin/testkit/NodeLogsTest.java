// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.slf4j.LoggerFactory;

/// Runs the tests of [Sample] as Maven does.
class NodeLogsTest {
    private static final String ERROR =
            "2026-01-01 00:00:00.000 ERROR [node-1] Dump disk is full\n";

    /// Maven runs no nested class by itself.
    static class Sample {
        @TempDir private Path dir;

        @Test
        void errorInAFile() throws IOException {
            Files.writeString(dir.resolve("log"), ERROR);
        }

        @Test
        void errorInThisProcess() {
            LoggerFactory.getLogger("dev.dunlin.node.Dump").error("disk is full");
        }

        @Test
        @ExpectedErrors("disk is full")
        void expectedError() throws IOException {
            Files.writeString(dir.resolve("log"), ERROR);
        }

        @Test
        void failure() throws IOException {
            Files.writeString(dir.resolve("node.log"), "the last line\n");
            throw new AssertionError(dir.toString());
        }

        @Test
        void process() throws IOException {
            NodeProgram.command(List.of());
        }

        @Test
        void missingProgram() throws IOException {
            Programs.run("no-such-program");
        }
    }

    private static TestExecutionSummary run(String method) {
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create(
                        LauncherConfig.builder()
                                .enableTestExecutionListenerAutoRegistration(false)
                                .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectMethod(Sample.class, method))
                                .configurationParameter(
                                        "junit.jupiter.tempdir.cleanup.mode.default",
                                        method.equals("failure") ? "ON_SUCCESS" : "ALWAYS")
                                .build(),
                        listener);
        return listener.getSummary();
    }

    private static Throwable failureOf(String method) {
        return run(method).getFailures().getFirst().getException();
    }

    @Test
    void givenAnErrorInALog_whenTheTestEnds_thenItFailsUnlessItExpectsThat() {
        assertThat(failureOf("errorInAFile")).hasMessageContaining("disk is full");
        assertThat(failureOf("errorInThisProcess")).hasMessageContaining("disk is full");
        assertThat(run("expectedError").getTestsSucceededCount()).isOne();
    }

    @Test
    void givenAFailedTest_whenItIsReported_thenItsFilesAreKeptAndItsLogIsShown()
            throws IOException {
        Throwable failure = failureOf("failure");
        assertThat(failure.getSuppressed()[0]).hasMessageContaining("the last line");
        Path kept = Path.of(Objects.requireNonNull(failure.getMessage()));
        assertThat(Files.deleteIfExists(kept.resolve("node.log"))).isTrue();
        Files.delete(kept);
    }

    @Test
    void givenATestOfTheQuickTier_whenItStartsANodeProcess_thenItFails() {
        assertThat(failureOf("process")).hasMessageContaining("@SystemTest");
    }

    @Test
    void givenAMissingProgram_whenATestRunsIt_thenTheTestIsLeftOut() {
        assertThat(run("missingProgram").getTestsAbortedCount()).isOne();
    }
}
