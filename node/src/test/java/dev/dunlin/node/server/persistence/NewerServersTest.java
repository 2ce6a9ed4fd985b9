// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.RawConnection.once;
import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.line;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Files, payloads and configuration of Redis 8.10 and Valkey 9.2, built from their descriptions.
class NewerServersTest {
    private static final String PROTECTED = "cluster-bus-port-protected-mode";

    @TempDir private Path dir;

    @Test
    void givenTemplateHashes_whenLoadedAndRestored_thenRedis70CanReplicateThem() throws Exception {
        String file = "REDIS0015\362\7\2\1a\1b\40\4file\7\1x\1y\377" + "\0".repeat(8);
        Files.writeString(dir.resolve("dump.rdb"), file, ISO_8859_1);
        byte[] value = "\37\1\2\1a\1b\1x\1y\17\0".getBytes(ISO_8859_1);
        var payload =
                ByteBuffer.allocate(value.length + Crc64.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        payload.put(value).putLong(Crc64.update(Crc64.START, value, 0, value.length));
        try (Node node = TestNodes.ready(dir, "repl-diskless-sync-delay 0");
                var client = new RespConnection(node.port());
                var redis = Judge.REDIS_7_0.start(Files.createDirectory(dir.resolve("redis")))) {
            once(redis.port(), "REPLICAOF", "127.0.0.1", "" + node.port());
            Await.until(
                    "it has the first",
                    () -> once(redis.port(), "HMGET", "file", "a", "b").equals("[$x $y]"));

            assertThat(
                            client.call(
                                            "RESTORE",
                                            "sent",
                                            "0",
                                            new String(payload.array(), ISO_8859_1))
                                    .text())
                    .isEqualTo("OK");

            Await.until(
                    "it has the second",
                    () -> once(redis.port(), "HMGET", "sent", "a", "b").equals("[$x $y]"));
        }
    }

    @Test
    void givenNewDirectivesAndAclNames_whenUsed_thenTheyAreAccepted() throws Exception {
        try (Node node =
                TestNodes.clustered(
                        dir,
                        PROTECTED + " no",
                        "backupdirname backupdir",
                        "backup-sealed-ttl 0",
                        "hash-min-template-entries 4",
                        "hash-rdb-load-min-template-entries 4",
                        "tls-groups X25519",
                        "repl-compression lz4",
                        "cluster-replica-priority 3",
                        "rdbcompression lz4")) {
            assertThat(line(node, "CONFIG GET rdbcompression")).isEqualTo("[$rdbcompression $yes]");
            assertThat(line(node, "ACL SETUSER app -backup +himport|set +acl|roles +lmovem"))
                    .isEqualTo("+OK");
            assertThat(line(node, "ACL DRYRUN app ACL LIST")).contains("no permissions");
            assertThat(line(node, "CONFIG SET " + PROTECTED + " yes"))
                    .contains("needs tls-cluster");
        }
    }

    @Test
    void givenAProtectedBus_whenItHasNeitherTlsNorASecret_thenThatIsRefused() throws Exception {
        assertThatThrownBy(() -> TestNodes.clustered(dir, PROTECTED + " yes"))
                .hasStackTraceContaining("needs tls-cluster");

        Path secret = Files.writeString(dir.resolve("secret"), "s".repeat(40));
        try (Node node =
                TestNodes.clustered(dir, PROTECTED + " yes", "cluster-bus-secret-file " + secret)) {
            assertThat(ask(node, "CONFIG", "SET", "cluster-bus-secret-file", ""))
                    .contains("needs tls-cluster");
            assertThat(line(node, "CONFIG GET cluster-bus-secret-file"))
                    .contains(secret.toString());
        }
    }
}
