// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.awaitInfo;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.RespClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/// What fails in a primary's stream or in a file is logged without its keys and arguments.
@ExpectedErrors({"== CRITICAL ==", "diverged", "not started"})
class UserDataInLogTest {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Level usual = root.getLevel();
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();
    @TempDir private Path dir;

    @BeforeEach
    void listen() {
        root.setLevel(Level.INFO);
        events.start();
        root.addAppender(events);
    }

    @AfterEach
    void stopListening() {
        root.detachAppender(events);
        root.setLevel(usual);
    }

    /// Call this when the node has ended.
    private void assertLoggedWithoutUserData(String part) {
        List<String> lines = events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        assertThat(lines)
                .anyMatch(line -> line.contains(part))
                .noneMatch(line -> line.contains("secret"));
    }

    @ParameterizedTest
    @CsvSource({
        "FT.SUGADD secret secret 1, unknown command FT.SUGADD",
        "XGROUP secret secret, xgroup",
        "XCLAIM secret secret secret 0 1-1, xclaim: NOGROUP",
        "EXPIRE secret 1 secret, expire",
        "EVAL error(ARGV[1]) 0 secret, eval",
        "JSON.SET secret $.secret[ 1, json.set",
        "GEOADD secret 200 0 secret, geoadd: ERR *redacted*",
        "RENAME secret secret2, rename: ERR no such key"
    })
    void givenAWriteOfThePrimary_whenItFails_thenOnlyItsCommandIsNamed(String write, String named)
            throws Exception {
        try (var primary = new StreamingPrimary();
                Node replica = TestNodes.ready(dir)) {
            primary.sync(replica);

            primary.send(write);

            awaitInfo(replica, "replica_diverged", "1");
        }
        assertLoggedWithoutUserData(named);
    }

    @Test
    void givenAnAppendOnlyFile_whenWritesFailOrAreRepairedOrUnknown_thenNoKeyIsNamed()
            throws Exception {
        Files.writeString(
                dir.resolve("appendonly.aof"),
                RespClient.request("XCLAIM", "it's secret", "secret", "secret", "0", "1-1")
                        + RespClient.request("XADD", "secret", "5-5", "secret", "secret")
                        + RespClient.request("XSETID", "secret", "1-1")
                        + RespClient.request("NEWCOMMAND", "') secret", "secret"));

        assertThatThrownBy(() -> TestNodes.ready(dir, "appendonly yes").close())
                .hasMessageContaining("NEWCOMMAND");

        assertLoggedWithoutUserData("logged write failed: XCLAIM");
        assertLoggedWithoutUserData("repaired a value");
        assertLoggedWithoutUserData("Unknown command 'NEWCOMMAND'");
        assertLoggedWithoutUserData("with 'aof-use-rdb-preamble yes'");
    }

    @Test
    void givenADumpWithAValueOfANewerType_whenItIsRefused_thenItsKeyIsNotNamed() throws Exception {
        Files.writeString(
                dir.resolve("dump.rdb"), "REDIS0015(\6secret" + "\0".repeat(20), ISO_8859_1);

        assertThatThrownBy(() -> TestNodes.ready(dir).close()).hasMessageContaining("type 40");

        assertLoggedWithoutUserData("has the type 40");
    }
}
