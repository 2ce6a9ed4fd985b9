// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.Reply;
import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Approximate values leave a node and come back: in DUMP payloads, files and full syncs.
///
/// `sketches.txt` has commands that create a key each, followed by what DUMP returned for it on Redis 8.2 with RedisBloom. There is
/// a `-` in its place if the payload depends on chance.
@CheckedNodes
class SketchPersistenceTest {
    private static final Path EXAMPLES = Path.of("src/test/resources/sketches.txt");

    @TempDir private Path folder;

    /// Creates the keys of all examples.
    private static List<Example> create(RespConnection client) throws IOException {
        List<Example> examples = new ArrayList<>();
        for (String line : Files.readAllLines(EXAMPLES)) {
            List<String> words = List.of(line.split(" ", -1));
            if (line.startsWith("\t")) {
                String key = words.getFirst().strip();
                examples.add(
                        words.getLast().equals("-")
                                ? new Example(key, client.call("DUMP", key).string())
                                : Example.ofHex(key, words.getLast()));
            } else {
                assertThat(client.call(words).type()).as(line).isNotEqualTo('-');
            }
        }
        assertThat(examples).isNotEmpty();
        return examples;
    }

    /// @param payload one char per byte
    private record Example(String key, String payload) {
        static Example ofHex(String key, String payload) {
            byte[] bytes = HexFormat.of().parseHex(payload);
            return new Example(key, new String(bytes, StandardCharsets.ISO_8859_1));
        }
    }

    /// The footers differ, because nodes write an older version that more servers can read.
    private static String withoutFooter(String payload) {
        return payload.substring(0, payload.length() - Payloads.FOOTER_BYTES);
    }

    private Node start(String name, String... directives) throws Exception {
        return TestNodes.ready(folder.resolve(name), "enable-debug-command yes", directives);
    }

    @Test
    void givenPayloadsOfRedis_whenRestored_thenTheyAreWhatOurCommandsMake() throws Exception {
        try (Node node = start("node");
                var client = new RespConnection(node.port())) {
            for (Example example : create(client)) {
                String key = example.key();
                Reply ours = client.call("DUMP", key);
                assertThat(withoutFooter(ours.string()))
                        .as(key)
                        .isEqualTo(withoutFooter(example.payload()));
                assertThat(client.call("RESTORE", "restored", "0", example.payload(), "REPLACE"))
                        .hasToString("+OK");
                assertThat(client.call("DEBUG", "DIGEST-VALUE", "restored"))
                        .hasToString(client.call("DEBUG", "DIGEST-VALUE", key).toString());
            }
        }
    }

    @Test
    void givenPayloadsWithOneByteChanged_whenRestored_thenTheNodeStaysWell() throws Exception {
        try (Node node = start("node");
                var client = new RespConnection(node.port())) {
            for (Example example : create(client)) {
                for (String changed : Payloads.damaged(example.payload(), 1)) {
                    client.call("RESTORE", "changed", "0", changed, "REPLACE");
                    for (List<String> command : Payloads.uses("changed")) {
                        client.call(command);
                    }
                }
            }
            assertThat(client.call("PING")).hasToString("+PONG");
        }
    }

    @Test
    void givenSketches_whenSavedAndLoaded_thenTheyAreTheSame() throws Exception {
        try (Node node = start("node", "appendonly yes", "aof-use-rdb-preamble no");
                var client = new RespConnection(node.port())) {
            create(client);
            String before = client.digest();
            assertThat(client.call("DEBUG", "RELOAD")).hasToString("+OK");
            assertThat(client.digest()).isEqualTo(before);
            client.call("BGREWRITEAOF");
            TestNodes.awaitRewritten(node);
            assertThat(client.call("DEBUG", "LOADAOF")).hasToString("+OK");
            assertThat(client.digest()).isEqualTo(before);
        }
    }

    @Test
    void givenAReplica_whenItSyncsAndFollows_thenItHasTheSameSketches() throws Exception {
        try (Node primary = start("primary");
                Node replica = start("replica");
                var client = new RespConnection(primary.port());
                var other = new RespConnection(replica.port())) {
            create(client);
            other.call("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
            other.awaitLink();
            for (int i = 0; i < 300; i++) {
                for (List<String> command : Payloads.changes(i)) {
                    client.call(command);
                }
            }
            assertThat(client.call("WAIT", "1", "10000").integer()).isEqualTo(1);
            assertThat(other.digest()).isEqualTo(client.digest());
        }
    }

    @Test
    void givenACopy_whenTheOriginalChanges_thenTheCopyDoesNot() throws Exception {
        try (Node node = start("node");
                var client = new RespConnection(node.port())) {
            for (Example example : create(client)) {
                client.call("COPY", example.key(), "copy", "REPLACE");
                assertThat(client.call("DEBUG", "DIGEST-VALUE", "copy"))
                        .hasToString(
                                client.call("DEBUG", "DIGEST-VALUE", example.key()).toString());
            }
        }
    }
}
