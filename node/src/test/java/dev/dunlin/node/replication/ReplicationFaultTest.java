// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import static dev.dunlin.formats.replication.RespText.resp;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.replication.RespText;
import dev.dunlin.node.replication.log.LogReaderLimit;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.RespClient;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What goes wrong on a link, on either side, and what is left afterwards.
@ExpectedErrors({"full sync failed", "replica diverged"})
class ReplicationFaultTest {
    private static final ReplicationId A = new ReplicationId("a".repeat(40));

    @TempDir private Path directory;

    private static String rdb(long offset) {
        byte[] file =
                MiniRdb.write(
                        new SnapshotCut(A, offset, 0), Map.of(0, Map.of("k", "from the rdb")));
        return RespText.bulk(file);
    }

    private void noFileIsLeft() throws Exception {
        Await.until(
                "files are deleted",
                () -> {
                    try (var files = Files.list(directory)) {
                        return files.findAny().isEmpty();
                    }
                });
    }

    private static String firstRequest(ScriptedPrimary.Connection connection) throws Exception {
        String request = connection.next();
        assertThat(request).startsWith("PSYNC ");
        return request;
    }

    private static void sendFullSync(ScriptedPrimary.Connection connection) throws Exception {
        firstRequest(connection);
        connection.send("+FULLRESYNC " + A + " 100\r\n" + rdb(100));
    }

    @AutoClose private final ScriptedPrimary primary = Io.get(ScriptedPrimary::new);
    @AutoClose private final Opened<FakeNode> nodes = new Opened<>();

    /// {@return a node that has begun to connect to the scripted primary}
    private FakeNode following() throws Exception {
        nodes.keep(new FakeNode(directory)).follow(primary.port());
        return nodes.getLast();
    }

    @Test
    void givenATransferThatBreaks_whenTheReplicaComesBack_thenItsOldDataStood() throws Exception {
        try (var node = new FakeNode(directory)) {
            node.set(0, "old", "stays");
            node.follow(primary.port());
            String first;
            try (var connection = primary.acceptPsync()) {
                first = firstRequest(connection);
                connection.send("+FULLRESYNC " + A + " 100\r\n\n$1000\r\nREDIS0010");
                Await.until("transfer", () -> node.linkState() == LinkState.TRANSFER);
            }
            try (var connection = primary.acceptPsync()) {
                assertThat(node.get(0, "old")).isEqualTo("stays");
                assertThat(connection.next()).isEqualTo(first);
                connection.send("+FULLRESYNC " + A + " 100\r\n" + rdb(100));
                connection.expect("REPLCONF ACK 100");
            }
            assertThat(node.get(0, "old")).isEqualTo("(nil)");
            assertThat(node.get(0, "k")).isEqualTo("from the rdb");
            noFileIsLeft();
        }
    }

    @Test
    void givenTheStreamRightBehindTheData_whenLoaded_thenNotAByteIsLost() throws Exception {
        try (var node = new FakeNode(directory)) {
            node.holdLoads();
            node.follow(primary.port());
            try (var connection = primary.acceptPsync()) {
                firstRequest(connection);
                connection.send(
                        "+FULLRESYNC " + A + " 100\r\n" + rdb(100) + resp("SET", "k", "1") + "*1");
                Await.until("loading", () -> node.linkState() == LinkState.LOADING);
                connection.send("\r\n$4\r\nping\r\n");
                node.releaseLoad();

                connection.expect("REPLCONF ACK 100");
                connection.expect("REPLCONF ACK " + (100 + 27 + 14));
                assertThat(node.get(0, "k")).isEqualTo("1");
            }
        }
    }

    @Test
    void givenARequestForTheOffset_whenAnswered_thenItIsTheOneBeforeTheRequest() throws Exception {
        following();
        try (var connection = primary.acceptPsync()) {
            sendFullSync(connection);
            connection.expect("REPLCONF ACK 100");
            connection.send(resp("SET", "k", "1") + resp("REPLCONF", "GETACK", "*"));

            String ack = connection.next();
            while (ack.equals("REPLCONF ACK 100")) {
                // A heartbeat that was sent before the commands arrived.
                ack = connection.next();
            }
            assertThat(ack).isEqualTo("REPLCONF ACK 127");
            connection.expect("REPLCONF ACK 164");
        }
    }

