// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares replies with those that a server newer than the one beside the other tests gave. The files
/// list commands, each followed by its reply on a line that begins with a tab. That of HELLO is left out,
/// because it names the server. To record them again, start that server and run this test with
/// `-Dreplies.record=PORT`.
@CheckedNodes
class RecordedRepliesTest {
    private static final int RECORD = Integer.getInteger("replies.record", 0);
    private static final Path FOLDER = Path.of("src/test/resources/replies");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis-8.2.txt",
                "redis-8.2-vectors.txt",
                "redis-8.8-stream-lag.txt",
                "redis-8.8-json.txt",
                "redis-8.10.txt",
                "redisjson-2.8.txt",
                "valkey-9.1.txt",
                "redisbloom-bf.txt",
                "redisbloom-cms.txt",
                "redisbloom-topk.txt",
                "redisbloom-cf.txt",
                "redisbloom-tdigest.txt"
            })
    void repliesLikeTheRecordedServer(String file, @TempDir Path folder) throws Exception {
        List<String> lines = Files.readAllLines(FOLDER.resolve(file), ISO_8859_1);
        if (RECORD != 0) {
            List<String> recorded = replies(lines, RECORD);
            Files.write(FOLDER.resolve(file), recorded, ISO_8859_1);
            return;
        }
        try (Node node = TestNodes.start(folder)) {
            assertThat(replies(lines, node.port())).isEqualTo(lines);
        }
    }

    private static List<String> replies(List<String> lines, int port) throws IOException {
        List<String> result = new ArrayList<>();
        try (var client = new RespConnection(port)) {
            client.call("FLUSHALL");
            for (String line : lines) {
                if (line.startsWith("\t")) {
                    continue;
                }
                result.add(line);
                if (!line.isEmpty() && !line.startsWith("#")) {
                    client.sendRaw(line + "\r\n");
                    Reply reply = client.read();
                    if (!line.startsWith("HELLO")) {
                        result.add("\t" + reply);
                    }
                }
            }
        }
        return result;
    }
}
