// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.line;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.tools.CheckRdb;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.RespClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Files and payloads that Redis 8.6 and 8.8 have written; `redis-8-files.txt` says how.
@ExpectedErrors({"== CRITICAL ==", "not started"})
class Redis8FilesTest {
    @TempDir private Path dir;

    private static byte[] fixture(String name) throws IOException {
        try (var in = Redis8FilesTest.class.getResourceAsStream("/redis-8-files.txt")) {
            return new String(requireNonNull(in).readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .map(line -> HexFormat.of().parseHex(line.substring(name.length() + 1)))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static RdbReader reader(byte[] file) {
        return new RdbReader(
                RdbSource.of(new ByteArrayInputStream(file), file.length), RdbLimits.DEFAULT);
    }

    private static String restore(Node node, String key, byte[] payload) {
        return TestNodes.ask(node, "RESTORE", key, "0", new String(payload, ISO_8859_1));
    }

    private static void assertStream(Node node, String key) {
        assertThat(line(node, "XRANGE " + key + " - +")).isEqualTo("[[$2-1 [$c $d]]]");
        assertThat(line(node, "XPENDING " + key + " g")).isEqualTo("[:2 $1-1 $2-1 [[$c $2]]]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"8.6", "8.8"})
    void givenADumpWithEveryType_whenANodeStarts_thenItHasAllValues(String version)
            throws Exception {
        Files.write(dir.resolve("dump.rdb"), fixture(version + "-all"));

        try (Node node = TestNodes.ready(dir)) {
            assertThat(line(node, "DBSIZE")).isEqualTo(":10");
            assertThat(line(node, "GET string")).isEqualTo("$value");
            assertThat(line(node, "PEXPIRETIME expiring")).isEqualTo(":4000000000000");
            assertThat(line(node, "LRANGE list 0 -1")).isEqualTo("[$a $b]");
            assertThat(line(node, "SMISMEMBER set a b")).isEqualTo("[:1 :1]");
            assertThat(line(node, "SMEMBERS integers")).isEqualTo("[$1 $2]");
            assertThat(line(node, "ZSCORE zset a")).isEqualTo("$1.5");
            assertThat(line(node, "HPEXPIRETIME hash FIELDS 2 a b"))
                    .isEqualTo("[:4000000000000 :-1]");
            assertThat(line(node, "XRANGE tuned - +")).isEqualTo("[[$1-1 [$a $b]]]");
            assertThat(line(node, "VGETATTR vectors e")).isEqualTo("${}");
            assertStream(node, "stream");
            assertThat(restore(node, "restored", fixture(version + "-stream"))).isEqualTo("+OK");
            assertStream(node, "restored");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "array, ARGET k 0, $x",
        "idmp, XLEN k, :1",
        "nack, XPENDING k g - + 1, [[$1-1 $ :-1 :1]]"
    })
    void givenDataOfRedis88_whenItIsRestoredCheckedOrLoaded_thenItIsThere(
            String name, String command, String reply) throws Exception {
        try (Node node = TestNodes.start(dir.resolve("running"))) {
            assertThat(restore(node, "k", fixture(name + "-payload"))).isEqualTo("+OK");
            assertThat(line(node, command)).isEqualTo(reply);
        }
        Path dump = Files.write(dir.resolve("dump.rdb"), fixture(name + "-file"));

        assertThat(
                        CheckRdb.run(
                                List.of(dump.toString()),
                                new PrintStream(new ByteArrayOutputStream(), true, UTF_8)))
                .isZero();
        try (Node node = TestNodes.ready(dir)) {
            assertThat(line(node, command)).isEqualTo(reply);
        }
    }

    /// Only a module can make such a key, so the file is made by hand: one kind of metadata with the number 5.
    @Test
    void givenKeyMetadata_whenItIsRead_thenTheKeyIsNamed() {
        byte[] file =
                HexFormat.of()
                        .parseHex("524544495330303133" + "f3016b6d6574020500" + "00016b0176ff");

        assertThatThrownBy(reader(file)::next)
                .isInstanceOf(RdbFormatException.class)
                .hasMessageContaining("the key 'k' has key metadata of a module");
    }

    /// Redis logs most commands as they were sent, so a later release may log such ones.
    @ParameterizedTest
    @ValueSource(strings = {"SET k v NEWOPTION w", "NEWCOMMAND k 0 x"})
    void givenAWriteThatDunlinLacks_whenTheAppendOnlyFileIsLoaded_thenTheNodeDoesNotStartWithoutIt(
            String command) throws Exception {
        Path files = Files.createDirectory(dir.resolve("appendonlydir"));
        Files.write(files.resolve("appendonly.aof.1.base.rdb"), fixture("8.8-all"));
        Files.writeString(
                files.resolve("appendonly.aof.manifest"),
                """
                file appendonly.aof.1.base.rdb seq 1 type b
                file appendonly.aof.1.incr.aof seq 1 type i startoffset 0
                """);
        String[] words = command.split(" ", -1);
        Files.writeString(
                files.resolve("appendonly.aof.1.incr.aof"), RespClient.request((Object[]) words));

        assertThatThrownBy(() -> TestNodes.ready(dir, "appendonly yes").close())
                .hasMessageContainingAll(
                        "command '" + words[0] + "'", "(first argument 'k')", "BGREWRITEAOF");
    }
}
