// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.scripting;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Repetition;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `redis.set_repl`: which writes of a script reach replicas, the append-only file, and the target of a slot migration.
class SelectiveReplicationTest {
    private static final String ONE_KEY_FOR_EACH_MODE =
            "for _, mode in ipairs{'NONE', 'AOF', 'ALL', 'REPLICA', 'SLAVE'} do redis.set_repl(redis['REPL_' .. mode]) redis.call('SETEX', mode, 9999, mode) end";
    private static final String LOCAL_WRITE =
            "redis.set_repl(redis.REPL_NONE) return redis.call('SET', KEYS[1], 'local')";
    private static final String KEY = LosslessCluster.TAG + "key";

    @TempDir private Path dir;

    private Node start(String name, String appendonly) throws Exception {
        Node node =
                TestNodes.ready(
                        dir.resolve(name), "appendonly", appendonly, "repl-diskless-sync-delay 0");
        TestNodes.awaitRewritten(node);
        return node;
    }

    private static void follow(Node replica, Node primary) {
        ask(replica, "REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
        awaitInSync(replica, primary);
    }

    private static void awaitInSync(Node replica, Node primary) {
        Await.until(
                "the replica is in sync",
                () ->
                        info(replica, "master_link_status").equals("up")
                                && info(replica, "master_repl_offset")
                                        .equals(info(primary, "master_repl_offset")));
    }

    private static String modes(Node node) {
        return ask(node, "MGET", "NONE", "AOF", "REPLICA", "SLAVE", "ALL");
    }

    @Test
    void givenOnlyAReplica_whenAScriptWritesInEachMode_thenTheReplicaHasWhatIsMeantForIt()
            throws Exception {
        try (Node primary = start("primary", "no");
                Node replica = start("replica", "no")) {
            follow(replica, primary);

            ask(primary, "EVAL", ONE_KEY_FOR_EACH_MODE, "0");
            awaitInSync(replica, primary);

            assertThat(modes(primary)).isEqualTo("[$NONE $AOF $REPLICA $SLAVE $ALL]");
            assertThat(modes(replica)).isEqualTo("[$-1 $-1 $REPLICA $SLAVE $ALL]");
        }
    }

    @Test
    void givenOnlyAnAppendOnlyFile_whenAScriptWritesInEachMode_thenARestartLoadsWhatIsMeantForIt()
            throws Exception {
        try (Node node = start("node", "yes")) {
            ask(node, "EVAL", ONE_KEY_FOR_EACH_MODE, "0");
            ask(node, "EVAL", "redis.call('SET', 'next script', 1)", "0");
        }

        try (Node node = start("node", "yes")) {
            assertThat(modes(node)).isEqualTo("[$-1 $AOF $-1 $-1 $ALL]");
            assertThat(ask(node, "GET", "next script")).isEqualTo("$1");
        }
    }

    @Test
    void givenAReplicaAndAFile_whenThePrimaryRestarts_thenAPartialSyncLeavesBothEqual()
            throws Exception {
        try (Node replica = start("replica", "no")) {
            try (Node primary = start("primary", "yes")) {
                follow(replica, primary);
                ask(primary, "EVAL", ONE_KEY_FOR_EACH_MODE, "0");
                awaitInSync(replica, primary);
            }

            try (Node primary = start("primary", "yes")) {
                follow(replica, primary);

                assertThat(info(primary, "sync_full")).isEqualTo("0");
                assertThat(modes(primary))
                        .isEqualTo("[$-1 $AOF $REPLICA $SLAVE $ALL]")
                        .isEqualTo(modes(replica));
            }
        }
    }

    @Test
    void givenAnExpiredKey_whenACommandThatIsNotReplicatedDeletesIt_thenTheReplicaDeletesItToo()
            throws Exception {
        var unixMs = new AtomicLong(System.currentTimeMillis());
        try (Node primary =
                        TestNodes.start(
                                dir,
                                unixMs::get,
                                "repl-diskless-sync-delay 0",
                                "enable-debug-command yes");
                Node replica = start("replica", "no")) {
            follow(replica, primary);
            ask(primary, "DEBUG", "SET-ACTIVE-EXPIRE", "0");
            ask(primary, "SETEX", "old", "9999", "1");
            unixMs.addAndGet(TimeUnit.DAYS.toMillis(1));

            assertThat(
                            ask(
                                    primary,
                                    "EVAL",
                                    "redis.set_repl(redis.REPL_NONE) return redis.call('INCR', 'old')",
                                    "0"))
                    .isEqualTo(":1");
            awaitInSync(replica, primary);

            assertThat(ask(replica, "DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    @Tag(Repetition.TAG)
    @ExpectedErrors({"== CRITICAL ==", "replica diverged"})
    void
            givenAWriteThatNeedsAKeyThatWasNotReplicated_whenItFailsOnTheReplica_thenAFullSyncRepairsIt()
                    throws Exception {
        try (Node primary = start("primary", "no");
                Node replica = start("replica", "no")) {
            follow(replica, primary);
            ask(primary, "EVAL", LOCAL_WRITE, "1", "scratch");

            ask(primary, "RENAME", "scratch", "result");

            Await.until(
                    "the replica has the result",
                    () -> ask(replica, "GET", "result").equals("$local"));
            assertThat(info(primary, "sync_full")).isEqualTo("2");
        }
    }

    @Test
    void givenASlotMigration_whenAWriteIsNotReplicated_thenTheTargetGetsIt() throws Exception {
        List<Node> nodes =
                TestNodes.primaries(
                        dir, new String[] {"enable-debug-command", "yes"}, "0 8000", "8001 16383");
        try (Node source = nodes.getFirst();
                Node target = nodes.getLast()) {
            ask(source, "SET", KEY, "copied");
            ask(source, "DEBUG", "HALT-SLOT-MIGRATIONS", "replicating");
            TestNodes.migrateSlots(source, target, "5061", "5061");
            Await.until(
                    "the keys are copied",
                    () -> ask(source, "CLUSTER", "GETSLOTMIGRATIONS").contains("replicating"));

            assertThat(ask(source, "EVAL", LOCAL_WRITE, "1", KEY)).isEqualTo("+OK");
            ask(source, "DEBUG", "HALT-SLOT-MIGRATIONS", "off");

            Await.until(
                    "the target serves the key", () -> ask(target, "GET", KEY).equals("$local"));
        }
    }

    @Test
    void givenLosslessMode_whenAScriptAsksForNoReplication_thenItsWriteSurvivesAFailover()
            throws Exception {
        try (var cluster = new LosslessCluster(dir, "everysec")) {
            cluster.form();

            cluster.run(List.of(0, 3), "EVAL", LOCAL_WRITE, "1", KEY);
            cluster.ask(3, "CLUSTER", "FAILOVER");

            assertThat(cluster.run(List.of(3), "GET", KEY)).isEqualTo("$local");
        }
    }
}
