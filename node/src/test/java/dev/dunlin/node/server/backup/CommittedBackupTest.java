// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.backup;

import static dev.dunlin.node.server.LosslessCluster.TAG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What backups and imports read from the primary of a lossless shard is committed.
class CommittedBackupTest {
    @TempDir private Path dir;

    /// Syncs as a tool does.
    private static final class Reader implements AutoCloseable {
        private final Socket socket;
        private final StringBuilder received = new StringBuilder();
        private final String mark;

        Reader(int port, int rdbOnly) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(60_000);
            send("REPLCONF capa eof capa psync2 rdb-only " + rdbOnly);
            readUntil("+OK\r\n");
            send("PSYNC ? -1");
            readUntil("$EOF:");
            mark = readUntil("\r\n").strip();
        }

        void send(String command) throws IOException {
            socket.getOutputStream().write((command + "\r\n").getBytes(ISO_8859_1));
        }

        String readUntil(String text) throws IOException {
            received.setLength(0);
            while (received.indexOf(text) < 0) {
                int next = socket.getInputStream().read();
                assertThat(next).as("a byte before %s", text).isNotNegative();
                received.append((char) next);
            }
            return received.toString();
        }

        String untilClosed() throws IOException {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Test
    void givenAnUncommittedWrite_whenToolsSync_thenTheyGetItAfterTheCommitOrNever()
            throws Exception {
        try (var cluster = new LosslessCluster(dir, "always")) {
            cluster.form();
            cluster.keepSlowReplicas();
            int port = cluster.port(0);
            try (var writer = cluster.connect(0);
                    var operator = cluster.connect(3);
                    var follower = new Reader(port, 0)) {
                follower.readUntil(follower.mark);
                follower.send("REPLCONF ACK 0");

                writeUncommitted(cluster, writer, "late");
                try (var backup = new Reader(port, 1)) {
                    backup.readUntil("late");
                    cluster.disk(3).syncMayEnd.countDown();
                    assertThat(writer.reply()).isEqualTo("+OK");
                    assertThat(backup.untilClosed()).endsWith(backup.mark);
                    follower.readUntil("late");
                }

                writeUncommitted(cluster, writer, "doomed");
                try (var backup = new Reader(port, 1)) {
                    backup.readUntil("doomed");
                    operator.send("CLUSTER FAILOVER FORCE\r\n");
                    assertThat(backup.untilClosed()).doesNotContain(backup.mark);
                    assertThat(follower.untilClosed()).doesNotContain("doomed");
                }
            }
        }
    }

    private static void writeUncommitted(
            LosslessCluster cluster, RawConnection writer, String value) {
        cluster.disk(3).syncMayEnd = new CountDownLatch(1);
        writer.send("SET " + TAG + " " + value + "\r\n");
        Await.until("the write has run", () -> !cluster.status(0, "uncommitted_bytes").equals("0"));
    }
}
