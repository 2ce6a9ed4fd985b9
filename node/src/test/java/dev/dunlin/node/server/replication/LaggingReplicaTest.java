// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients write more during a full sync than the primary may keep in memory.
class LaggingReplicaTest {
    private static final int MB = 1 << 20;
    private static final String VALUE = "v".repeat(MB);

    @TempDir private Path dir;
    @AutoClose private Node primary;
    @AutoClose private Node replica;

    private Node node(String name) throws Exception {
        return TestNodes.ready(
                dir.resolve(name),
                "enable-debug-command",
                "yes",
                "repl-diskless-sync-delay",
                "0",
                "rdbcompression",
                "no");
    }

    @BeforeEach
    void start() throws Exception {
        primary = node("primary");
        replica = node("replica");
    }

    private void set(String directive, String value) {
        assertThat(ask(primary, "CONFIG", "SET", directive, value)).isEqualTo("+OK");
    }

    /// The data set is larger than the sockets' buffers, so the sync stops in its middle.
    private HeldLink beginSync() throws IOException {
        set("client-output-buffer-limit", "replica 8mb 1mb 30");
        set("repl-backlog-size", "1mb");
        for (int i = 0; i < 16; i++) {
            ask(primary, "SET", "old" + i, VALUE);
        }
        var link = new HeldLink(primary.port());
        ask(replica, "REPLICAOF", "127.0.0.1", Integer.toString(link.server.getLocalPort()));
        link.accept();
        Await.until("the sync runs", () -> info(primary, "slave0").contains("send_bulk"));
        return link;
    }

    /// Writes no faster than the disk, however busy that is.
    private void write(int megabytes) {
        for (int i = 0; i < megabytes; i++) {
            assertThat(ask(primary, "RPUSH", "new", i + VALUE)).startsWith(":");
            Await.until("the log has left memory", () -> backlogBytes() < 6 * MB);
        }
    }

