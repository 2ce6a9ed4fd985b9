// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.info;
import static dev.dunlin.node.server.TestNodes.line;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files of a lossless shard that release 03b7e32b has written; `release-03b7e32b-files.txt` says how.
class ReleaseFilesTest {
    private static final int NODES = 3;
    private static final int WRITTEN_PORT_BASE = 19500;
    private static final int BUS_PORT_OFFSET = 10_000;
    private static final int SECONDS = 60;

    /// Commands and their replies. `@` stands for the prefix of the keys.
    private static final String READS =
            """
            GET @string -> $value
            PEXPIRETIME @expiring -> :4000000000000
            LRANGE @list 0 -1 -> [$a $b]
            SMISMEMBER @set a b -> [:1 :1]
            ZSCORE @zset a -> $1.5
            HPEXPIRETIME @hash FIELDS 2 a b -> [:4000000000000 :-1]
            ARGET @array 5 -> $x
            XLEN @idmp -> :1
            XPENDING @nack g - + 1 -> [[$1-1 $ :-1 :1]]
            VGETATTR @vectors e -> ${}
            BF.EXISTS @bloom a -> :1
            CF.EXISTS @cuckoo a -> :1
            CMS.QUERY @cms a -> [:3]
            TOPK.QUERY @topk a -> [:1]
            TDIGEST.MAX @digest -> $4
            """;

    @TempDir private Path dir;
    private final List<Integer> ports = new ArrayList<>();
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    /// Unpacks the files. Only the ports in nodes.conf are changed, to free ones.
    @BeforeEach
    void unpack() throws IOException {
        for (int i = 0; i < NODES; i++) {
            ports.add(Ports.free());
        }
        try (var in = getClass().getResourceAsStream("/release-03b7e32b-files.txt")) {
            for (String line :
                    new String(requireNonNull(in).readAllBytes(), ISO_8859_1).lines().toList()) {
                if (!line.startsWith("#")) {
                    String[] parts = line.split(" ", 2);
                    String content = new String(HexFormat.of().parseHex(parts[1]), ISO_8859_1);
                    Path file = dir.resolve(parts[0]);
                    Files.createDirectories(file.getParent());
                    Files.writeString(
                            file,
                            parts[0].contains("nodes.conf") ? withFreePorts(content) : content,
                            ISO_8859_1);
                }
            }
        }
    }

    private String withFreePorts(String nodesConf) {
        return Pattern.compile(":(\\d+)@\\d+")
                .matcher(nodesConf)
                .replaceAll(found -> {
                    int port = ports.get(Integer.parseInt(found.group(1)) - WRITTEN_PORT_BASE);
                    return ":" + port + "@" + (port + BUS_PORT_OFFSET);
                });
    }

    @Test
    void givenItsDumpFile_whenANodeStarts_thenItHasAllValues() throws Exception {
        assertHasAllValues(nodes.keep(TestNodes.ready(dir.resolve("0"))));
    }

    @Test
    void givenItsLosslessShard_whenItStartsTwice_thenItServesAllValuesAndItsStoredConfiguration()
            throws Exception {
        for (int i = 0; i < NODES; i++) {
            Files.delete(dir.resolve(i + "/dump.rdb"));
        }
        for (int run = 1; run <= 2; run++) {
            Node primary = startShard();

            assertHasAllValues(primary);
            // The second run reads a file that both releases have written to.
            assertThat(line(primary, "HINCRBY base:hash runs 1")).isEqualTo(":" + run);
            assertThat(info(primary, "durability_losses_accepted")).isEqualTo("0");
            for (Node node : nodes) {
                assertThat(info(node, "stored_configuration_version")).isEqualTo("2");
                assertThat(info(node, "maxmemory_policy")).isEqualTo("volatile-ttl");
                assertThat(line(node, "AUTH app secret")).isEqualTo("+OK");
            }
            nodes.close();
        }
    }

    /// {@return the primary, once all nodes are in sync}
    private Node startShard() throws Exception {
        for (int i = 0; i < NODES; i++) {
            nodes.add(
                    TestNodes.start(
                            dir.resolve(Integer.toString(i)),
                            "port " + ports.get(i),
                            "cluster-enabled yes",
                            "cluster-voters all",
                            "cluster-node-timeout 4000",
                            "repl-diskless-sync-delay 0",
                            "appendonly yes",
                            "appendfsync always"));
        }
        for (Node node : nodes) {
            node.ready().get(SECONDS, TimeUnit.SECONDS);
        }
        Await.until(
                "the shard serves with all its members",
                () ->
                        nodes.stream()
                                        .allMatch(node ->
                                                TestNodes.isOk(node)
                                                        && has(node, "durability_in_sync", "1"))
                                && nodes.stream().anyMatch(ReleaseFilesTest::serves));
        return nodes.stream().filter(ReleaseFilesTest::serves).findFirst().orElseThrow();
    }

    private static boolean serves(Node node) {
        return has(node, "role", "master") && has(node, "durability_state", "ok");
    }

    private static boolean has(Node node, String field, String value) {
        return value.equals(info(node, field));
    }

    private static void assertHasAllValues(Node node) {
        assertThat(line(node, "DBSIZE")).isEqualTo(":" + 2 * READS.lines().count());
        for (String prefix : List.of("base:", "incr:")) {
            for (String line : READS.replace("@", prefix).lines().toList()) {
                String[] parts = line.split(" -> ", 2);
                assertThat(line(node, parts[0])).as(parts[0]).isEqualTo(parts[1]);
            }
        }
        assertThat(line(node, "FCALL answer 1 k")).isEqualTo(":2");
    }
}
