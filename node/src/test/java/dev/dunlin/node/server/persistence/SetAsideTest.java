// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static dev.dunlin.node.server.TestNodes.line;
import static dev.dunlin.node.server.persistence.KeptCopies.copies;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.node.server.FileDamage;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Data that may be the only copy is set aside before anything replaces it.
@ExpectedErrors({"not started", "the files are damaged"})
class SetAsideTest {
    private static final String INCREMENT = "appendonly.aof.1.incr.aof";
    private static final String FLUSHALL = "*1\r\n$8\r\nFLUSHALL\r\n";

    @TempDir private Path dir;

    @AutoClose private final Opened<AutoCloseable> open = new Opened<>();

    private Node start(Path home, Object... directives) throws Exception {
        return open.keep(TestNodes.ready(home, "save", "", directives));
    }

    private static String[] member(String... more) throws Exception {
        return Programs.words(
                "port " + Ports.free(),
                "cluster-enabled yes",
                // SAVE waits for the disk, and a primary that stalls for this long declares itself
                // failed.
                "cluster-node-timeout 10000",
                "repl-diskless-sync-delay 0",
                more);
    }

    private static String save(Node node) {
        assertThat(line(node, "SETASIDE SAVE by-hand")).isEqualTo("+OK");
        TestNodes.awaitInfo(node, "set_aside_in_progress", "0");
        return info(node, "set_aside_last_status");
    }

    private static DataLineage lineage(Node node) {
        return DataLineage.of(Map.of(DataLineage.FIELD, info(node, DataLineage.FIELD)));
    }

    /// Edits as most editors do: a new file takes the name.
    private static void replace(Path file, String text, String other) throws Exception {
        String content = Files.readString(file, ISO_8859_1);
        assertThat(content).contains(text);
        Path edited =
                Files.writeString(Path.of(file + "~"), content.replace(text, other), ISO_8859_1);
        Files.move(edited, file, StandardCopyOption.REPLACE_EXISTING);
    }

    private static void lead(Node primary, Node replica) {
        line(primary, "CLUSTER ADDSLOTSRANGE 0 16383");
        line(primary, "CLUSTER SET-CONFIG-EPOCH 1");
        TestNodes.meet(List.of(primary, replica));
        TestNodes.replicate(replica, primary);
        Await.until("it serves", () -> line(primary, "SET order 1").equals("+OK"));
        Await.until("the replica has it", () -> ask(replica, "DBSIZE").equals(":1"));
    }

    @Test
    void givenData_whenSetAsideRepeatedly_thenEachStateHasOneCopyThatCanBeReadAndDeleted()
            throws Exception {
        Node node = start(dir);
        assertThat(save(node)).isEqualTo("ok");
        assertThat(copies(node)).isEmpty();
        line(node, "SET order 1");
        save(node);
        save(node);
        line(node, "SET other 2");
        save(node);
        node.close();

        node = start(dir);
        assertThat(copies(node)).extracting(SetAsideCopy::keys).containsExactly(1L, 2L);
        SetAsideCopy first = copies(node).getFirst();
        String name = first.name();
        assertThat(line(node, "SETASIDE FILES " + name))
                .isEqualTo("[$dump.rdb :" + first.bytes() + "]");
        assertThat(line(node, "SETASIDE READ " + name + " dump.rdb 0"))
                .startsWith("$REDIS")
                .contains("order");
        assertThat(line(node, "SETASIDE READ " + name + " dump.rdb " + Long.MAX_VALUE))
                .isEqualTo("$");
        assertThat(line(node, "SETASIDE READ " + name + " ../" + name + "/dump.rdb 0"))
                .contains("no such file");
        String merged = "SETASIDE MERGED " + name + " " + "a".repeat(40);
        assertThat(line(node, merged + ";keys=0 ALL")).contains("syntax error");
        assertThat(line(node, merged + " ALL")).isEqualTo("+OK");
        assertThat(line(node, merged + " SOME")).isEqualTo("+OK");
        node.close();
        node = start(dir);
        assertThat(copies(node).getFirst().merge())
                .extracting(SetAsideCopy.Merge::whole)
                .isEqualTo(true);
        assertThat(line(node, "SETASIDE DELETE ..")).contains("no such copy");
        assertThat(line(node, "SETASIDE SAVE ../x")).startsWith("-ERR The reason");
        assertThat(line(node, "SETASIDE DELETE " + name)).isEqualTo("+OK");
        assertThat(copies(node)).extracting(SetAsideCopy::keys).containsExactly(2L);
    }

