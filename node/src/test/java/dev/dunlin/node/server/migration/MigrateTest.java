// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A key on its way to another node: a write that came in between would be lost when the key is deleted here.
class MigrateTest {
    private static final int NOT_YET_MS = 50;

    @TempDir private Path dir;
    @AutoClose private Node node;
    @AutoClose private RawConnection mover;
    @AutoClose private RawConnection other;

    /// The test answers here in place of the other node.
    @AutoClose private ServerSocket target;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir);
        mover = new RawConnection(node.port());
        other = new RawConnection(node.port());
        target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET k new\r\n",
                "MULTI\r\nSET k new\r\nEXEC\r\n",
                "SELECT 1\r\nMULTI\r\nSELECT 0\r\nSET k new\r\nEXEC\r\n",
                "EVAL \"return redis.call('set','k','new')\" 0\r\n",
                "EVAL \"return redis.call('set','k','new')\" 1 another\r\n",
                "SELECT 1\r\nSWAPDB 0 1\r\nSWAPDB 0 1\r\nSELECT 0\r\nSET k new\r\n"
            })
    void givenAKeyUnderWay_whenWritten_thenTheWriteComesAfterTheMove(String commands)
            throws Exception {
        try (var writer = new RawConnection(node.port())) {
            assertThat(mover.call("SET", "k", "old")).isEqualTo("+OK");
            mover.send("MIGRATE 127.0.0.1 " + target.getLocalPort() + " k 0 10000\r\n");
            try (Socket connection = target.accept()) {
                assertThat(connection.getInputStream().read()).isEqualTo('*');
                writer.send(commands + "ECHO written\r\n");
                assertThat(other.call("GET", "another")).as("others go on").isEqualTo("$-1");
                assertThat(wrote(writer)).isFalse();

                connection.getOutputStream().write("+OK\r\n".getBytes(StandardCharsets.US_ASCII));

                assertThat(mover.reply()).isEqualTo("+OK");
                for (String reply = ""; !reply.endsWith("written"); reply = writer.reply()) {
                    assertThat(reply).doesNotStartWith("-");
                }
                assertThat(other.call("GET", "k")).isEqualTo("$new");
            }
        }
    }

    private static void take(Socket connection, String reply) throws Exception {
        byte[] some = new byte[1024];
        assertThat(connection.getInputStream().read(some)).isPositive();
        connection.getOutputStream().write(reply.getBytes(StandardCharsets.US_ASCII));
    }

    /// Whoever moves slots sends a few keys at a time.
    @Test
    void givenAConnection_whenMoreKeysFollow_thenItIsUsedAgainUntilTheTargetClosesIt()
            throws Exception {
        target.setSoTimeout(10_000);
        String where = "MIGRATE 127.0.0.1 " + target.getLocalPort() + " ";
        mover.call("MSET", "a", "1", "b", "2", "c", "3", "d", "4");
        mover.send(where + "a 0 10000\r\n");
        try (Socket connection = target.accept()) {
            take(connection, "+OK\r\n");
            assertThat(mover.reply()).isEqualTo("+OK");
            mover.send(where + "b 0 10000\r\n");
            take(connection, "+OK\r\n");
            assertThat(mover.reply()).isEqualTo("+OK");

            mover.send(where + "c 0 10000\r\n");
            assertThat(connection.getInputStream().read()).isEqualTo('*');
        }
        try (Socket another = target.accept()) {
            take(another, "+OK\r\n");
            assertThat(mover.reply()).isEqualTo("+OK");
            mover.send(where + "d 3 10000\r\n");
            try (Socket ofAnotherDatabase = target.accept()) {
                take(ofAnotherDatabase, "+OK\r\n+OK\r\n");
                assertThat(mover.reply()).isEqualTo("+OK");
            }
        }
        assertThat(mover.call("DBSIZE")).isEqualTo(":0");
    }

    @Test
    void givenSeveralKeys_whenTheTargetRefusesOne_thenOnlyTheOthersLeave() throws Exception {
        try (var second = TestNodes.start(dir.resolve("second"));
                var there = new RawConnection(second.port())) {
            there.call("SET", "b", "theirs");
            mover.call("MSET", "a", "1", "b", "2", "c", "3");

            mover.send("MIGRATE 127.0.0.1 " + second.port() + " \"\" 0 10000 KEYS a b c\r\n");

            assertThat(mover.reply())
                    .startsWith("-ERR Target instance replied with error: BUSYKEY");
            assertThat(mover.call("KEYS", "*")).isEqualTo("[$b]");
            assertThat(mover.call("GET", "b")).isEqualTo("$2");
            assertThat(there.call("GET", "b")).isEqualTo("$theirs");
            assertThat(there.call("GET", "c")).isEqualTo("$3");
        }
    }

    /// The target has the key then, and so has this shard: its new primary was never told to delete it.
    @Test
    void givenAKeyUnderWay_whenTheNodeBecomesAReplica_thenItKeepsTheKey() throws Exception {
        other.call("SET", "k", "old");
        mover.send("MIGRATE 127.0.0.1 " + target.getLocalPort() + " k 0 10000\r\n");
        try (Socket connection = target.accept()) {
            assertThat(connection.getInputStream().read()).isEqualTo('*');

            other.call("REPLICAOF", "127.0.0.1", Integer.toString(Ports.free()));
            assertThat(mover.reply()).startsWith("-UNBLOCKED force unblock");
            // Back again, before the target has answered.
            other.call("REPLICAOF", "NO", "ONE");
            connection.getOutputStream().write("+OK\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(connection.getInputStream().readAllBytes()).isNotEmpty();
            assertThat(other.call("GET", "k")).isEqualTo("$old");
        }
    }

    /// During a failover, for example, a replica takes over what the log had when the pause began.
    @Test
    void givenPausedWrites_whenAKeyArrives_thenItIsDeletedAfterThePause() throws Exception {
        other.call("SET", "k", "old");
        mover.send("MIGRATE 127.0.0.1 " + target.getLocalPort() + " k 0 10000\r\n");
        try (Socket connection = target.accept()) {
            assertThat(connection.getInputStream().read()).isEqualTo('*');
            other.call("CLIENT", "PAUSE", "100000", "WRITE");
            connection.getOutputStream().write("+OK\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(mover.hasReplyWithin(NOT_YET_MS)).isFalse();
            assertThat(other.call("DBSIZE")).isEqualTo(":1");

            other.call("CLIENT", "UNPAUSE");
            assertThat(mover.reply()).isEqualTo("+OK");
            assertThat(other.call("DBSIZE")).isEqualTo(":0");
        }
    }

    /// {@return whether the last reply has come}
    private static boolean wrote(RawConnection writer) {
        while (writer.hasReplyWithin(NOT_YET_MS)) {
            if (writer.reply().endsWith("written")) {
                return true;
            }
        }
        return false;
    }
}
