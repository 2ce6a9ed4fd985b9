// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.awaitInfo;
import static dev.dunlin.node.server.TestNodes.awaitLink;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A standalone primary comes back with less data than its replica has.
@ExpectedErrors("primary has older data")
class OlderPrimaryTest {
    @TempDir private Path dir;

    @AutoClose private final Opened<Node> nodes = new Opened<>();

    private Node start(String name, Object... directives) throws Exception {
        return nodes.keep(
                TestNodes.ready(
                        dir.resolve(name), "repl-diskless-sync-delay 0", "save", "", directives));
    }

    private Node replicaOf(String port, String refuses) throws Exception {
        return start(
                "replica",
                "replicaof",
                "127.0.0.1 " + port,
                "replica-refuse-older-primary",
                refuses);
    }

    private static void writeReplicated(Node primary, Node replica, String key) {
        awaitLink(replica);
        ask(primary, "SET", key, "1");
        Await.until("it is replicated", () -> ask(replica, "GET", key).equals("$1"));
    }

    /// Starts the primary again, and takes its offset past the replica's before the replica can log in.
    private Node restartAndWrite(String name, String port) throws Exception {
        Node restarted = start(name, "port", port, "requirepass", "closed");
        try (var c = new RawConnection(restarted.port())) {
            c.call("AUTH", "closed");
            c.call("SET", "new", "x".repeat(100_000));
            c.call("CONFIG", "SET", "requirepass", "");
        }
        return restarted;
    }

    @ParameterizedTest
    @ValueSource(strings = {"primary", "empty"})
    void givenTheDirective_whenThePrimaryComesBackOlder_thenTheReplicaRefusesUntilToldToFollow(
            String restartsFrom) throws Exception {
        Node primary = start("primary");
        String port = Integer.toString(primary.port());
        Node replica = replicaOf(port, "yes");
        writeReplicated(primary, replica, "saved");
        ask(primary, "SAVE");
        writeReplicated(primary, replica, "unsaved");
        primary.close();

        restartAndWrite(restartsFrom, port);

        awaitInfo(replica, "replica_refusing_primary", "1");
        assertThat(ask(replica, "MGET", "saved", "unsaved")).isEqualTo("[$1 $1]");

        ask(replica, "SAVE");
        replica.close();
        Node restarted = replicaOf(port, "yes");
        awaitInfo(restarted, "replica_refusing_primary", "1");
        assertThat(ask(restarted, "GET", "unsaved")).isEqualTo("$1");

        assertThat(ask(restarted, "REPLICAOF", "127.0.0.1", port)).isEqualTo("+OK");
        awaitLink(restarted);
        assertThat(ask(restarted, "EXISTS", "unsaved")).isEqualTo(":0");
        assertThat(ask(restarted, "EXISTS", "new")).isEqualTo(":1");
    }

    @ParameterizedTest
    @CsvSource({"noeviction, 1", "volatile-lru, 1", "allkeys-lru, 0"})
    void givenTheDefault_whenThePrimaryComesBackEmpty_thenTheReplicaFollowsAndOnlyACacheKeepsNoCopy(
            String policy, int copies) throws Exception {
        Node primary = start("primary");
        String port = Integer.toString(primary.port());
        Node replica = replicaOf(port, "no");
        ask(replica, "CONFIG", "SET", "maxmemory-policy", policy);
        writeReplicated(primary, replica, "k");
        primary.close();

        start("empty", "port", port);

        Await.until("it follows", () -> ask(replica, "DBSIZE").equals(":0"));
        assertThat(info(replica, "total_older_primaries")).isEqualTo("1");
        assertThat(ask(replica, "INFO", "persistence").lines())
                .filteredOn(line -> line.contains("reason=replaced") && line.contains("keys=1"))
                .hasSize(copies);
    }

    @Test
    void givenTheDirective_whenAFullSyncLosesNothingOrIsOrdered_thenTheReplicaFollows()
            throws Exception {
        Node primary = start("primary");
        String port = Integer.toString(primary.port());
        Node replica = replicaOf(port, "yes");
        writeReplicated(primary, replica, "k");
        ask(replica, "CONFIG", "SET", "masterauth", "wrong");
        ask(replica, "CLIENT", "KILL", "TYPE", "master");
        ask(primary, "SET", "missed", "1");
        ask(primary, "SAVE");
        primary.close();

        Node restarted = start("primary", "port", port);
        ask(replica, "CONFIG", "SET", "masterauth", "");

        Await.until("it follows", () -> ask(replica, "GET", "missed").equals("$1"));
        assertThat(info(restarted, "sync_full")).isEqualTo("1");

        Node other = start("other");
        ask(replica, "REPLICAOF", "127.0.0.1", Integer.toString(other.port()));
        Await.until("it follows the other", () -> ask(replica, "DBSIZE").equals(":0"));
        assertThat(info(replica, "total_older_primaries")).isEqualTo("0");
        assertThat(dir.resolve("replica/set-aside")).doesNotExist();
    }
}