    @Test
    void givenALinkLostWhileLoading_whenLoaded_thenItGoesOnWithAPartialSync() throws Exception {
        try (var node = new FakeNode(directory)) {
            node.holdLoads();
            node.follow(primary.port());
            try (var connection = primary.acceptPsync()) {
                sendFullSync(connection);
                Await.until("loading", () -> node.linkState() == LinkState.LOADING);
            }
            node.releaseLoad();
            try (var connection = primary.acceptPsync()) {
                connection.expect("PSYNC " + A + " 101");
                connection.send("+CONTINUE\r\n" + resp("SET", "k", "2"));
                connection.expect("REPLCONF ACK 100");
                Await.until("stream goes on", () -> node.get(0, "k").equals("2"));
            }
        }
    }

    @Test
    void givenALoadThatFails_whenTheReplicaComesBack_thenItAsksForEverything() throws Exception {
        try (var node = new FakeNode(directory)) {
            node.failLoads(1);
            node.follow(primary.port());
            try (var connection = primary.acceptPsync()) {
                sendFullSync(connection);
            }
            try (var connection = primary.acceptPsync()) {
                connection.expect("PSYNC ? -1");
                connection.send("+FULLRESYNC " + A + " 200\r\n" + rdb(200));
                connection.expect("REPLCONF ACK 200");
            }
        }
    }

    @Test
    void givenAPromotionWhileLoading_whenAskedForTheOldHistory_thenItIsNotClaimed()
            throws Exception {
        try (var node = new FakeNode(directory)) {
            node.set(0, "old", "1");
            node.holdLoads();
            node.follow(primary.port());
            try (var connection = primary.acceptPsync()) {
                sendFullSync(connection);
                Await.until("loading", node::loadIsHeld);
                node.run(Replication::promote);
            }
            node.run(replication -> {
                assertThat(replication.history().previous()).isEqualTo(ReplicationId.NONE);
                assertThat(replication.history().id()).isNotEqualTo(A);
            });
            assertThat(node.size(0)).isZero();
            noFileIsLeft();
        }
    }

    @Test
    void givenAnInlineCommandInTheStream_whenTheReplicaComesBack_thenItTrustsNothing()
            throws Exception {
        following();
        try (var connection = primary.acceptPsync()) {
            firstRequest(connection);
            connection.send("+FULLRESYNC " + A + " 100\r\n" + rdb(100) + "SET k v\r\n");
            connection.expect("REPLCONF ACK 100");
        }
        try (var connection = primary.acceptPsync()) {
            connection.expect("PSYNC ? -1");
        }
    }

    @Test
    void givenATransactionThatIsCutOff_whenTheReplicaComesBack_thenItAsksFromBeforeIt()
            throws Exception {
        FakeNode node = following();
        try (var connection = primary.acceptPsync()) {
            sendFullSync(connection);
            connection.expect("REPLCONF ACK 100");
            connection.send(
                    resp("SET", "k", "1")
                            + resp("MULTI")
                            + resp("SET", "k", "torn")
                            + resp("ping").substring(0, 3));
            Await.until("first is applied", () -> node.offset() == 127);
            connection.send("");
        }
        try (var connection = primary.acceptPsync()) {
            connection.expect("PSYNC " + A + " 128");
            assertThat(node.get(0, "k")).isEqualTo("1");
        }
    }

    @Test
    void givenAnOldPrimary_whenItDoesNotKnowPsync_thenSyncWorks() throws Exception {
        FakeNode node = following();
        try (var connection = primary.acceptPsync()) {
            firstRequest(connection);
            connection.send("-ERR unknown command 'PSYNC'\r\n");
            connection.expect("SYNC");
            connection.send("\n\n" + rdb(0) + resp("SET", "x", "1"));
            Await.until("stream flows", () -> node.get(0, "x").equals("1"));
        }
        try (var connection = primary.acceptPsync()) {
            // The node has made up a replication id, which must not be one of the primary's.
            assertThat(firstRequest(connection)).doesNotContain(A.hex());
        }
    }

