// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.testkit.ExpectedErrors;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutedLogTest {
    @TempDir private Path dir;

    @Test
    @ExpectedErrors("cannot write real")
    void givenAMutedThread_whenItLogsAnError_thenThatIsAWarningWhichNamesItsSource()
            throws Exception {
        var loggers = new LoggerContext();
        ProcessLog.install(loggers);
        Logger log = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        List<String> words = List.of("--dir", dir.toString(), "--logfile", "log");
        ((ProcessLog) log.iteratorForAppenders().next())
                .open(CommandLine.parse(words, InputStream.nullInputStream()).settings());

        Runnable unmute = ProcessLog.mute("warm-up: ");
        log.warn("hidden");
        log.error("cannot write {}", "scratch", new IllegalStateException("its cause"));
        unmute.run();
        log.error("cannot write real");

        assertThat(Files.readString(dir.resolve("log")))
                .containsPattern("WARN .*warm-up: cannot write scratch")
                .containsPattern("ERROR .* cannot write real")
                .contains("its cause")
                .containsOnlyOnce("ERROR")
                .doesNotContain("hidden");
    }
}
