// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.awaitInfo;
import static dev.dunlin.node.server.TestNodes.awaitLink;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.Words;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica that cannot apply a write of its primary.
@ExpectedErrors({
    "== CRITICAL ==",
    "not started",
    "replica diverged",
    "the loaded data has diverged"
})
class DivergedReplicaTest {
    @TempDir private Path dir;

    @AutoClose private final Opened<Node> nodes = new Opened<>();

    private Node start(String name, Object... directives) throws Exception {
        return nodes.keep(
                TestNodes.ready(
                        dir.resolve(name), "repl-diskless-sync-delay 0", "save", "", directives));
    }

    private Node replicaOf(Node primary, String name, String... directives) throws Exception {
        return start(
                name,
                "replicaof",
                "127.0.0.1 " + primary.port(),
                "replica-read-only",
                "no",
                directives);
    }

    /// Makes RPUSH to `k` fail on the replica, and delays the full sync that would repair it.
    private static void prepareFailure(Node primary, Node replica) {
        awaitLink(replica);
        ask(replica, "SET", "k", "not a list");
        ask(primary, "CONFIG", "SET", "repl-diskless-sync-delay", "1000");
    }

    private static void repair(Node primary, Node replica) {
        ask(primary, "CONFIG", "SET", "repl-diskless-sync-delay", "0");
        awaitLink(replica);
        assertThat(info(replica, "replica_diverged")).isEqualTo("0");
        assertThat(ask(replica, "LRANGE", "k", "0", "-1")).isEqualTo("[$1]");
    }

    @Test
    void givenAFailureInsideATransaction_whenThePrimaryWaits_thenNoReplicaCountsUntilTheRepair()
            throws Exception {
        Node primary = start("primary");
        Node replica = replicaOf(primary, "replica");
        awaitLink(replica);
        Node second = replicaOf(replica, "second");
        awaitLink(second);
        prepareFailure(primary, replica);

        try (var c = new RawConnection(primary.port())) {
            c.call("MULTI");
            c.call("SET", "before", "1");
            c.call("RPUSH", "k", "1");
            c.call("EXEC");
            assertThat(c.call("WAIT", "1", "300")).isEqualTo(":0");
        }

        awaitInfo(replica, "replica_diverged", "1");
        assertThat(info(replica, "slave_priority")).isEqualTo("0");
        assertThat(info(replica, "total_divergences")).isEqualTo("1");
        awaitInfo(second, "master_link_status", "down");
        ask(primary, "CONFIG", "SET", "min-replicas-to-write", "1");
        Await.until(
                "writes are refused", () -> ask(primary, "DEL", "none").startsWith("-NOREPLICAS"));

        repair(primary, replica);
        Await.until("its replica has it too", () -> ask(second, "LLEN", "k").equals(":1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void givenADivergedReplica_whenItRestartsFromItsFiles_thenItNeedsAFullSync(String appendOnly)
            throws Exception {
        Node primary = start("primary");
        Node replica = replicaOf(primary, "replica", "appendonly", appendOnly);
        prepareFailure(primary, replica);
        TestNodes.awaitRewritten(replica);
        ask(primary, "RPUSH", "k", "1");
        awaitInfo(replica, "replica_diverged", "1");
        assertThat(ask(replica, "SAVE")).isEqualTo("+OK");
        replica.close();

        Node restarted = replicaOf(primary, "replica", "appendonly", appendOnly);

        assertThat(info(restarted, "replica_diverged")).isEqualTo("1");
        repair(primary, restarted);
        assertThat(info(primary, "sync_partial_ok")).isEqualTo("0");
    }

    @Test
    void givenAReplicaWithFewerDatabases_whenAHigherOneIsWritten_thenItKeepsItsDataAndBacksOff()
            throws Exception {
        Node primary = start("primary");
        ask(primary, "SET", "old", "1");
        Node replica = replicaOf(primary, "replica", "databases", "2");
        awaitLink(replica);

        try (var c = new RawConnection(primary.port())) {
            c.call("SELECT", "5");
            c.call("SET", "k", "v");
            assertThat(c.call("WAIT", "1", "300")).isEqualTo(":0");
        }

        Await.until(
                "two syncs have failed",
                () -> Integer.parseInt(info(replica, "master_sync_failures")) >= 2);
        assertThat(info(replica, "replica_diverged")).isEqualTo("1");
        assertThat(ask(replica, "GET", "old")).isEqualTo("$1");
        ask(replica, "REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
        assertThat(Integer.parseInt(info(replica, "master_sync_failures"))).isLessThan(2);
    }

    private void writeAppendOnlyFile(String... commands) throws Exception {
        var text = new StringBuilder();
        for (String command : commands) {
            text.append(RespClient.request((Object[]) Words.of(command)));
        }
        Path files = Files.createDirectories(dir.resolve("node/appendonlydir"));
        Files.writeString(files.resolve("appendonly.aof.1.incr.aof"), text);
        Files.writeString(
                files.resolve("appendonly.aof.manifest"),
                "file appendonly.aof.1.incr.aof seq 1 type i\n");
    }

    @Test
    void givenNoticesOfASlotMigration_whenApplied_thenTheyAreNoFailures() throws Exception {
        writeAppendOnlyFile(
                "CLUSTER SYNCSLOTS FINISH STATE success NAME x",
                "CLUSTER SYNCSLOTS CONF ASM-TASK x",
                "SET k v");

        Node node = start("node", "appendonly", "yes");

        assertThat(ask(node, "GET", "k")).isEqualTo("$v");
        assertThat(info(node, "unexpected_error_replies")).isEqualTo("0");
    }

    @Test
    void givenAPayloadWithoutChecksum_whenItComesFromTheLog_thenOnlyThereItIsAccepted()
            throws Exception {
        // A string of one byte, RDB version 10, and eight zeros.
        String payload = "\0\1v\n\0" + "\0".repeat(8);
        writeAppendOnlyFile("RESTORE k 0 " + payload);

        Node node = start("node", "appendonly", "yes");

        assertThat(ask(node, "GET", "k")).isEqualTo("$v");
        assertThat(ask(node, "RESTORE", "other", "0", payload)).startsWith("-ERR DUMP payload");
    }

    @Test
    void givenACommandThatFailsInTheAppendOnlyFile_whenAReplicaStarts_thenItIsDiverged()
            throws Exception {
        writeAppendOnlyFile("SET k v", "MULTI", "RPUSH k 1", "EXEC", "SET after 1");

        Node node = start("node", "appendonly", "yes", "replicaof", "127.0.0.1 " + Ports.free());

        assertThat(ask(node, "GET", "after")).isEqualTo("$1");
        assertThat(info(node, "replica_diverged")).isEqualTo("1");
        assertThat(info(node, "total_divergences")).isEqualTo("1");
    }

    @Test
    void givenAMissingDatabaseInTheAppendOnlyFile_whenStarted_thenItsKeysDoNotLandInAnother()
            throws Exception {
        writeAppendOnlyFile("SELECT 5", "SET k v");

        assertThatThrownBy(() -> start("node", "appendonly", "yes", "databases", "2"))
                .hasMessageContaining("raise 'databases'");
    }
}
