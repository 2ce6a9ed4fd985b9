// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lossless;

import static dev.dunlin.node.server.LosslessCluster.TAG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.SystemTest;
import java.io.EOFException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A lossless primary that cannot commit, for lack of copies or because of its disk.
@ExpectedErrors({"append-only file cannot be written", "append-only file is not complete"})
@SystemTest
class LosslessStallTest {
    private static final List<Integer> SHARD = List.of(0, 3);
    private static final String OLD = TAG + "old";
    private static final String NEW = TAG + "new";

    @AutoClose private LosslessCluster cluster;

    @BeforeEach
    void form(@TempDir Path dir) throws Exception {
        cluster = new LosslessCluster(dir, "always");
        cluster.form();
        cluster.run(SHARD, "SET", OLD, "committed");
    }

    @Test
    void
            givenTwoRequiredCopies_whenWritesHaveOneCopy_thenOnlyOtherKeysAreShownAndTheReplicaCanLead()
                    throws Exception {
        cluster.requireTwoCopies();
        cluster.run(List.of(0), "DEBUG", "SET-ACTIVE-EXPIRE", "0");
        cluster.run(List.of(0), "SET", TAG + "session", "expired", "PX", "1");
        cluster.run(List.of(0), "XADD", TAG + "stream", "1-1", "field", "value");
        try (var worker = cluster.connect(0);
                var producer = cluster.connect(0);
                var local = cluster.connect(0);
                var remote = cluster.connect(1)) {
            local.call("SUBSCRIBE", "news");
            remote.call("SUBSCRIBE", "news");
            remote.call("SUBSCRIBE", "orders");
            worker.send("BLMOVE " + TAG + "jobs " + TAG + "running LEFT RIGHT 0\r\n");
            Await.until(
                    "BLMOVE waits",
                    () -> cluster.ask(0, "INFO", "clients").contains("blocked_clients:1"));
            cluster.stop(3);

            producer.send(
                    "MULTI\r\nINCR %s\r\nRPUSH %sjobs job\r\nXGROUP CREATE %sstream group 0\r\nPUBLISH orders paid\r\nEXEC\r\n"
                            .formatted(NEW, TAG, TAG));
            Await.until("it stalls", () -> cluster.status(0, "state").equals("waiting-for-copies"));

            assertThat(cluster.ask(0, "SET", OLD, "refused")).startsWith("-NOREPLICAS");
            assertThat(cluster.ask(0, "GET", OLD)).isEqualTo("$committed");
            assertThat(cluster.ask(0, "GET", TAG + "session")).isEqualTo("$-1");
            cluster.ask(0, "PUBLISH", "news", "later");
            assertThat(local.reply()).isEqualTo("[$message $news $later]");
            assertThat(remote.reply()).isEqualTo("[$message $news $later]");
            assertThat(worker.untilClosed()).isEmpty();
            assertThat(producer.untilClosed()).doesNotContain("*4");
        }
        for (String read :
                List.of(
                        "GET " + NEW,
                        "LLEN " + TAG + "running",
                        "XINFO GROUPS " + TAG + "stream",
                        "KEYS *",
                        "EVAL_RO return(1) 0")) {
            assertThat(cluster.ask(0, read.split(" ", -1))).as(read).startsWith("-NOREPLICAS");
        }

        cluster.stop(0);
        cluster.start(3);

        assertThat(cluster.run(List.of(3), "GET", OLD)).isEqualTo("$committed");
        assertThat(cluster.ask(3, "GET", NEW)).isEqualTo("$-1");
        assertThat(cluster.status(3, "losses_accepted")).isEqualTo("0");
    }

    @Test
    void givenAnUncommittedPop_whenAnotherWorkerTimesOutDuringAStall_thenItIsNotToldNull() {
        cluster.requireTwoCopies();
        cluster.keepSlowReplicas();
        cluster.run(List.of(0), "RPUSH", TAG + "jobs", "job");
        cluster.disk(3).syncMayEnd = new CountDownLatch(1);
        try (var first = cluster.connect(0);
                var second = cluster.connect(0)) {
            String id = second.call("CLIENT", "ID").substring(1);
            first.send("LPOP " + TAG + "jobs\r\n");
            Await.until("it has run", () -> !cluster.status(0, "uncommitted_bytes").equals("0"));
            second.send("BLPOP " + TAG + "jobs 0\r\n");
            Await.until(
                    "BLPOP waits",
                    () -> cluster.ask(0, "INFO", "clients").contains("blocked_clients:1"));
            cluster.ask(0, "CONFIG", "SET", "cluster-node-timeout", "2000");
            cluster.awaitStatus(0, "state", "waiting-for-copies");
            assertThat(cluster.run(List.of(0), "GET", OLD)).isEqualTo("$committed");

            assertThat(cluster.ask(0, "CLIENT", "UNBLOCK", id, "TIMEOUT")).isEqualTo(":1");

            assertThat(cluster.ask(0, "XREAD", "BLOCK", "1", "STREAMS", TAG + "other", "$"))
                    .as("a wait that began during the stall")
                    .isEqualTo("*-1");
            assertThatThrownBy(second::reply).hasCauseInstanceOf(EOFException.class);
        } finally {
            cluster.disk(3).syncMayEnd.countDown();
        }
    }

    @Test
    void givenAPrimary_whenItsDiskHangs_thenItsReplicaTakesOverAndTheWaitingWriteIsAnswered()
            throws Exception {
        cluster.disk(0).syncMayEnd = new CountDownLatch(1);
        try (var writer = cluster.connect(0)) {
            writer.send("SET " + NEW + " waits\r\n");

            assertThat(writer.reply()).isEqualTo("+OK");
        }

        assertThat(cluster.run(List.of(3), "SET", NEW, "later")).isEqualTo("+OK");
        assertThat(cluster.ask(3, "GET", OLD)).isEqualTo("$committed");
        Await.until("it redirects", () -> cluster.ask(0, "GET", OLD).startsWith("-MOVED"));
    }

    @Test
    void givenAReplicaThatMustNotBeElected_whenThePrimarysDiskIsFull_thenAPlannedFailoverWorks()
            throws Exception {
        cluster.run(List.of(3), "CONFIG", "SET", "cluster-replica-no-failover", "yes");
        Await.until(
                "the primary knows",
                () -> cluster.ask(0, "CLUSTER", "NODES").contains("nofailover"));
        cluster.disk(0).writeError = "No space left on device";
        try (var writer = cluster.connect(0)) {
            writer.send("SET " + NEW + " waits\r\n");
            Await.until("it stalls", () -> cluster.status(0, "state").equals("waiting-for-disk"));
            assertThat(cluster.ask(0, "GET", OLD)).isEqualTo("$committed");
            assertThat(cluster.ask(0, "SET", OLD, "refused")).startsWith("-MISCONF");

            cluster.run(List.of(3), "CLUSTER", "FAILOVER");

            assertThat(writer.reply()).isEqualTo("+OK");
        }
        assertThat(cluster.run(List.of(3), "SET", NEW, "later")).isEqualTo("+OK");
    }
}