    @Test
    void givenALostNodeWithoutFiles_whenItIsReset_thenItsKeysAreSetAsideFirstOrItRefuses()
            throws Exception {
        String[] ofLost = member();
        Node lost = start(dir.resolve("lost"), (Object[]) ofLost);
        Node other = start(dir.resolve("other"), (Object[]) member());
        line(lost, "CLUSTER ADDSLOTSRANGE 0 16383");
        TestNodes.meet(List.of(lost, other));
        Await.until("it serves", () -> line(lost, "SET order 1").equals("+OK"));
        ask(lost, "SAVE");
        String id = TestNodes.id(lost);
        lost.close();
        Await.until(
                "it is declared",
                () -> line(other, "CLUSTER DURABILITY DECLARE-LOST " + id).equals("+OK"));
        Node back = start(dir.resolve("lost"), ofLost, "set-aside-max-size 10");
        Files.delete(dir.resolve("lost/dump.rdb"));
        Await.until(
                "it knows", () -> line(back, "CLUSTER INFO").contains("cluster_declared_lost:1"));

        for (String topology : List.of("SLOTS", "SHARDS", "NODES")) {
            assertThat(ask(back, "CLUSTER", topology)).startsWith("-CLUSTERDOWN");
        }
        assertThat(line(back, "CLUSTER INFO")).containsPattern("cluster_last_view_\\d:" + id);
        for (String reset : List.of("HARD", "SOFT")) {
            assertThat(ask(back, "CLUSTER", "RESET", reset))
                    .contains("set-aside-max-size 10", "clusterctl set-aside delete");
        }
        assertThat(ask(back, "DBSIZE")).isEqualTo(":1");
        assertThat(info(back, "set_aside_last_status")).isEqualTo("err");
        assertThat(dir.resolve("lost")).isDirectoryNotContaining("glob:**/temp-*");

        line(back, "CONFIG SET set-aside-max-size 1mb");
        assertThat(line(back, "CLUSTER RESET HARD")).isEqualTo("+OK");

        Await.until("it is blank", () -> ask(back, "DBSIZE").equals(":0"));
        assertThat(line(back, "CLUSTER NODES")).contains("myself").doesNotContain(id);
        assertThat(copies(back)).extracting(SetAsideCopy::keys).containsExactly(1L);
        assertThat(KeptCopies.await(back, dir.resolve("lost"), "lost").resolve("dump.rdb"))
                .content(ISO_8859_1)
                .contains("order");
    }

    @Test
    void givenAFileThatWasEditedWhileStopped_whenTheNodeStarts_thenItIsSetAsideOrTheNodeRefuses()
            throws Exception {
        Node node = start(dir, "appendonly yes");
        line(node, "SET order 1");
        save(node);
        ask(node, "FLUSHALL");
        node.close();
        replace(dir.resolve("appendonlydir/" + INCREMENT), FLUSHALL, "");
        DamagedFilesTest.checkAof(
                "--accept-edit", dir.resolve("appendonlydir/" + INCREMENT).toString());

        assertThatThrownBy(() -> start(dir, "appendonly yes", "set-aside-max-size 10"))
                .hasMessageContaining("the edited files cannot be set aside");
        node = start(dir, "appendonly yes");
        ask(node, "FLUSHALL");
        node.close();
        node = start(dir, "appendonly yes");

        assertThat(copies(node)).hasSize(2);
        assertThat(KeptCopies.await(node, dir, "edited").resolve(INCREMENT))
                .content(ISO_8859_1)
                .contains("order")
                .doesNotContain("FLUSHALL");
    }

