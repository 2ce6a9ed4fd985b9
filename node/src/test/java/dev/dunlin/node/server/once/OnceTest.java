// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.once;

import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What clients of one node see of requests with ids.
class OnceTest {
    private static final String DEBIT = "return redis.call('DECRBY', KEYS[1], 5)";

    private final AtomicLong clock = new AtomicLong(1_800_000_000_000L);
    @AutoClose final Opened<RawConnection> connections = new Opened<>();
    @AutoClose private Node node;
    private RawConnection client;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        node = TestNodes.ready(TestNodes.start(dir, clock::get, "save", "", "appendonly yes"));
        client = connect();
    }

    private RawConnection connect() {
        var connection = new RawConnection(node.port());
        connections.add(connection);
        return connection;
    }

    private String send(String command) {
        return client.call(command.split(" ", -1));
    }

    private String seq(int number) {
        return "ONCE SEQ s:" + number + ":" + clock.get();
    }

    private String prefix(String kind) {
        return kind.equals("ID") ? "ONCE ID pay-1" : seq(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ID", "SEQ"})
    void givenAWrite_whenRepeated_thenItGetsItsReplyAndDoesNotRun(String kind) {
        assertThat(send(prefix(kind) + " INCR a")).isEqualTo(":1");
        assertThat(send("INCR a")).isEqualTo(":2");

        assertThat(send(prefix(kind) + " incr a")).isEqualTo(":1");
        assertThat(send(prefix(kind) + " FETCH INCR a")).isEqualTo(":1");
        assertThat(send(prefix(kind) + " DECR a")).startsWith("-IDREUSED");
        assertThat(send("GET a")).isEqualTo("$2");
        assertThat(info(node, "repeated_requests")).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ID", "SEQ"})
    void givenAPopThatFoundNothing_whenRepeatedAfterAPush_thenItTakesNothing(String kind) {
        assertThat(send(prefix(kind) + " LPOP jobs")).isEqualTo("$-1");
        send("RPUSH jobs j");

        assertThat(send(prefix(kind) + " LPOP jobs")).isEqualTo("$-1");
        assertThat(send("LLEN jobs")).isEqualTo(":1");
    }

    @Test
    void givenReceipts_whenTheKeysAreListedOrFlushed_thenTheyAreNoKeys() {
        send("ONCE ID x DEL a");

        assertThat(send("DBSIZE")).isEqualTo(":0");
        assertThat(send("KEYS *")).isEqualTo("[]");
        assertThat(send("FLUSHALL")).isEqualTo("+OK");
        assertThat(info(node, "receipts")).isEqualTo("1");
        assertThat(Long.parseLong(info(node, "mem_receipts"))).isBetween(50L, 150L);
        assertThat(send("RECEIPTS FLUSH")).isEqualTo("+OK");
        assertThat(info(node, "mem_receipts")).isEqualTo("0");
        assertThat(send("ONCE ID x INCR a")).isEqualTo(":1");
    }

    @Test
    void givenAScript_whenSentBySha1AndThenAsText_thenBothAreTheSameRequest() {
        String sha1 = client.call("SCRIPT", "LOAD", DEBIT).substring(1);
        send("SCRIPT FLUSH");
        assertThat(send("ONCE ID p EVALSHA " + sha1 + " 1 a")).startsWith("-NOSCRIPT");
        assertThat(client.call("ONCE", "ID", "p", "EVAL", DEBIT, "1", "a")).isEqualTo(":-5");
        send("SCRIPT FLUSH");

        assertThat(send("ONCE ID p EVALSHA " + sha1 + " 1 a")).isEqualTo(":-5");
        assertThat(send("GET a")).isEqualTo("$-5");
    }

    @Test
    void givenAScriptThatFailsAfterAWrite_whenRepeated_thenItGetsTheErrorAndDoesNotRun() {
        String[] words = {"ONCE", "ID", "p", "EVAL", "redis.call('INCR', 'a') error('no')", "0"};

        assertThat(client.call(words)).startsWith("-ERR").isEqualTo(client.call(words));
        assertThat(send("GET a")).isEqualTo("$1");
    }

    @Test
    void givenAScriptErrorThatLooksLikeARefusal_whenRepeated_thenItIsMarkedAsAResult() {
        String[] words = {
            "ONCE", "ID", "p", "EVAL", "return redis.error_reply('BUSY locked')", "0"
        };

        assertThat(client.call(words)).isEqualTo("-BUSY locked");
        assertThat(client.call(words)).isEqualTo("-HASRUN BUSY locked");
    }

    private String transaction(String exec) {
        send("MULTI");
        send("INCR a");
        send("GET missing");
        return send(exec);
    }

    @Test
    void givenATransaction_whenRepeated_thenItEndsWithTheSameReplies() {
        assertThat(transaction("ONCE ID t EXEC")).isEqualTo("[:1 $-1]");

        assertThat(transaction("ONCE ID t EXEC")).isEqualTo("[:1 $-1]");
        assertThat(send("GET a")).isEqualTo("$1");
        send("MULTI");
        send("INCR b");
        assertThat(send("ONCE ID t EXEC")).startsWith("-IDREUSED");
        send("MULTI");
        assertThat(send("ONCE ID u INCR b")).contains("inside MULTI");
        assertThat(send("ONCE ID u EXEC")).startsWith("-EXECABORT");
        assertThat(send("EXISTS b")).isEqualTo(":0");
    }

    @Test
    void givenAWatchedKeyThatChanged_whenTheTransactionIsTriedAgain_thenItsIdIsStillFree() {
        send("WATCH a");
        connect().call("SET", "a", "10");
        assertThat(transaction("ONCE ID t EXEC")).isEqualTo("*-1");

        assertThat(transaction("ONCE ID t EXEC")).isEqualTo("[:11 $-1]");
    }

    @Test
    void givenAFetchThatFindsNothing_whenTheRequestArrivesLate_thenOnlyAnOwnIdRuns() {
        assertThat(transaction(seq(1) + " FETCH EXEC")).startsWith("-NOTRUN");
        assertThat(send("ONCE ID x FETCH INCR a")).startsWith("-NOTRUN");

        assertThat(transaction(seq(1) + " EXEC")).startsWith("-NOTRUN");
        assertThat(send("ONCE ID x INCR a")).isEqualTo(":1");
    }

    @Test
    void givenASession_whenItHasGoneOnOrIsForgotten_thenARepeatIsRefused() {
        String first = seq(1) + " INCR a";
        String second = seq(2) + " INCR b";
        send(first);
        send(second);
        assertThat(info(node, "receipts")).isEqualTo("1");
        assertThat(send(first)).startsWith("-RECEIPTGONE " + clock.get() + " ");

        clock.addAndGet(ReceiptRules.SESSION_MS + 1);
        TestNodes.awaitInfo(node, "receipts", "0");
        assertThat(send(second)).startsWith("-RECEIPTGONE");
        assertThat(send(seq(3) + " INCR b")).isEqualTo(":2");
        clock.addAndGet(-ReceiptRules.SESSION_MS);
        assertThat(send(first)).startsWith("-RECEIPTGONE");
        assertThat(send("ONCE SEQ t:1:" + (clock.get() + 2001) + " INCR a")).startsWith("-IDAHEAD");
        assertThat(send("GET a")).isEqualTo("$1");
    }

    @Test
    void givenAnOwnId_whenItsTimeIsOver_thenItCountsAsNew() {
        send("ONCE ID x INCR a");
        clock.addAndGet(86_400_000);
        assertThat(send("ONCE ID x INCR a")).isEqualTo(":1");

        clock.incrementAndGet();
        assertThat(send("ONCE ID x INCR a")).isEqualTo(":2");
    }

    @Test
    void givenTwoUsers_whenTheyUseOneId_thenEachHasItsOwnReceiptAndRights() {
        send("ACL SETUSER app on nopass ~a +getset");
        send("SET a secret");
        assertThat(send("ONCE ID x GETSET a 1")).isEqualTo("$secret");

        send("AUTH app any");
        assertThat(send("ONCE ID x GETSET a 1")).isEqualTo("$1");
        assertThat(send("ONCE ID y GETSET b 1")).startsWith("-NOPERM");
        assertThat(send("ONCE ID y DEL a")).startsWith("-NOPERM");
    }

    @Test
    void givenAnotherProtocol_whenRepeated_thenTheReplyFitsItOrIsNamed() {
        send("ZADD z 1.5 m");
        client.call("SET", "a", "$-1\r\n_\r\n");
        String pop = "ONCE ID p ZPOPMIN z 1";
        send(pop);
        send("MULTI");
        send("GETDEL a");
        send("GET a");
        send("ONCE ID t EXEC");

        send("HELLO 3");
        assertThat(send(pop)).startsWith("-HASRUN").contains("other version");
        client.send("MULTI\r\nGETDEL a\r\nGET a\r\nONCE ID t EXEC\r\nQUIT\r\n").skipReplies(3);
        assertThat(client.rest()).isEqualTo("*2\r\n$8\r\n$-1\r\n_\r\n\r\n_\r\n+OK\r\n");
    }

    @Test
    void givenALongReply_whenRepeated_thenItIsStoredOnlyUpToTheLimit() {
        String fits = "x".repeat(ReceiptRules.REPLY_BYTES_MAX - 20);
        client.call("RPUSH", "l", fits, fits + "x".repeat(20), "last");

        assertThat(send("ONCE ID a LPOP l"))
                .isEqualTo("$" + fits)
                .isEqualTo(send("ONCE ID a LPOP l"));
        assertThat(send("ONCE ID b LPOP l")).hasSizeGreaterThan(ReceiptRules.REPLY_BYTES_MAX);
        assertThat(send("ONCE ID b LPOP l")).startsWith("-HASRUN");
        assertThat(send("LLEN l")).isEqualTo(":1");
    }

    @Test
    void givenTwoCopiesOfABlockingPop_whenOneIsServed_thenBothGetThatElement() {
        String pop = seq(1) + " BLPOP jobs 0\r\n";
        RawConnection stale = connect().send(pop);
        TestNodes.awaitInfo(node, "blocked_clients", "1");
        RawConnection resent = connect().send(pop);
        TestNodes.awaitInfo(node, "blocked_clients", "2");

        send("RPUSH jobs first");
        assertThat(stale.reply()).isEqualTo("[$jobs $first]").isEqualTo(resent.reply());

        stale.send(seq(2) + " BLPOP jobs 0\r\n");
        resent.send(seq(2) + " BLPOP jobs 0\r\n");
        TestNodes.awaitInfo(node, "blocked_clients", "2");
        send("RPUSH jobs second third");
        assertThat(stale.reply()).isEqualTo("[$jobs $second]").isEqualTo(resent.reply());
        assertThat(send("LLEN jobs")).isEqualTo(":1");
    }

    @Test
    void givenAPopThatTimedOut_whenACopyArrivesLate_thenItTakesNothing() {
        assertThat(send(seq(1) + " BLPOP jobs 0.01")).isEqualTo("*-1");
        send("RPUSH jobs j");

        assertThat(send(seq(1) + " BLPOP jobs 0.01")).isEqualTo("*-1");
        assertThat(send("LLEN jobs")).isEqualTo(":1");
    }

    @Test
    void givenPausedWrites_whenAPopTimesOut_thenItsReplyWaitsForItsReceipt() {
        // The push starts the pause just after the pop has begun to wait.
        RawConnection pauser = connect().send("BLPOP go 0\r\nCLIENT PAUSE 300 WRITE\r\n");
        TestNodes.awaitInfo(node, "blocked_clients", "1");
        client.send("RPUSH go 1\r\n" + seq(1) + " BLPOP jobs 0.1\r\n");

        assertThat(pauser.reply()).isEqualTo("[$go $1]");
        assertThat(client.reply()).isEqualTo(":1");
        assertThat(client.reply()).isEqualTo("*-1");
        send("RPUSH jobs j");
        assertThat(send(seq(1) + " BLPOP jobs 0.1")).isEqualTo("*-1");
        assertThat(send("LLEN jobs")).isEqualTo(":1");
    }

    @Test
    void givenAPopThatWaitsLongerThanSessionsAreKept_whenServed_thenItRuns() {
        RawConnection worker = connect().send("ONCE SEQ w:1:" + clock.get() + " BLPOP jobs 0\r\n");
        TestNodes.awaitInfo(node, "blocked_clients", "1");
        send(seq(1) + " INCR a");
        clock.addAndGet(ReceiptRules.SESSION_MS + 1);
        TestNodes.awaitInfo(node, "receipts", "0");

        send("RPUSH jobs j");
        assertThat(worker.reply()).isEqualTo("[$jobs $j]");
    }

    @Test
    void givenAFullNode_whenWritesHaveIds_thenRepeatsAndDeletesPassUntilTheReserveEnds() {
        send("ONCE ID old INCR a");
        send("CONFIG SET maxmemory 1");

        assertThat(send("ONCE ID old INCR a")).isEqualTo(":1");
        assertThat(send("ONCE ID new INCR a")).startsWith("-OOM");
        assertThat(send("ONCE ID free DEL a")).isEqualTo(":1");
        int accepted = 0;
        while (send("ONCE ID " + "x".repeat(200) + accepted + " DEL a").equals(":0")) {
            assertThat(++accepted).isLessThan(5000);
        }
        assertThat(accepted).isGreaterThan(3000);
        send("CONFIG SET maxmemory 0");
        assertThat(send("ONCE ID new INCR a")).isEqualTo(":1");
    }

    @Test
    void givenACache_whenReceiptsGrow_thenKeysAreEvictedUpToTheirShare() {
        send("CONFIG SET maxmemory 4mb maxmemory-policy allkeys-lru");
        String value = "v".repeat(10_000);
        for (int i = 0; i < 500; i++) {
            client.call("SET", "filler" + i, value);
        }
        client.call("SET", "a", value);
        send(seq(1) + " INCR n");
        long keysBefore = Long.parseLong(send("DBSIZE").substring(1));

        String reply = "";
        for (int i = 0; i < 1000 && !reply.startsWith("-"); i++) {
            reply = client.call("ONCE", "ID", "id" + i, "GETSET", "a", value);
        }

        assertThat(reply).startsWith("-OOM").contains("receipt-maxmemory-percent");
        assertThat(Long.parseLong(info(node, "mem_receipts"))).isBetween(2_000_000L, 2_200_000L);
        assertThat(Long.parseLong(send("DBSIZE").substring(1))).isLessThan(keysBefore - 150);
        assertThat(send(seq(2) + " INCR m")).as("a known session").isEqualTo(":1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ONCE",
                "ONCE ID x",
                "ONCE x INCR a",
                "ONCE ID x FETCH",
                "ONCE ID  INCR a",
                "ONCE ID x NOSUCH a",
                "ONCE ID x INCR",
                "ONCE ID x ONCE ID y INCR a",
                "ONCE ID x SUBSCRIBE a",
                "ONCE ID x MULTI",
                "ONCE ID x EXEC",
                "ONCE ID x CONFIG SET maxmemory 1",
                "ONCE ID x RECEIPTS FLUSH",
                "ONCE SEQ s INCR a",
                "ONCE SEQ s:0:1 INCR a",
                "ONCE SEQ s:9223372036854775808:1 INCR a",
                "ONCE SEQ s:1:-1 INCR a",
                "ONCE SEQ s:1:1:1 INCR a"
            })
    void givenAnInvalidRequest_whenSent_thenNothingRunsOrIsStored(String request) {
        assertThat(send(request)).startsWith("-ERR");

        assertThat(send("ONCE ID read GET a")).isEqualTo("$-1");
        assertThat(info(node, "receipts")).isEqualTo("0");
    }

    @Test
    void givenAPrefix_whenAskedForTheKeys_thenTheyAreThoseOfTheCommand() {
        assertThat(send("COMMAND GETKEYS ONCE ID x FETCH MSET a 1 b 2")).isEqualTo("[$a $b]");
    }
}
