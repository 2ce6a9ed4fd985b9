// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.vector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.Reply;
import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.command.sketch.Payloads;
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
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Vector sets leave a node and come back: in DUMP payloads, files and full syncs.
///
/// `vector-sets.txt` has commands that create a key each, followed by what DEBUG DIGEST-VALUE and DUMP returned for it on Redis 8.2.
@CheckedNodes
class VectorSetPersistenceTest {
    private static final Path EXAMPLES = Path.of("src/test/resources/vector-sets.txt");

    @TempDir private Path folder;

    /// @param payload one char per byte
    private record Example(String key, String digest, String payload) {}

    private static List<Example> create(RespConnection client) throws IOException {
        List<Example> examples = new ArrayList<>();
        for (String line : Files.readAllLines(EXAMPLES)) {
            List<String> words = List.of(line.strip().split(" ", -1));
            if (line.startsWith("\t")) {
                byte[] payload = HexFormat.of().parseHex(words.get(2));
                examples.add(
                        new Example(
                                words.get(0),
                                words.get(1),
                                new String(payload, StandardCharsets.ISO_8859_1)));
            } else {
                assertThat(client.call(words)).as(line).hasToString(":1");
            }
        }
        return examples;
    }

    private static String digestOf(RespConnection client, String key) throws IOException {
        String reply = client.call("DEBUG", "DIGEST-VALUE", key).toString();
        return reply.replaceAll("[^0-9a-f]", "");
    }

    private Node start(String name, String... directives) throws Exception {
        return TestNodes.ready(folder.resolve(name), "enable-debug-command yes", directives);
    }

    private static void assertWellLinked(RespConnection client, String key) throws IOException {
        long size = client.call("VCARD", key).integer();
        Reply found = client.call("VSIM", key, "ELE", "e1", "COUNT", "1000", "EF", "1000");
        assertThat(found.toString().split(", ", -1)).hasSize((int) size);
    }

    @Test
    void givenPayloadsOfRedis_whenRestored_thenTheyAreWhatOurCommandsMake() throws Exception {
        try (Node node = start("node");
                var client = new RespConnection(node.port())) {
            for (Example example : create(client)) {
                String key = example.key();
                assertThat(digestOf(client, key)).as(key).isEqualTo(example.digest());
                assertThat(client.call("RESTORE", "restored", "0", example.payload(), "REPLACE"))
                        .hasToString("+OK");
                assertThat(digestOf(client, "restored")).as(key).isEqualTo(example.digest());
                assertWellLinked(client, "restored");
                String ours = client.call("DUMP", key).string();
                assertThat(client.call("RESTORE", "restored", "0", ours, "REPLACE"))
                        .hasToString("+OK");
                assertThat(digestOf(client, "restored")).as(key).isEqualTo(example.digest());
            }
        }
    }

    @Test
    void givenPayloadsWithOneByteChanged_whenRestored_thenTheNodeStaysWell() throws Exception {
        try (Node node = start("node");
                var client = new RespConnection(node.port())) {
            for (Example example : create(client)) {
                for (String changed : Payloads.damaged(example.payload(), 3)) {
                    client.call("RESTORE", "changed", "0", changed, "REPLACE");
                    client.call("VSIM", "changed", "ELE", "e1", "EF", "3", "COUNT", "2");
                    client.call("VADD", "changed", "VALUES", "4", "1", "2", "3", "4", "new");
                    client.call("VREM", "changed", "e1");
                    client.call("VREM", "changed", "e2");
                    client.call("DUMP", "changed");
                }
            }
            assertThat(client.call("PING")).hasToString("+PONG");
        }
    }

    @Test
    void givenVectorSets_whenSavedAndLoaded_thenTheyAreTheSame() throws Exception {
        try (Node node = start("node", "appendonly yes", "aof-use-rdb-preamble no");
                var client = new RespConnection(node.port())) {
            create(client);
            add(client, "large", 700, new Random(1));
            String before = client.digest();
            assertThat(client.call("DEBUG", "RELOAD")).hasToString("+OK");
            assertThat(client.digest()).isEqualTo(before);
            client.call("BGREWRITEAOF");
            // The snapshot must show the sets as they were, while their elements and links change.
            change(client, "large", 300, new Random(2));
            String after = client.digest();
            TestNodes.awaitRewritten(node);
            assertThat(client.call("DEBUG", "LOADAOF")).hasToString("+OK");
            assertThat(client.digest()).isEqualTo(after);
        }
    }

    @Test
    void givenAReplica_whenItSyncsAndFollows_thenItHasTheSameSets() throws Exception {
        try (Node primary = start("primary");
                Node replica = start("replica");
                var client = new RespConnection(primary.port());
                var other = new RespConnection(replica.port())) {
            create(client);
            add(client, "large", 700, new Random(1));
            other.call("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
            change(client, "large", 300, new Random(2));
            other.awaitLink();
            change(client, "large", 100, new Random(3));
            add(client, "new", 100, new Random(4));
            assertThat(client.call("WAIT", "1", "10000").integer()).isEqualTo(1);
            assertThat(other.digest()).isEqualTo(client.digest());
            // What was built from the same commands has the same graph.
            assertThat(other.call("VLINKS", "new", "e7"))
                    .hasToString(client.call("VLINKS", "new", "e7").toString());
        }
    }

    @Test
    void givenACopy_whenTheOriginalChanges_thenTheCopyDoesNot() throws Exception {
        try (Node node = start("node");
                var client = new RespConnection(node.port())) {
            for (Example example : create(client)) {
                client.call("COPY", example.key(), "copy", "REPLACE");
                client.call("VREM", example.key(), "e2");
                client.call("VSETATTR", example.key(), "e1", "changed");
                assertThat(digestOf(client, "copy")).isEqualTo(example.digest());
                assertWellLinked(client, "copy");
                client.call("DEL", example.key());
                assertThat(digestOf(client, "copy")).isEqualTo(example.digest());
            }
        }
    }

    private static void add(RespConnection client, String key, int count, Random random)
            throws IOException {
        for (int i = 0; i < count; i++) {
            put(client, key, i, random);
        }
    }

    private static void change(RespConnection client, String key, int count, Random random)
            throws IOException {
        for (int i = 0; i < count; i++) {
            String element = "e" + random.nextInt(900);
            switch (random.nextInt(3)) {
                case 0 -> client.call("VREM", key, element);
                case 1 -> client.call("VSETATTR", key, element, "a".repeat(random.nextInt(50)));
                default -> put(client, key, random.nextInt(900), random);
            }
        }
    }

    private static void put(RespConnection client, String key, int element, Random random)
            throws IOException {
        List<String> command = new ArrayList<>(List.of("VADD", key, "VALUES", "6"));
        for (int i = 0; i < 6; i++) {
            command.add(Double.toString(random.nextGaussian()));
        }
        command.add("e" + element);
        client.call(command);
    }
}