    @Test
    void givenASilentPrimary_whenTheTimeoutPasses_thenTheLinkIsMadeAnew() throws Exception {
        ReplicationConfig impatient = FakeNode.config().withTimes(2000, 10_000);
        try (var node = new FakeNode(directory, impatient);
                var mute = primary(node, primary)) {
            // On this connection the primary never answers.
            assertThat(mute.next()).isEqualTo("PING");
            try (var connection = primary.acceptPsync()) {
                firstRequest(connection);
                connection.send("+FULLRESYNC " + A + " 100\r\n$500\r\nREDIS");
                try (var next = primary.acceptPsync()) {
                    sendFullSync(next);
                    next.expect("REPLCONF ACK 100");
                    try (var last = primary.acceptPsync()) {
                        last.expect("PSYNC " + A + " 101");
                    }
                }
            }
        }
    }

    private static ScriptedPrimary.Connection primary(FakeNode node, ScriptedPrimary primary)
            throws Exception {
        node.follow(primary.port());
        return primary.accept();
    }

    @Test
    void givenGarbageInsteadOfReplies_whenRead_thenTheLinkClosesAndRetries() throws Exception {
        following();
        try (var connection = primary.accept()) {
            connection.send("x".repeat(5_000));
            connection.expect("PING");
            connection.awaitClosed();
        }
        try (var connection = primary.acceptPsync()) {
            firstRequest(connection);
            connection.send("+FULLRESYNC " + A + " 5\r\n+what\r\n");
            connection.awaitClosed();
        }
        noFileIsLeft();
    }