    private void assertSynced(Node node) {
        TestNodes.awaitLink(node);
        Await.until(
                "the replica has all",
                () -> info(node, "slave_repl_offset").equals(info(primary, "master_repl_offset")));
        assertThat(ask(node, "DEBUG", "DIGEST")).isEqualTo(ask(primary, "DEBUG", "DIGEST"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void givenASlowSyncAndAWaitingOne_whenClientsWrite_thenTheyAreServedAndEachSyncsOnce(
            String diskless) throws Exception {
        set("repl-diskless-sync", diskless);
        try (HeldLink link = beginSync();
                Node second = node("second")) {
            ask(second, "REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
            TestNodes.awaitInfo(primary, "connected_slaves", "2");

            write(20);

            assertThat(info(primary, "slave0")).contains("send_bulk");
            link.resume();
            assertSynced(replica);
            assertSynced(second);
            assertThat(info(primary, "sync_full")).isEqualTo("2");
            TestNodes.awaitInfo(primary, "repl_spill_bytes", "0");
        }
    }

    @Test
    void givenTooLowASpillLimit_whenTheSyncFails_thenBothSayWhyUntilASyncSucceeds()
            throws Exception {
        try (HeldLink link = beginSync()) {
            set("repl-spill-limit", "10mb");

            write(12);

            TestNodes.awaitInfo(primary, "connected_slaves", "0");
            assertThat(ask(primary, "INFO", "replication"))
                    .contains("replica_dropped_0:addr=127.0.0.1:", ",reason=spill_limit,detail=");
            link.resume();
            Await.until("it notices", () -> ask(replica, "INFO").contains("master_sync_error:"));
            link.accept();
            assertSynced(replica);
            assertThat(ask(replica, "INFO")).doesNotContain("master_sync_error");
            Await.until("it is forgotten", () -> !ask(primary, "INFO").contains("replica_dropped"));
        }
    }

    @Test
    void givenTheDefaultBacklog_whenAReplicaMissesSomeMegabytes_thenItNeedsNoFullSync() {
        TestNodes.follow(replica, primary.port());
        assertSynced(replica);
        ask(replica, "CONFIG", "SET", "masterauth", "wrong");
        ask(primary, "CLIENT", "KILL", "TYPE", "replica");
        for (int i = 0; i < 8; i++) {
            ask(primary, "SET", "missed" + i, VALUE);
        }

        ask(replica, "CONFIG", "SET", "masterauth", "");

        assertSynced(replica);
        assertThat(info(primary, "sync_full")).isEqualTo("1");
    }

    @Test
    void givenTheFileOfAnInterruptedSync_whenTheNextSyncBegins_thenOnlyItsOwnIsDeleted()
            throws Exception {
        Path own = Files.createFile(dir.resolve("replica/temp-sync-" + replica.port() + "-1.rdb"));
        Path other = Files.createFile(dir.resolve("replica/temp-sync-1-1.rdb"));

        TestNodes.follow(replica, primary.port());

        assertSynced(replica);
        assertThat(own).doesNotExist();
        assertThat(other).exists();
    }

    /// Short keys are freed more slowly than long ones are loaded.
    @Test
    void givenAReplicaWithData_whenItLoadsAFullSync_thenItHasFreedTheOldDataBefore() {
        assertThat(ask(replica, "DEBUG", "POPULATE", "300000")).isEqualTo("+OK");
        ask(primary, "SET", "k", VALUE);

        ask(replica, "REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));

        Await.until(
                "the data set is loaded",
                () -> {
                    String info = ask(replica, "INFO");
                    if (info.contains("db0:keys=1,")) {
                        assertThat(info.lines()).contains("lazyfree_pending_objects:0");
                    }
                    return info.contains("master_link_status:up");
                });
    }

    /// Passes on the handshake and the start of the data set, and the rest after [#resume].
    private static final class HeldLink implements AutoCloseable {
        private static final int BUFFER_BYTES = 64 << 10;

        final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        private final Semaphore allowedBytes = new Semaphore(BUFFER_BYTES);
        private final List<Socket> sockets = new ArrayList<>();
        private final int primaryPort;

        HeldLink(int primaryPort) throws IOException {
            this.primaryPort = primaryPort;
            server.setSoTimeout(60_000);
        }

        void accept() throws IOException {
            Socket toReplica = server.accept();
            var toPrimary = new Socket();
            sockets.addAll(List.of(toReplica, toPrimary));
            toPrimary.setReceiveBufferSize(4 * BUFFER_BYTES);
            toPrimary.connect(new InetSocketAddress(server.getInetAddress(), primaryPort));
            Thread.ofVirtual().start(() -> copy(toPrimary, toReplica, allowedBytes));
            Thread.ofVirtual().start(() -> copy(toReplica, toPrimary, new Semaphore(MB)));
        }

        void resume() {
            allowedBytes.release(500 * MB);
        }

        private static void copy(Socket from, Socket to, Semaphore allowed) {
            byte[] buffer = new byte[BUFFER_BYTES];
            try (from;
                    to) {
                for (int count = 0; count >= 0; count = from.getInputStream().read(buffer)) {
                    allowed.acquireUninterruptibly(count);
                    to.getOutputStream().write(buffer, 0, count);
                }
            } catch (IOException closed) {
                // One side has gone, and the other is closed too.
            }
        }

        @Override
        public void close() throws IOException {
            resume();
            server.close();
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"noeviction", "volatile-lru"})
    void givenTheDefaultBacklog_whenKeysNeedItsMemory_thenItShrinksAndNoWriteIsRefused(
            String policy) {
        set("maxmemory", "256mb");
        set("maxmemory-policy", policy);
        ask(replica, "REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
        TestNodes.awaitLink(replica);
        ask(replica, "REPLICAOF", "NO", "ONE");
        TestNodes.awaitInfo(primary, "connected_slaves", "0");
        for (int i = 0; i < 10; i++) {
            ask(primary, "SET", "small", VALUE);
        }
        assertThat(backlogBytes()).isBetween(8L * MB, 9L * MB);

        ask(primary, "SETRANGE", "large", Integer.toString(250 * MB), "x");

        Await.until("the backlog has shrunk", () -> backlogBytes() < 6 * MB);
        assertThat(ask(primary, "SET", "other", "value")).isEqualTo("+OK");
    }

    private long backlogBytes() {
        return Long.parseLong(info(primary, "repl_backlog_histlen"));
    }
}
