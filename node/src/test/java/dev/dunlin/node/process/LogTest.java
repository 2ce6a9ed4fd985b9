// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.OffsetDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The log of a started process.
@SystemTest
class LogTest {
    @TempDir private Path dir;

    @Test
    void givenALogFile_whenItIsRotatedOrCannotBeWritten_thenNoLineIsLost() throws Exception {
        Path log = dir.resolve("node.log");
        Path rules = Files.writeString(dir.resolve("rules"), log + " {\nrotate 1\n}\n");
        Files.setPosixFilePermissions(rules, PosixFilePermissions.fromString("rw-------"));
        try (var node = new Started(dir, "--logfile node.log")) {
            node.log("NOTICE", "first line");
            Programs.run("logrotate", "--force", "--state", dir.resolve("state"), rules);
            node.signal("HUP");
            node.log("NOTICE", "second line");
            assertThat(dir.resolve("node.log.1")).content().contains("first line");
            assertThat(log).content().contains("second line").doesNotContain("first line");
            assertThat(node.output()).doesNotContain("first line");

            Files.delete(log);
            Files.createDirectory(log);
            node.log("NOTICE", "third line");
            node.log("NOTICE", "fourth line");
            Files.delete(log);
            node.log("NOTICE", "fifth line");
            assertThat(node.output())
                    .containsOnlyOnce("Logging to the console")
                    .contains("third line", "fourth line");
            assertThat(log).content().contains("fifth line");
        }
    }

    @Test
    void givenALogFileInAMissingDirectory_whenStarted_thenItRefuses() throws Exception {
        try (var node = new Started(dir, "--logfile missing/node.log")) {
            assertThat(node.status()).isOne();
            assertThat(node.output()).contains("Can't open the log file", "missing/node.log");
        }
    }

    @Test
    void givenTwoNodes_whenOneChangesTheLevel_thenItHoldsForBoth() throws Exception {
        try (var node = new Started(dir, "--nodes 2 --loglevel warning")) {
            node.log("NOTICE", "hidden");
            node.log("WARNING", "a warning");
            Started.ask(node.port + 1, "CONFIG", "SET", "loglevel", "verbose");
            node.log("VERBOSE", "a detail");
            Await.until(
                    "both show it",
                    () -> node.ask("CONFIG", "GET", "loglevel").contains("verbose"));
            node.set("loglevel", "nothing");
            node.log("WARNING", "hidden");

            assertThat(node.output()).contains("a warning", "a detail").doesNotContain("hidden");
        }
    }

    @Test
    void givenTextThatLooksLikeFields_whenLoggedInEachFormat_thenItStaysText() throws Exception {
        String text = "x\",\"level\":\"error\\\n\033[0m {} %n";
        try (var node =
                new Started(
                        dir,
                        "--log-format json --log-timestamp-format iso8601 --enable-debug-command yes")) {
            node.awaitOutput("ready");
            node.ask("DEBUG", "LOG", text);
            JsonNode line =
                    new ObjectMapper()
                            .readTree(
                                    node.output()
                                            .lines()
                                            .filter(each -> each.contains("DEBUG LOG"))
                                            .findFirst()
                                            .orElseThrow());
            assertThat(line.get("message").asText()).isEqualTo("DEBUG LOG: " + text);
            assertThat(line.get("level").asText()).isEqualTo("warning");
            assertThat(line.get("pid").asLong()).isEqualTo(node.process.pid());
            assertThat(OffsetDateTime.parse(line.get("timestamp").asText())).isInThePast();

            node.set("log-format", "logfmt");
            node.set("log-timestamp-format", "milliseconds");
            node.ask("DEBUG", "LOG", "a\" b=\nc");
            assertThat(node.output())
                    .containsPattern("\ntimestamp=\"\\d{13}\" level=warning pid=")
                    .contains(" message=\"DEBUG LOG: a\\\" b=\\nc\"");

            node.set("log-format", "text");
            node.ask("DEBUG", "LOG", "a\nb" + "c".repeat(100_000));
            assertThat(node.output())
                    .contains(" WARN  [", "DebugCommands DEBUG LOG: a\\nbc", "more characters)")
                    .hasSizeLessThan(30_000);
        }
    }

    @Test
    void givenSyslog_whenItHangsForAWhile_thenTheNodeServesAndSaysWhatWasDropped()
            throws Exception {
        String socket = dir.resolve("syslog").toString();
        try (var syslog = new Mailbox(socket);
                var node =
                        new Started(
                                dir,
                                "--syslog-enabled yes --syslog-ident cache --syslog-facility local3 --syslog-socket "
                                        + socket)) {
            node.log("WARNING", "hello");
            assertThat(syslog.await("hello"))
                    .matches(
                            "<156>\\w{3} [ \\d]\\d [\\d:]{8} cache\\["
                                    + node.process.pid()
                                    + "]: \\[.*] hello");

            syslog.reading(false);
            node.ask("EVAL", "for i = 1, 3000 do redis.log(redis.LOG_NOTICE, i) end", "0");
            assertThat(node.output()).containsOnlyOnce("syslog does not accept log lines");
            syslog.reading(true);
            Await.until(
                    "syslog is told",
                    () -> {
                        node.log("NOTICE", "again");
                        return syslog.find("lines were dropped count=").isPresent();
                    });
        }
    }

    @Test
    void givenDirectivesWithoutEffect_whenSet_thenEachIsNamedOnce() throws Exception {
        try (var node =
                new Started(
                        dir,
                        "--nodes 2 --io-threads 4 --activerehashing yes --supervised systemd --masterauth planted --pidfile missing/pid")) {
            node.awaitOutput("Failed to write PID file");
            node.set("hz", "50");
            node.set("hz", "60");

            assertThat(node.output())
                    .containsOnlyOnce("no effect name=io-threads reason=\"a node is one thread")
                    .containsOnlyOnce("no effect name=hz")
                    .contains("NOTIFY_SOCKET is not set", "can read the argument --masterauth")
                    .doesNotContain("activerehashing", "planted");
        }
    }
}