    @Test
    void givenAReplicaThatDoesNotRead_whenBeyondTheLimit_thenItIsDroppedAndMemoryFreed()
            throws Exception {
        ReplicationConfig defaults = FakeNode.config();
        ReplicationConfig tight =
                new ReplicationConfig(
                        defaults.timeoutMs(),
                        defaults.pingPeriodMs(),
                        64 << 10,
                        0,
                        true,
                        0,
                        0,
                        new LogReaderLimit(1 << 20, 0, 0, 0, 0),
                        defaults.user(),
                        defaults.password(),
                        0,
                        defaults.announceIp(),
                        false);
        try (var node = new FakeNode(directory, tight);
                var lazy = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            lazy.getOutputStream().write(resp("PSYNC", "?", "-1").getBytes(ISO_8859_1));
            Await.until("attached", () -> node.replicas() == 1);
            for (int i = 0; i < 100_000 && node.replicas() == 1; i++) {
                node.run(replication -> {
                    for (int k = 0; k < 100; k++) {
                        node.propagate(0, "SET", "k", "v".repeat(1_000));
                    }
                });
            }

            assertThat(node.replicas()).isZero();
            Await.until(
                    "memory is given back",
                    () -> node.on(() -> node.replication().log().memoryBytes()) < 100_000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenReplicasThatLeaveAnywhere_whenASnapshotIsOnItsWay_thenItIsClosed(boolean diskless)
            throws Exception {
        try (var node = new FakeNode(directory, FakeNode.config().withSnapshots(diskless, 0, 0));
                var one = new Socket(InetAddress.getLoopbackAddress(), node.port());
                var two = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            node.set(0, "k", "v".repeat(10_000));
            node.holdSnapshots(100);
            byte[] words =
                    (resp("REPLCONF", "capa", "eof") + resp("PSYNC", "?", "-1"))
                            .getBytes(ISO_8859_1);
            one.getOutputStream().write(words);
            Await.until("snapshot is cut", () -> node.openSnapshots() == 1);
            two.getOutputStream().write(words);
            Await.until("both wait", () -> node.replicas() == 2);

            one.shutdownOutput();
            Await.until("one is gone", () -> node.replicas() == 1);
            two.shutdownOutput();
            Await.until("both are gone", () -> node.replicas() == 0);
            Await.until("snapshot is closed", () -> node.openSnapshots() == 0);
        }
        noFileIsLeft();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenASnapshotThatFails_whenReplicasWait_thenTheyAreSentAwayAndTheNextOneWorks(
            boolean diskless) throws Exception {
        try (var node = new FakeNode(directory, FakeNode.config().withSnapshots(diskless, 0, 0));
                var replica = new FakeNode(directory)) {
            node.set(0, "k", "v".repeat(10_000));
            node.failSnapshots(true);
            replica.follow(node.port());
            Await.until("refused", () -> replica.linkState() == LinkState.CONNECT);
            assertThat(replica.loads()).isZero();

            node.failSnapshots(false);
            Await.until("link is up", () -> replica.linkState() == LinkState.CONNECTED);
            node.append(0, "k", "!");
            Await.until("same", () -> replica.get(0, "k").endsWith("v!"));
            assertThat(replica.offset()).isEqualTo(node.offset());
            assertThat(node.openSnapshots()).isZero();
        }
        noFileIsLeft();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenNoMemoryForASlice_whenThereIsSomeAgain_thenTheReplicaGetsItsData(boolean diskless)
            throws Exception {
        try (var node = new FakeNode(directory, FakeNode.config().withSnapshots(diskless, 0, 0));
                var replica = new FakeNode(directory)) {
            node.set(0, "k", "v".repeat(10_000));
            node.memoryIsShort(true);
            replica.follow(node.port());
            Await.until("refused", () -> node.fullSyncs() > 1);

            node.memoryIsShort(false);
            Await.until("link is up", () -> replica.linkState() == LinkState.CONNECTED);
            assertThat(replica.get(0, "k")).hasSize(10_000);
            assertThat(node.openSnapshots()).isZero();
        }
    }

    @Test
    void givenTracesOfAnEarlierSnapshot_whenAReplicaComes_thenItWaitsAndGetsWhatIsThereLater()
            throws Exception {
        try (var node = new FakeNode(directory);
                var replica = new FakeNode(directory)) {
            node.set(0, "k", "v");
            node.mayOpenSnapshot(false);
            replica.follow(node.port());
            Await.until("asked for", () -> node.fullSyncs() == 1);
            node.append(0, "k", "1");
            assertThat(node.openSnapshots()).isZero();
            assertThat(replica.loads()).isZero();

            node.mayOpenSnapshot(true);
            Await.until("link is up", () -> replica.linkState() == LinkState.CONNECTED);
            assertThat(replica.get(0, "k")).isEqualTo("v1");
            assertThat(replica.applied()).doesNotContain("0 append k 1");
            assertThat(replica.loads()).isEqualTo(1);
        }
    }

    @Test
    void givenAnErrorWithAnApostrophe_whenItEndsTheLink_thenInfoHasAllOfIt() throws Exception {
        try (var unlinked = new FakeNode(directory);
                var replica = new FakeNode(directory)) {
            unlinked.follow(primary.port());

            replica.follow(unlinked.port());

            Await.until(
                    "the error is known",
                    () ->
                            replica.on(replica.replication().asReplica()::linkError)
                                    .endsWith("Can't SYNC while not connected with my master"));
        }
    }

    @Test
    void givenAReplicaWithoutALink_whenSomebodyWantsToFollowIt_thenItSaysSo() throws Exception {
        try (var node = new FakeNode(directory);
                var client = new RespClient(node.port())) {
            node.follow(primary.port());

            assertThat(client.ask("PSYNC", "?", "-1"))
                    .isEqualTo("-NOMASTERLINK Can't SYNC while not connected with my master");
            assertThat(client.ask("PSYNC", "?", "-1", "FAILOVER"))
                    .isEqualTo("-ERR PSYNC FAILOVER replid must match my replid.");
            node.run(Replication::promote);
            assertThat(client.ask("PSYNC", "?", "-1", "FAILOVER"))
                    .isEqualTo("-ERR PSYNC FAILOVER can't be sent to a master.");
            assertThat(client.ask("PSYNC", "?", "x"))
                    .isEqualTo("-ERR value is not an integer or out of range");
        }
    }
}
