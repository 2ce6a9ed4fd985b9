// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A node with a known memory limit. Data and buffers have 184 MiB together. Without borrowing, clients would have 16.
@SystemTest
@SuppressWarnings("NullAway.Init") // JUnit sets the fields.
class MemoryBudgetTest {
    private static final int MIB = 1 << 20;
    private static final String ELEMENT = "e".repeat(100_000);

    @TempDir private Path dir;
    private ServerProcess node;

    private final List<RawConnection> connections = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        node =
                ServerProcess.standalone(
                        List.of(
                                "-Xmx64m",
                                "-XX:MaxDirectMemorySize=32m",
                                "-Ddunlin.defaultDirectMemory",
                                "-Ddunlin.memoryLimit=345m"),
                        dir,
                        "--enable-debug-command yes",
                        "--rdbcompression no",
                        "--repl-diskless-sync-delay 0");
    }

    @AfterEach
    void checkAndStop() {
        try (var ending = node) {
            assertThat(ending.info("evicted_clients")).as(ending.log()).isEqualTo("0");
        } finally {
            connections.forEach(RawConnection::close);
        }
    }

    private RawConnection connect() {
        var connection = new RawConnection(node.port());
        connections.add(connection);
        return connection;
    }

    private long number(String field) {
        return Long.parseLong(node.info(field));
    }

    private void setLong(String key, int bytes) {
        node.ask("SETRANGE", key, Integer.toString(bytes - 1), "x");
    }

    /// Each client reads in its own thread, because the node may answer in any order.
    private static <T> List<T> each(List<RawConnection> clients, Function<RawConnection, T> work) {
        List<Future<T>> results = new ArrayList<>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            clients.forEach(client -> results.add(threads.submit(() -> work.apply(client))));
        }
        return results.stream().map(Future::resultNow).toList();
    }

    private List<RawConnection> sendFromEach(int clients, String request) {
        List<RawConnection> all = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            all.add(connect().send(request));
        }
        return all;
    }

    private void awaitWaitingClient() {
        Await.until("a client waits for memory", () -> number("clients_waiting_for_memory") > 0);
    }

    @Test
    void givenAFullCache_whenRepliesAreUnread_thenNoKeyIsEvictedForThem() {
        RawConnection writer = connect();
        for (int i = 0; i < 300; i++) {
            writer.call("SET", "key:" + i, ELEMENT);
        }
        setLong("large", 30 * MIB);
        String full = Long.toString(number("used_memory") + MIB);
        node.ask("CONFIG", "SET", "maxmemory", full, "maxmemory-policy", "allkeys-lru");

        List<RawConnection> readers = sendFromEach(2, "GET large\r\n");
        Await.until("the replies wait", () -> number("mem_clients_normal") > 40 * MIB);

        assertThat(writer.call("SET", "key:0", ELEMENT)).isEqualTo("+OK");
        assertThat(each(readers, reader -> reader.reply().length())).containsOnly(1 + 30 * MIB);
        assertThat(number("evicted_keys")).isZero();
    }

    @Test
    void givenReadsThatWait_whenTicksPass_thenTheyAreNotTriedAgainUntilThereIsRoom() {
        setLong("large", 30 * MIB);
        List<RawConnection> readers = sendFromEach(12, "GET large\r\n");
        awaitWaitingClient();

        long since = number("uptime_in_seconds");
        Await.until("ticks have passed", () -> number("uptime_in_seconds") >= since + 2);

        assertThat(each(readers, reader -> reader.reply().length())).containsOnly(1 + 30 * MIB);
        String calls = node.info("cmdstat_get").replaceAll("calls=(\\d+),usec.*", "$1");
        assertThat(Integer.parseInt(calls)).isLessThanOrEqualTo(3 * 12);
        Await.until("the wait is a stall", () -> number("stalls_memory") > 0);
    }

    @Test
    void givenAPipelineThatIsSentBeforeAnyReplyIsRead_whenItsRepliesDoNotFit_thenOnlyItWaits() {
        node.ask("SET", "small", "s".repeat(2000));
        setLong("medium", MIB);
        int pairs = 120_000;
        String padding = "p".repeat(100);
        String pair = "GET small\r\n" + RespClient.request("HINCRBY", "hits", padding, "1");

        RawConnection exporter = connect().send(pair.repeat(pairs));
        awaitWaitingClient();

        assertThat(node.ask("GET", "medium").length()).isEqualTo(1 + MIB);
        exporter.skipReplies(2 * pairs - 1);
        assertThat(exporter.reply()).isEqualTo(":" + pairs);
    }

    /// The replies take more than the room, even with the memory that the pops free.
    @ParameterizedTest
    @CsvSource({
        "RPUSH jobs,  LPOP jobs 50",
        "SADD jobs,   SPOP jobs 50",
        "ZADD jobs 1, ZPOPMIN jobs 50",
        "XADD jobs * f, XREADGROUP GROUP g c COUNT 50 STREAMS jobs >"
    })
    void givenMemoryIsShort_whenManyWorkersPop_thenEachJobReachesOne(String add, String pop) {
        RawConnection producer = connect();
        for (int i = 0; i < 400; i++) {
            producer.call((add + " job" + i + ELEMENT).split(" ", -1));
        }
        producer.call("XGROUP", "CREATE", "jobs", "g", "0");
        setLong("large", 16 * MIB);
        List<RawConnection> readers = sendFromEach(12, "GET large\r\n");
        awaitWaitingClient();
        String before = node.ask("DEBUG", "DIGEST-VALUE", "jobs");

        List<RawConnection> workers = sendFromEach(8, pop + "\r\n");
        Await.until("the pops wait", () -> number("clients_waiting_for_memory") > 8);

        assertThat(node.ask("DEBUG", "DIGEST-VALUE", "jobs")).isEqualTo(before);
        readers.forEach(RawConnection::close);
        assertThat(each(workers, worker -> worker.reply().split("job\\d", -1).length - 1))
                .containsOnly(50);
    }

    /// The reply is longer than what clients may take without borrowing.
    @Test
    void givenABlockedPop_whenItsReplyNeedsBorrowedMemory_thenItGetsAll() {
        RawConnection producer = connect();
        for (int i = 0; i < 200; i++) {
            producer.call("RPUSH", "prepared", "job" + i + ELEMENT);
        }
        RawConnection worker = connect().send("BLMPOP 0 1 jobs LEFT COUNT 200\r\n");
        Await.until("the worker is blocked", () -> number("blocked_clients") == 1);

        producer.call("RENAME", "prepared", "jobs");

        assertThat(worker.reply().split("job\\d", -1).length - 1).isEqualTo(200);
    }

    @Test
    void givenMemoryIsShort_whenABlockedPopIsServed_thenItWaitsForRoomAndForAPause() {
        RawConnection producer = connect();
        for (int i = 0; i < 200; i++) {
            producer.call("RPUSH", "prepared", "job" + i + ELEMENT);
        }
        RawConnection worker = connect().send("BLMPOP 0 1 jobs LEFT COUNT 200\r\n");
        Await.until("the worker is blocked", () -> number("blocked_clients") == 1);
        setLong("large", 16 * MIB);
        List<RawConnection> readers = sendFromEach(12, "GET large\r\n");
        awaitWaitingClient();

        producer.call("RENAME", "prepared", "jobs");

        assertThat(producer.call("LLEN", "jobs")).isEqualTo(":200");
        producer.call("CLIENT", "PAUSE", "600000", "WRITE");
        readers.forEach(RawConnection::close);
        long since = number("uptime_in_seconds");
        Await.until("ticks have passed", () -> number("uptime_in_seconds") >= since + 2);
        assertThat(producer.call("LLEN", "jobs")).isEqualTo(":200");
        producer.call("CLIENT", "UNPAUSE");
        assertThat(worker.reply().split("job\\d", -1).length - 1).isEqualTo(200);
    }

    @Test
    void givenUploadsThatDoNotFitTogether_whenAllAreSentAtOnce_thenEachIsServed() {
        byte[] request = RespClient.request("SET", "k", "u".repeat(12 * MIB)).getBytes(ISO_8859_1);
        List<RawConnection> senders = sendFromEach(30, "");

        assertThat(each(senders, sender -> sender.send(request).reply())).containsOnly("+OK");
    }

    /// Their first reads alone would take more than the room.
    @Test
    void givenHundredsOfUploadsToAFullNode_whenAllAreSentAtOnce_thenEachIsServed() {
        leaveRoom(24 * MIB);
        byte[] request = RespClient.request("SET", "k", "u".repeat(400_000)).getBytes(ISO_8859_1);

        assertThat(each(sendFromEach(500, ""), sender -> sender.send(request).reply()))
                .containsOnly("+OK");
    }

    private void leaveRoom(long bytes) {
        for (int i = 0; number("clients_memory_room") > bytes + 16 * MIB; i++) {
            long roomBytes = number("clients_memory_room");
            setLong("filler" + i, (int) Math.min(64 * MIB, roomBytes - bytes));
            Await.until("the room has shrunk", () -> number("clients_memory_room") < roomBytes);
        }
    }

    /// The jobs stay in the data, and the replies take several times the room.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenScriptsOrTransactionsThatClaimJobs_whenRepliesAreReadLate_thenEachJobArrives(
            boolean script) {
        int workers = 16;
        int jobs = 60;
        RawConnection producer = connect();
        for (int i = 0; i < workers * jobs; i++) {
            producer.call("RPUSH", "waiting", "job" + i + ELEMENT);
        }
        leaveRoom(24 * MIB);
        String claim =
                script
                        ? RespClient.request(
                                "EVAL",
                                "local t = {} for i = 1, ARGV[1] do t[i] = redis.call('lmove', KEYS[1], KEYS[2], 'left', 'right') end return t",
                                "2",
                                "waiting",
                                "active",
                                Integer.toString(jobs))
                        : "MULTI\r\n"
                                + "LMOVE waiting active LEFT RIGHT\r\n".repeat(jobs)
                                + "EXEC\r\n";

        List<RawConnection> claimers = sendFromEach(workers, claim);
        awaitWaitingClient();

        assertThat(node.ask("EVAL", "return 1", "0")).as("a short script").isEqualTo(":1");
        List<Integer> claimed =
                each(
                        claimers,
                        worker -> {
                            worker.skipReplies(script ? 0 : 1 + jobs);
                            return worker.reply().split("job\\d", -1).length - 1;
                        });
        assertThat(claimed).containsOnly(jobs);
    }

    @Test
    void givenAScriptThatPopsMoreThanItCanTake_whenItRuns_thenTheJobsStay() {
        RawConnection producer = connect();
        for (int i = 0; i < 500; i++) {
            producer.call("RPUSH", "jobs", ELEMENT);
        }

        assertThat(producer.call("EVAL", "return redis.call('lpop', KEYS[1], 500)", "1", "jobs"))
                .startsWith("-ERR the reply of this write does not fit");

        assertThat(producer.call("LLEN", "jobs")).isEqualTo(":500");
    }

    /// The data takes the room that the replies were given, but not the shares of the heap and the JVM.
    @Test
    void givenUnreadJobs_whenDataGrowsIntoTheirRoom_thenTheWorkersStillGetThem() {
        RawConnection producer = connect();
        for (int i = 0; i < 100; i++) {
            producer.call("RPUSH", "jobs", ELEMENT + ELEMENT + ELEMENT + ELEMENT);
        }
        List<RawConnection> workers = sendFromEach(2, "LPOP jobs 50\r\n");
        Await.until("they have popped", () -> node.ask("LLEN", "jobs").equals(":0"));

        leaveRoom(8 * MIB);

        assertThat(each(workers, worker -> worker.reply().length()))
                .allMatch(bytes -> bytes > 50 * 400_000);
    }

    /// Each client sends two transactions at once. A list shows the order in which they ran.
    @Test
    void givenTransactionsThatTakeTurns_whenOneEnds_thenItsClientsNextComesBehindTheOthers() {
        leaveRoom(24 * MIB);
        int clients = 12;
        int writes = 50;
        setLong("large", 14 * MIB);
        List<RawConnection> readers = sendFromEach(4, "GET large\r\n");
        awaitWaitingClient();
        long waiting = number("clients_waiting_for_memory");
        List<RawConnection> senders = sendFromEach(clients, "");
        var done =
                CompletableFuture.runAsync(() ->
                        each(
                                senders,
                                sender -> {
                                    var both = new StringBuilder();
                                    for (String name : List.of("first", "second")) {
                                        both.append("MULTI\r\n")
                                                .append(
                                                        RespClient.request("SET", "k", ELEMENT)
                                                                .repeat(writes))
                                                .append("RPUSH order " + name + "\r\nEXEC\r\n");
                                    }
                                    sender.send(both.toString()).skipReplies(2 * (writes + 3));
                                    return "";
                                }));
        Await.until("all wait", () -> number("clients_waiting_for_memory") == waiting + clients);

        readers.forEach(RawConnection::close);
        done.join();

        // The last few of the first round are read at the same time as the next, and may end later.
        assertThat(node.ask("LRANGE", "order", "0", Integer.toString(clients / 2 - 1)))
                .doesNotContain("second");
    }

    @Test
    void givenTransactionsThatDoNotFitTogether_whenAllAreSentAtOnce_thenEachIsServed() {
        int writes = 200;
        byte[] request =
                ("MULTI\r\n" + RespClient.request("SET", "k", ELEMENT).repeat(writes) + "EXEC\r\n")
                        .getBytes(ISO_8859_1);

        List<String> replies =
                each(
                        sendFromEach(16, ""),
                        sender -> {
                            sender.send(request).skipReplies(1 + writes);
                            return sender.reply();
                        });

        assertThat(replies).allMatch(reply -> reply.split("OK", -1).length == 1 + writes);
    }

    @Test
    void givenATransactionWhoseCopiesNeverFit_whenItIsQueued_thenItIsRefusedAndNothingRuns() {
        RawConnection client = connect();
        client.call("MULTI");
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            replies.add(client.call("SET", "key:" + i, ELEMENT));
        }

        assertThat(replies)
                .filteredOn(reply -> !reply.equals("+QUEUED"))
                .singleElement()
                .asString()
                .startsWith("-ERR the transaction takes more than");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        assertThat(client.call("DBSIZE")).isEqualTo(":0");
    }

    @Test
    void givenUnreadReplies_whenTheCopiesOfATransactionLackRoom_thenExecWaits() {
        setLong("large", 16 * MIB);
        RawConnection client = connect();
        client.call("MULTI");
        for (int i = 0; i < 300; i++) {
            client.call("SET", "key:" + i, ELEMENT);
        }
        List<RawConnection> readers = sendFromEach(12, "GET large\r\n");
        awaitWaitingClient();

        client.send("EXEC\r\n");
        Await.until(
                "EXEC is tried", () -> node.ask("INFO", "commandstats").contains("cmdstat_exec"));

        assertThat(node.ask("DBSIZE")).isEqualTo(":1");
        readers.forEach(RawConnection::close);
        assertThat(client.reply().split("OK", -1)).hasSize(301);
    }

    @Test
    void givenALongList_whenItsPayloadAndTheReplyDoNotFitTogether_thenDumpIsRefused() {
        RawConnection client = connect();
        for (int i = 0; i < 700; i++) {
            client.call("RPUSH", "list", ELEMENT);
        }
        assertThat(client.call("DUMP", "list")).startsWith("-ERR the reply takes more than");

        client.call("LTRIM", "list", "0", "199");
        String payload = client.call("DUMP", "list").substring(1);
        assertThat(client.call("RESTORE", "copy", "0", payload)).isEqualTo("+OK");
        assertThat(client.call("LLEN", "copy")).isEqualTo(":200");
    }

    @Test
    void givenALongHashWithAnExpiredField_whenAReplicaDumpsIt_thenTheSameLimitHolds()
            throws IOException {
        RawConnection client = connect();
        client.call("DEBUG", "SET-ACTIVE-EXPIRE", "0");
        for (int i = 0; i < 700; i++) {
            client.call("HSET", "hash", "field:" + i, ELEMENT);
        }
        client.call("HPEXPIRE", "hash", "50", "FIELDS", "1", "field:0");
        client.call("REPLICAOF", "127.0.0.1", Integer.toString(Ports.free()));
        Await.until(
                "the field has expired",
                () -> client.call("HEXISTS", "hash", "field:0").equals(":0"));

        assertThat(client.call("DUMP", "hash").substring(0, 30))
                .isEqualTo("-ERR the reply takes more than");
    }

    /// The pool rounds these buffers up by a quarter, so the reply lacks room before its length says so.
    @Test
    void givenAReplyThatNeverFits_whenNobodyElseTakesMemory_thenItIsRefusedAfterOneMoreTry() {
        node.ask("SADD", "set", "m".repeat(MIB));

        assertThat(node.ask("SRANDMEMBER", "set", "-400"))
                .startsWith("-ERR the reply takes more than");
        assertThat(node.info("cmdstat_srandmember")).matches("calls=[123],.*");
    }

    @Test
    void givenATimeout_whenTheNodeMakesAnUploadWait_thenItsClientIsNotIdle() throws Exception {
        setLong("large", 16 * MIB);
        List<RawConnection> readers = sendFromEach(12, "GET large\r\n");
        awaitWaitingClient();
        long waiting = number("clients_waiting_for_memory");
        RawConnection sender = connect();
        var reply =
                CompletableFuture.supplyAsync(() -> sender.call("SET", "k", "u".repeat(20 * MIB)));
        Await.until("the upload waits", () -> number("clients_waiting_for_memory") > waiting);

        node.ask("CONFIG", "SET", "timeout", "2");
        long since = number("uptime_in_seconds");
        Await.until("the timeout has passed", () -> number("uptime_in_seconds") >= since + 4);
        node.ask("CONFIG", "SET", "timeout", "0");
        readers.forEach(RawConnection::close);

        assertThat(reply.get()).isEqualTo("+OK");
    }

    /// The receiver reads nothing, so the snapshot has written almost no key.
    @Test
    void givenASnapshot_whenOneTransactionChangesAllData_thenOldValuesStayWithinTheLimit() {
        RawConnection client = connect();
        RawConnection receiver = connect();
        var transaction = new StringBuilder("MULTI\r\n");
        for (int i = 0; i < 1500; i++) {
            client.call("SET", "key:" + i, ELEMENT);
            transaction.append("SETRANGE key:").append(i).append(" 0 x\r\n");
        }
        receiver.call("REPLCONF", "capa", "eof", "capa", "psync2");
        assertThat(receiver.call("PSYNC", "?", "-1")).startsWith("+FULLRESYNC");

        client.send(transaction + "EXEC\r\n").skipReplies(1502);

        Await.until("the snapshot fails", () -> node.log().contains("snapshot failed"));
        String heldBytes = node.log().replaceAll("(?s).*held_bytes=(\\d+).*", "$1");
        assertThat(Long.parseLong(heldBytes)).isBetween(8L * MIB, 48L * MIB);
        assertThat(client.call("GET", "key:1499")).startsWith("$xe");
    }

    /// It reads 2 MiB for each second of the node's uptime.
    @Test
    @Tag(Repetition.TAG)
    void givenQuitAfterALongReply_whenTheClientReadsSlowly_thenItGetsAll() throws IOException {
        setLong("large", 40 * MIB);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            socket.getOutputStream().write("GET large\r\nQUIT\r\n".getBytes(ISO_8859_1));
            for (int i = 0; i < 20; i++) {
                long second = number("uptime_in_seconds");
                Await.until("a second", () -> number("uptime_in_seconds") > second);
                assertThat(socket.getInputStream().readNBytes(2 * MIB).length).isEqualTo(2 * MIB);
            }
            assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
                    .endsWith("x\r\n+OK\r\n");
        }
    }
}