    @Test
    void
            givenAFileThatWasEditedWhileRunning_whenARewriteComesBeforeTheCheck_thenItWaitsForRoomToKeepIt()
                    throws Exception {
        Node node = start(dir, "appendonly yes", "appendfsync always");
        line(node, "SET order 1");
        save(node);
        ask(node, "FLUSHALL");
        Path increment = dir.resolve("appendonlydir/" + INCREMENT);
        replace(increment, FLUSHALL, "");
        line(node, "CONFIG SET set-aside-max-size 10");

        ask(node, "BGREWRITEAOF");
        TestNodes.awaitInfo(node, "set_aside_last_status", "err");
        TestNodes.awaitRewritten(node);
        assertThat(increment).content(ISO_8859_1).contains("order");

        line(node, "SETASIDE DELETE " + copies(node).getFirst().name());
        ask(node, "BGREWRITEAOF");
        Await.until("the file is replaced", () -> Files.notExists(increment));
        assertThat(KeptCopies.await(node, dir, "damaged").resolve(INCREMENT))
                .content(ISO_8859_1)
                .contains("order");
    }

    @Test
    void givenNodesThatShareADirectory_whenOneSetsItsFilesAside_thenThoseOfTheOtherStay()
            throws Exception {
        for (String name : List.of("a", "a.1")) {
            try (Node node = start(dir, "appendonly yes", "appendfilename", name)) {
                ask(node, "SET", "owner", name);
            }
        }
        Node first = start(dir, "appendfilename a");
        line(first, "CONFIG SET appendonly yes");
        SetAsideCopy copy = KeptCopies.await(first, "not-loaded");

        Node second = start(dir, "appendonly yes", "appendfilename a.1");
        assertThat(line(second, "GET owner")).isEqualTo("$a.1");
        assertThat(copies(second)).isEmpty();
        assertThat(line(second, "SETASIDE DELETE " + copy.name())).contains("no such copy");
        assertThat(line(first, "SETASIDE FILES " + copy.name()))
                .contains("$a.1.incr.aof")
                .doesNotContain("a.1.1.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"set-aside-max-size 1gb", "set-aside-max-size 0"})
    void givenWhatEarlierReleasesHaveKept_whenNodesStart_thenEachMovesItsOwnFilesOnce(String limit)
            throws Exception {
        var written = FileTime.from(Instant.parse("2026-03-01T10:15:00Z"));
        String foreign = "appendonlydir.damaged/other.aof.1.incr.aof";
        for (String name :
                List.of(
                        "appendonlydir.damaged/" + INCREMENT,
                        foreign,
                        "appendonlydir.old/" + INCREMENT,
                        "dump.rdb.old")) {
            Files.createDirectories(dir.resolve(name).getParent());
            Files.setLastModifiedTime(Files.writeString(dir.resolve(name), name), written);
        }

        Node node = start(dir, limit);

        Await.until("they are copies", () -> copies(node).size() == 3);
        assertThat(List.of("appendonlydir.old", "dump.rdb.old"))
                .noneMatch(name -> Files.exists(dir.resolve(name)));
        assertThat(dir.resolve("appendonlydir.damaged").toFile().list())
                .containsExactly("other.aof.1.incr.aof");
        assertThat(copies(node)).extracting(SetAsideCopy::dataMs).containsOnly(written.toMillis());
        assertThat(line(node, "SETASIDE READ damaged-20260301-101500 " + INCREMENT + " 0"))
                .isEqualTo("$appendonlydir.damaged/" + INCREMENT);
        assertThat(line(node, "SETASIDE READ not-loaded-20260301-101500 " + INCREMENT + " 0"))
                .isEqualTo("$appendonlydir.old/" + INCREMENT);
        assertThat(line(node, "SETASIDE READ not-loaded-20260301-101500-2 dump.rdb.old 0"))
                .isEqualTo("$dump.rdb.old");

        open.close();
        Node again = start(dir, limit);
        Node other = start(dir, "appendfilename other.aof", "dbfilename other.rdb");

        Await.until("the other node has its copy", () -> copies(other).size() == 1);
        assertThat(line(other, "SETASIDE READ damaged-20260301-101500 other.aof.1.incr.aof 0"))
                .isEqualTo("$" + foreign);
        assertThat(dir.resolve("appendonlydir.damaged")).doesNotExist();
        assertThat(line(again, "SETASIDE DELETE damaged-20260301-101500")).isEqualTo("+OK");
        assertThat(copies(again)).hasSize(2);
    }

    @Test
    void
            givenAPrimaryThatRestartsEmptyWhileItsReplicaIsDown_whenThatReturns_thenItSetsItsKeysAside()
                    throws Exception {
        String[] ofPrimary = member();
        String[] ofReplica = member();
        Node primary = start(dir.resolve("primary"), (Object[]) ofPrimary);
        Node replica = start(dir.resolve("replica"), (Object[]) ofReplica);
        lead(primary, replica);
        ask(replica, "SAVE");
        replica.close();
        primary.close();
        Files.deleteIfExists(dir.resolve("primary/dump.rdb"));
        Node empty = start(dir.resolve("primary"), ofPrimary, "cluster-node-timeout 1000");
        Await.until("it serves alone", () -> line(empty, "SET new 1").equals("+OK"));

        Node back = start(dir.resolve("replica"), (Object[]) ofReplica);

        TestNodes.awaitLink(back);
        assertThat(ask(back, "KEYS", "*")).isEqualTo("[$new]");
        assertThat(KeptCopies.await(back, dir.resolve("replica"), "replaced").resolve("dump.rdb"))
                .content(ISO_8859_1)
                .contains("order");
    }

    @Test
    void
            givenAStaleReplicaThatIsPromoted_whenTheOthersReturn_thenOnlyTheReplicaThatWasAheadSetsItsKeysAside()
                    throws Exception {
        List<String[]> options = List.of(member(), member(), member());
        Node primary = start(dir.resolve("0"), (Object[]) options.get(0));
        Node ahead = start(dir.resolve("1"), (Object[]) options.get(1));
        Node stale = start(dir.resolve("2"), (Object[]) options.get(2));
        lead(primary, ahead);
        TestNodes.meet(List.of(primary, ahead, stale));
        TestNodes.replicate(stale, primary);
        // Until a heartbeat has brought the shard's id, its data looks like that of another shard.
        Await.until(
                "it knows its shard",
                () ->
                        ask(stale, "CLUSTER", "MYSHARDID")
                                .equals(ask(primary, "CLUSTER", "MYSHARDID")));
        ask(stale, "SAVE");
        stale.close();
        Await.until("it serves", () -> line(primary, "SET last 1").equals("+OK"));
        Await.until("the replica has it", () -> ask(ahead, "DBSIZE").equals(":2"));
        for (Node node : List.of(ahead, primary)) {
            ask(node, "SAVE");
            node.close();
        }
        Node promoted = start(dir.resolve("2"), (Object[]) options.get(2));
        assertThat(line(promoted, "CLUSTER FAILOVER TAKEOVER")).isEqualTo("+OK");

        Node formerPrimary = start(dir.resolve("0"), (Object[]) options.get(0));
        Await.until("it follows", () -> TestNodes.isSynced(formerPrimary));
        Node formerReplica = start(dir.resolve("1"), (Object[]) options.get(1));

        SetAsideCopy copy = KeptCopies.await(formerReplica, "replaced");
        assertThat(copy.keys()).isEqualTo(2);
        LogPosition last = requireNonNull(copy.position());
        assertThat(lineage(promoted).endOf(last.history())).isBetween(1L, last.offset() - 1);
        assertThat(copies(formerPrimary)).isEmpty();
        assertThat(Long.parseLong(info(formerPrimary, "dropped_log_bytes")))
                .isGreaterThanOrEqualTo("*3\r\n$3\r\nSET\r\n$4\r\nlast\r\n$1\r\n1\r\n".length());

        TestNodes.awaitLink(formerReplica);
        String history = info(promoted, "master_replid");
        assertThat(lineage(formerReplica).endOf(last.history())).isNegative();
        assertThat(line(formerReplica, "CLUSTER RESET HARD")).isEqualTo("+OK");
        Await.until("it is blank", () -> ask(formerReplica, "DBSIZE").equals(":0"));
        assertThat(lineage(formerReplica).endOf(history)).isNegative();
    }

    @Test
    void givenAReplicaBeforeTheEndOfItsFirstSync_whenAFailoverIsForced_thenItRefuses()
            throws Exception {
        Node primary = start(dir.resolve("primary"), member(), "repl-diskless-sync-delay 3600");
        Node replica = start(dir.resolve("replica"), (Object[]) member());
        line(primary, "CLUSTER ADDSLOTSRANGE 0 16383");
        TestNodes.meet(List.of(primary, replica));
        TestNodes.beginToReplicate(replica, primary);

        for (String mode : List.of("FORCE", "TAKEOVER")) {
            assertThat(line(replica, "CLUSTER FAILOVER " + mode))
                    .contains("no complete data set", "clusterctl recover");
        }

        line(primary, "CONFIG SET repl-diskless-sync-delay 0");
        TestNodes.awaitLink(replica);
        assertThat(line(replica, "CLUSTER FAILOVER FORCE")).isEqualTo("+OK");
    }

    @Test
    void givenAReplica_whenItGetsFullSyncs_thenOnlyADamagedDumpIsSetAside() throws Exception {
        String[] ofReplica = member();
        Path home = dir.resolve("replica");
        Node primary = start(dir.resolve("primary"), member(), "repl-backlog-size 16384");
        Node replica = start(home, (Object[]) ofReplica);
        lead(primary, replica);
        ask(replica, "SAVE");
        replica.close();
        for (int i = 0; i < 4; i++) {
            ask(primary, "SET", "large", "x".repeat(1 << 20));
        }
        replica = start(home, (Object[]) ofReplica);
        TestNodes.awaitLink(replica);
        assertThat(info(primary, "sync_full")).isEqualTo("2");
        assertThat(copies(replica)).isEmpty();

        replica.close();
        replace(home.resolve("dump.rdb"), "order", "ardor");
        replica = start(home, (Object[]) ofReplica);

        TestNodes.awaitLink(replica);
        assertThat(KeptCopies.await(replica, home, "damaged").resolve("dump.rdb"))
                .content(ISO_8859_1)
                .contains("ardor");
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void givenADamagedReplicaWithoutAPrimary_whenItsFilesAreSetAside_thenItMayLead(
            String appendOnly) throws Exception {
        String[] ofReplica = member("appendonly " + appendOnly);
        Path home = dir.resolve("replica");
        Node primary = start(dir.resolve("primary"), (Object[]) member());
        Node replica = start(home, (Object[]) ofReplica);
        lead(primary, replica);
        TestNodes.awaitRewritten(replica);
        ask(replica, "SAVE");
        replica.close();
        primary.close();
        for (Path file :
                FileDamage.filesIn(
                        appendOnly.equals("yes") ? home.resolve("appendonlydir") : home)) {
            if (Files.readString(file, ISO_8859_1).contains("order")) {
                replace(file, "order", "ardor");
            }
        }
        Node damaged = start(home, ofReplica, "cluster-node-timeout 1000");
        save(damaged);
        assertThat(info(damaged, "file_awaiting_repair")).isEqualTo("1");

        line(damaged, "SETASIDE SAVE damaged");
        TestNodes.awaitInfo(damaged, "set_aside_in_progress", "0");

        assertThat(info(damaged, "file_awaiting_repair")).isEqualTo("0");
        assertThat(line(damaged, "CLUSTER FAILOVER TAKEOVER")).contains("no complete data set");
        assertThat(line(damaged, "CLUSTER FAILOVER TAKEOVER ACCEPT-LOSS")).isEqualTo("+OK");
        Await.until("it serves", () -> line(damaged, "SET new 1").equals("+OK"));
        assertThat(copies(damaged))
                .map(SetAsideCopy::reason)
                .containsExactlyInAnyOrderElementsOf(
                        appendOnly.equals("yes")
                                ? List.of("damaged", "not-loaded")
                                : List.of("damaged"));
        assertThat(info(damaged, "promotion_loss")).isEqualTo("possible");
        assertThat(info(damaged, "promotion_data_time_ms")).isEqualTo("0");
    }
}
