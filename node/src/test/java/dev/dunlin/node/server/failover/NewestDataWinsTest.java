// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A primary comes back with less data than its replica has. It is the only primary, so no election can happen while it is down.
@SystemTest
class NewestDataWinsTest {
    private static final int KEYS = 100;

    @TempDir private Path dir;
    @AutoClose private final Opened<ServerProcess> servers = new Opened<>();

    private ServerProcess start(Kind kind) throws Exception {
        return servers.keep(new ServerProcess(kind, dir, 15_000));
    }

    /// Forms the shard. The primary's dump has the old keys; it has since deleted them and written the new ones.
    private static void form(ServerProcess primary, ServerProcess replica) {
        Await.until("both answer", () -> primary.answers() && replica.answers());
        primary.speedUpGossip();
        replica.speedUpGossip();
        primary.ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        TestNodes.FORMATION.addReplica(replica.port(), primary.port());
        Await.until("the primary serves", () -> serves(primary));
        primary.restoreNodeTimeout();
        replica.restoreNodeTimeout();
        try (var client = new RawConnection(primary.port())) {
            for (int i = 0; i < KEYS; i++) {
                client.call("SET", "old" + i, "v");
            }
            assertThat(client.call("SAVE")).isEqualTo("+OK");
            for (int i = 0; i < KEYS; i++) {
                client.call("DEL", "old" + i);
                client.call("SET", "new" + i, "v" + i);
            }
            assertThat(client.call("WAIT", "1", "60000")).isEqualTo(":1");
        }
    }

    private static boolean serves(ServerProcess server) {
        return server.answers() && server.ask("EXISTS", "any").equals(":0");
    }

    private static void assertNewKeysOnly(ServerProcess server) {
        try (var client = new RawConnection(server.port())) {
            client.call("READONLY");
            for (int i = 0; i < KEYS; i++) {
                assertThat(client.call("GET", "new" + i)).isEqualTo("$v" + i);
            }
            assertThat(client.call("DBSIZE")).isEqualTo(":" + KEYS);
        }
    }

    private static void assertTakesOver(ServerProcess replica, ServerProcess former) {
        Await.until("one of them serves", () -> serves(replica) || serves(former));
        assertThat(serves(replica)).as(former.log()).isTrue();
        assertNewKeysOnly(replica);
        Await.until(
                "the former primary follows", () -> former.info("master_link_status").equals("up"));
        Await.until(
                "it has caught up",
                () -> former.info("master_repl_offset").equals(replica.info("master_repl_offset")));
        assertNewKeysOnly(former);
    }

    @ParameterizedTest
    @EnumSource
    void givenAnOldDump_whenThePrimaryIsKilledAndRestarted_thenItsReplicaTakesOver(Kind kind)
            throws Exception {
        ServerProcess primary = start(Kind.DUNLIN);
        ServerProcess replica = start(kind);
        form(primary, replica);

        primary.kill();
        primary.start();

        assertTakesOver(replica, primary);
    }

    @Test
    void
            givenAFrozenReplica_whenThePrimaryRestartsEmpty_thenItRefusesClientsAndSyncsUntilThatAnswers()
                    throws Exception {
        ServerProcess primary = start(Kind.DUNLIN);
        ServerProcess replica = start(Kind.DUNLIN);
        form(primary, replica);
        replica.freeze(true);
        primary.kill();
        Files.delete(primary.home().resolve("dump.rdb"));

        primary.start();

        Await.until(
                "it waits",
                () -> primary.log().contains("waiting for a node that may have newer data"));
        assertThat(primary.ask("SET", "k", "v")).startsWith("-CLUSTERDOWN");
        assertThat(primary.ask("PSYNC", "?", "-1")).startsWith("-NOMASTERLINK");
        assertThat(primary.ask("CLUSTER", "INFO")).contains("cluster_state:fail");
        replica.freeze(false);
        assertTakesOver(replica, primary);
    }

    @Test
    void givenTheNewerDumpOnTheReplica_whenBothAreKilledAndRestarted_thenThatDumpWins()
            throws Exception {
        ServerProcess primary = start(Kind.DUNLIN);
        ServerProcess replica = start(Kind.DUNLIN);
        form(primary, replica);
        assertThat(replica.ask("SAVE")).isEqualTo("+OK");

        servers.forEach(ServerProcess::kill);
        // The primary waits only one node timeout for a replica that refuses connections.
        replica.start();
        Await.until("the replica answers", replica::answers);
        primary.start();

        assertTakesOver(replica, primary);
    }

    @Test
    void
            givenATargetWhoseReplicaIsDisconnectedOrFailed_whenSlotsAreMigratedToIt_thenTheSourceKeepsThem()
                    throws Exception {
        ServerProcess target = start(Kind.DUNLIN);
        ServerProcess replica = start(Kind.DUNLIN);
        ServerProcess source = start(Kind.DUNLIN);
        form(target, replica);
        source.answering();

        source.ask("CLUSTER", "MEET", "127.0.0.1", Integer.toString(target.port()));
        Await.until(
                "they know each other",
                () ->
                        source.ask("CLUSTER", "NODES").contains("0-16383")
                                && target.ask("CLUSTER", "NODES").contains(source.id()));
        migrate(target, source);
        Await.until("the source has the slot", () -> source.ask("SET", "b", "kept").equals("+OK"));
        replica.ask("CONFIG", "SET", "masteruser", "nobody", "masterauth", "wrong");
        replica.ask("CLIENT", "KILL", "TYPE", "master");
        Await.until("the link is down", () -> target.info("connected_slaves").equals("0"));

        assertMigrationFails(source, target, "Replicas of the target node");

        String replicaId = replica.id();
        replica.kill();
        setNodeTimeout(1000, source, target);
        Await.until(
                "the replica has failed",
                () -> target.ask("CLUSTER", "NODES").contains("slave,fail "));
        setNodeTimeout(15_000, source, target);
        Await.until("both serve", () -> serves(target) && source.ask("GET", "b").equals("$kept"));

        assertMigrationFails(source, target, replicaId + " of the target node has failed");

        assertThat(source.ask("CLUSTER", "FORGET", replicaId)).isEqualTo("+OK");
        target.ask("CLUSTER", "FORGET", replicaId);
        migrate(source, target);
        Await.until("the target has the key", () -> target.ask("GET", "b").equals("$kept"));
    }

    private static void setNodeTimeout(int ms, ServerProcess... nodes) {
        for (ServerProcess node : nodes) {
            node.setNodeTimeout(ms);
        }
    }

    private static void migrate(ServerProcess from, ServerProcess to) {
        assertThat(from.ask(Words.of("CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE {}", to.id())))
                .isEqualTo("+OK");
    }

    private static void assertMigrationFails(ServerProcess from, ServerProcess to, String reason) {
        migrate(from, to);
        Await.until(
                "the migration fails",
                () -> from.ask("CLUSTER", "GETSLOTMIGRATIONS").contains(reason));
        assertThat(from.ask("GET", "b")).isEqualTo("$kept");
    }
}
