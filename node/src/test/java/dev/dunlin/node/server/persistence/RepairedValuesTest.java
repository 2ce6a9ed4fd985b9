// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.line;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.node.tools.CheckRdb;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files that release 1.1.0 wrote and could not load; `release-1.1.0-unloadable.txt` says how they were made.
@CheckedNodes
class RepairedValuesTest {
    @TempDir private Path dir;

    @BeforeEach
    void unpack() throws IOException {
        try (var in = getClass().getResourceAsStream("/release-1.1.0-unloadable.txt")) {
            for (String line :
                    new String(requireNonNull(in).readAllBytes(), UTF_8).lines().toList()) {
                if (!line.startsWith("#")) {
                    String[] parts = line.split(" ", 2);
                    Path file = dir.resolve(parts[0]);
                    Files.createDirectories(file.getParent());
                    try (var content =
                            new GZIPInputStream(
                                    new ByteArrayInputStream(
                                            Base64.getDecoder().decode(parts[1])))) {
                        Files.copy(content, file);
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dump", "base", "log"})
    void givenItsFiles_whenANodeStarts_thenItHasAllValuesAndSavesThemConsistently(String form)
            throws Exception {
        try (Node node =
                TestNodes.ready(
                        dir.resolve(form),
                        form.equals("dump") ? "appendonly no" : "appendonly yes")) {
            assertThat(line(node, "DBSIZE")).isEqualTo(":8");
            assertThat(line(node, "TDIGEST.MAX heavy")).isEqualTo("$999");
            assertThat(line(node, "TDIGEST.QUANTILE means 0.5 0.9 0.95"))
                    .doesNotContain("nan", "inf");
            assertThat(line(node, "GET bits")).isEqualTo("$A");
            assertThat(line(node, "HEXPIRETIME fields FIELDS 2 a b"))
                    .isEqualTo("[:4000000000 :9223372036854776]");
            assertEntries(node, "lowered", 4, 5, 8);
            assertEntries(node, "above", 6, 7, 8, 9);
            assertCounter(node);
            ask(node, "CF.COMPACT", "cuckoo\n");
            for (int i = 0; i < 30; i++) {
                assertThat(ask(node, "CF.EXISTS", "cuckoo\n", "" + i)).isEqualTo(":1");
            }
            assertThat(line(node, "SAVE")).isEqualTo("+OK");
            assertThat(checkRdb(form)).doesNotContain("repaired");
        }
    }

    @Test
    void givenItsBaseOfCommands_whenANodeStarts_thenNoCommandFails() throws Exception {
        try (Node node = TestNodes.ready(dir.resolve("text"), "appendonly yes")) {
            assertEntries(node, "above", 6, 9);
            assertCounter(node);
        }
    }

    @Test
    void givenItsDump_whenChecked_thenEachRepairIsNamed() {
        assertThat(checkRdb("dump"))
                .contains(
                        "'means' had a t-digest",
                        "'cuckoo\\x0a' had a cuckoo filter",
                        "'above' had stream entries out of order",
                        "'above' had a stream entry above the last id",
                        "'lowered' had a stream whose last id",
                        "'counter' had a stream with a counter");
    }

    private String checkRdb(String form) {
        var out = new ByteArrayOutputStream();
        assertThat(
                        CheckRdb.run(
                                List.of(dir.resolve(form + "/dump.rdb").toString()),
                                new PrintStream(out, true, UTF_8)))
                .isZero();
        return out.toString(UTF_8);
    }

    private static void assertCounter(Node node) {
        assertEntries(node, "counter", 1, 2, 3);
        assertThat(line(node, "XINFO STREAM counter"))
                .contains("$entries-added :" + Long.MAX_VALUE, "$groups :2");
        assertThat(line(node, "XPENDING counter early")).startsWith("[:1 $2-0");
    }

    private static void assertEntries(Node node, String key, int... ids) {
        assertThat(line(node, "XRANGE " + key + " - +"))
                .isEqualTo(
                        IntStream.of(ids)
                                .mapToObj(id -> "[$" + id + "-0 [$f $v]]")
                                .collect(joining(" ", "[", "]")));
        assertThat(line(node, "XINFO STREAM " + key))
                .contains(
                        "$length :" + ids.length,
                        "$last-generated-id $" + ids[ids.length - 1],
                        "$recorded-first-entry-id $" + ids[0]);
    }

    @Test
    void givenAKeptKeyThatExpiredAtTimeZero_whenSaved_thenItStaysExpired() throws Exception {
        try (Node node = TestNodes.ready(dir, "import-mode yes")) {
            line(node, "SET k v");
            line(node, "PEXPIREAT k 0");
            line(node, "SAVE");
            assertThat(checkRdb(".")).contains("1 already expired");
        }
    }
}
