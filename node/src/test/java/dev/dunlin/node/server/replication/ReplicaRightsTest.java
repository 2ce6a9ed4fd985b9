// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What clients may do on a replica, and what it does on its own.
class ReplicaRightsTest {
    @TempDir private Path dir;

    private Node node(String name, String... directives) throws Exception {
        return TestNodes.start(dir.resolve(name), directives, "repl-diskless-sync-delay 0");
    }

    private static void follow(Node replica, Node primary) {
        follow(replica, primary.port());
        TestNodes.awaitLink(replica);
    }

    private static void follow(Node replica, int port) {
        assertThat(ask(replica, "REPLICAOF", "127.0.0.1", Integer.toString(port))).isEqualTo("+OK");
    }

    @Test
    void givenQueuedCommands_whenTheNodeBecomesAReplica_thenExecIsJudgedByThem() throws Exception {
        try (Node primary = node("primary");
                Node node = node("node");
                var writer = new RawConnection(node.port());
                var reader = new RawConnection(node.port())) {
            writer.call("MULTI");
            writer.call("SET", "k", "v");
            reader.call("MULTI");
            reader.call("GET", "k");

            follow(node, primary);

            assertThat(writer.call("EXEC"))
                    .isEqualTo(
                            "-EXECABORT Transaction discarded because of: READONLY You can't write"
                                    + " against a read only replica.");
            assertThat(reader.call("EXEC")).isEqualTo("[$-1]");
        }
    }

    @Test
    void givenQueuedCommands_whenReplicasOrThePrimaryAreMissing_thenExecIsRefused()
            throws Exception {
        try (Node node = node("node");
                var c = new RawConnection(node.port())) {
            c.call("MULTI");
            c.call("SET", "k", "v");
            ask(node, "CONFIG", "SET", "min-replicas-to-write", "1");
            assertThat(c.call("EXEC"))
                    .isEqualTo(
                            "-EXECABORT Transaction discarded because of: NOREPLICAS Not enough"
                                    + " good replicas to write.");

            ask(node, "CONFIG", "SET", "replica-serve-stale-data", "no");
            c.call("MULTI");
            c.call("GET", "k");
            // Nobody listens there.
            follow(node, dev.dunlin.testkit.Ports.free());
            assertThat(c.call("EXEC"))
                    .startsWith(
                            "-EXECABORT Transaction discarded because of: MASTERDOWN Link with");
        }
    }

    @Test
    void givenAWritableReplica_whenItsOwnKeysExpire_thenOnlyTheyAreDeleted() throws Exception {
        try (Node primary = node("primary", "enable-debug-command", "yes");
                Node replica = node("replica", "replica-read-only", "no");
                var there = new RawConnection(replica.port())) {
            follow(replica, primary);
            assertThat(ask(primary, "DEBUG", "SET-ACTIVE-EXPIRE", "0")).isEqualTo("+OK");
            ask(primary, "SET", "theirs", "1", "PX", "1");
            Await.until("it has come", () -> there.call("DBSIZE").equals(":1"));
            there.call("SET", "own", "1", "PX", "50");
            there.call("SET", "lasting", "1");

            Await.until("the own one is gone", () -> there.call("DBSIZE").equals(":2"));

            assertThat(there.call("MGET", "theirs", "own", "lasting")).isEqualTo("[$-1 $-1 $1]");
            assertThat(TestNodes.info(replica, "expired_keys")).isEqualTo("1");
        }
    }

    @Test
    void givenAnExpiredKeyOnAWritableReplica_whenChanged_thenTheChangeStartsFromNothing()
            throws Exception {
        try (Node primary = node("primary", "enable-debug-command", "yes");
                Node replica = node("replica", "replica-read-only", "no");
                var there = new RawConnection(replica.port())) {
            follow(replica, primary);
            ask(primary, "DEBUG", "SET-ACTIVE-EXPIRE", "0");
            ask(primary, "SET", "n", "5", "PX", "1");
            Await.until("it has come", () -> there.call("DBSIZE").equals(":1"));
            Await.until("it has expired", () -> there.call("GET", "n").equals("$-1"));

            assertThat(there.call("INCR", "n")).isEqualTo(":1");

            assertThat(there.call("GET", "n")).isEqualTo("$1");
        }
    }

    @Test
    void givenAConfigurationFile_whenTheRoleChangesAndIsWritten_thenTheFileSaysTheRoleOfNow()
            throws Exception {
        Path file = dir.resolve("redis.conf");
        Files.writeString(file, "# mine\nslaveof 127.0.0.1 1\nappendonly no\n");
        try (Node primary = node("primary");
                Node node = node("node", "replicaof", "127.0.0.1 1")) {
            node.settings().file(file);
            follow(node, primary);
            assertThat(ask(node, "CONFIG", "REWRITE")).isEqualTo("+OK");
            assertThat(Files.readAllLines(file))
                    .startsWith("# mine", "replicaof 127.0.0.1 " + primary.port());
            assertThat(ask(node, "CONFIG", "GET", "replicaof"))
                    .isEqualTo("[$replicaof $127.0.0.1 " + primary.port() + "]");

            ask(node, "REPLICAOF", "NO", "ONE");
            assertThat(ask(node, "CONFIG", "REWRITE")).isEqualTo("+OK");
            assertThat(Files.readString(file)).startsWith("# mine").doesNotContain("replicaof");
        }
    }

    @Test
    void givenAHostThatIsSeveralLines_whenWritten_thenItIsOneWord() throws Exception {
        Path file = dir.resolve("redis.conf");
        try (Node node = node("node")) {
            node.settings().file(file);
            ask(node, "REPLICAOF", "h\nappendonly yes", "1");
            assertThat(ask(node, "CONFIG", "REWRITE")).isEqualTo("+OK");
        }
        List<String> lines = Files.readAllLines(file);
        assertThat(lines)
                .contains("replicaof \"h\\nappendonly yes\" 1")
                .doesNotContain("appendonly yes");
    }
}
