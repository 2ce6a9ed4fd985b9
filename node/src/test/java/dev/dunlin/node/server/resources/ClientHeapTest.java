// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What clients keep in the Java heap is counted, limited and given back. The node has a heap of 32 MB, so an eighth of what ends a node with 256 MB is enough.
@SystemTest
class ClientHeapTest {
    private static final int KEYS = 150_000;

    @AutoClose private static ServerProcess node;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        node =
                ServerProcess.standalone(
                        ServerProcess.memory("32m", "512m"),
                        dir,
                        "--appendonly yes",
                        "--appendfsync no",
                        "--client-output-buffer-limit",
                        "pubsub 0 0 0");
    }

    @AfterEach
    void reset() {
        node.ask("CLIENT", "KILL", "SKIPME", "yes", "USER", "default");
        node.ask("CONFIG", "SET", "notify-keyspace-events", "", "maxmemory-clients", "0");
        node.ask("FLUSHALL");
    }

    private static String[] words(String start, String prefix, int count) {
        return Stream.concat(
                        Stream.of(start.split(" ", -1)),
                        IntStream.range(0, count).mapToObj(i -> prefix + i))
                .toArray(String[]::new);
    }

    private static long totalMemory(RawConnection client) {
        return Long.parseLong(
                client.call("CLIENT", "INFO").replaceAll("(?s).* tot-mem=(\\d+) .*", "$1"));
    }

    @Test
    void givenSubkeyNotifications_whenTheFieldsDoNotFitIntoTheHeap_thenNothingIsWritten() {
        node.ask("CONFIG", "SET", "notify-keyspace-events", "Th");
        try (var writer = new RawConnection(node.port())) {
            Stream<String> pairs =
                    IntStream.range(0, 50)
                            .boxed()
                            .flatMap(i -> Stream.of(i + "f".repeat(1 << 20), "v"));
            assertThat(
                            writer.call(
                                    Stream.concat(Stream.of("HSET", "h"), pairs)
                                            .toArray(String[]::new)))
                    .contains("Java heap");
            assertThat(writer.call("EXISTS", "h")).isEqualTo(":0");
        }
    }

    @Test
    void givenNotifications_whenOneCommandChangesVeryManyKeys_thenTheSubscriberGetsEachInOrder() {
        node.ask("CONFIG", "SET", "notify-keyspace-events", "EA");
        try (var subscriber = new RawConnection(node.port());
                var writer = new RawConnection(node.port())) {
            subscriber.call("SUBSCRIBE", "__keyevent@0__:set");
            subscriber.call("SUBSCRIBE", "__keyevent@0__:del");

            Flood.reading(node.port())
                    .add("MULTI")
                    .addEach(KEYS, i -> "SET k" + i + " v")
                    .add("EXEC")
                    .finish();
            assertThat(writer.call(words("DEL", "k", KEYS))).isEqualTo(":" + KEYS);
            assertThat(
                            writer.call(
                                    "EVAL",
                                    "for i = 0, ARGV[1] - 1 do redis.call('set', 'k' .. i, 'v') end return redis.call('dbsize')",
                                    "0",
                                    Integer.toString(KEYS)))
                    .isEqualTo(":" + KEYS);

            for (String event : List.of("set", "del", "set")) {
                int inOrder = 0;
                while (inOrder < KEYS
                        && subscriber
                                .reply()
                                .equals(
                                        "[$message $__keyevent@0__:"
                                                + event
                                                + " $k"
                                                + inOrder
                                                + "]")) {
                    inOrder++;
                }
                assertThat(inOrder).isEqualTo(KEYS);
            }
        }
    }

    @Test
    void
            givenAClientThatWatchesEverMoreKeys_whenTheHeapHasNoRoom_thenItsTransactionFailsAndOthersGoOn() {
        try (var greedy = new RawConnection(node.port());
                var other = new RawConnection(node.port())) {
            String answer = "+OK";
            for (int i = 0; i < 1000 && answer.equals("+OK"); i++) {
                answer = greedy.call(words("WATCH", i + ":", 1000));
            }
            assertThat(answer).startsWith("-ERR the Java heap has no room");
            assertThat(totalMemory(greedy)).isGreaterThan(5 << 20);
            assertThat(other.call("WATCH", "a", "b")).isEqualTo("+OK");

            greedy.call("MULTI");
            greedy.call("SET", "k", "v");
            assertThat(greedy.call("EXEC")).isEqualTo("*-1");
            assertThat(node.ask("EXISTS", "k")).isEqualTo(":0");
            assertThat(totalMemory(greedy)).isLessThan(10_000);
        }
    }

    @Test
    void
            givenManyClientsThatWatch_whenTogetherTheyNeedMoreThanTheHeap_thenTheLaterOnesAreRefused() {
        List<RawConnection> clients = new ArrayList<>();
        try {
            List<String> answers = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                clients.add(new RawConnection(node.port()));
                answers.add(clients.getLast().call(words("WATCH", i + ":", 1000)).substring(0, 3));
            }
            assertThat(answers).startsWith("+OK").endsWith("-ER");
        } finally {
            clients.forEach(RawConnection::close);
        }
    }

    @Test
    void givenMaxmemoryClients_whenAClientKeepsMoreInAnyWay_thenItIsEvicted() {
        node.ask("CONFIG", "SET", "maxmemory-clients", "1mb");
        for (String command : List.of("WATCH", "SUBSCRIBE", "BLPOP")) {
            long before = Long.parseLong(node.info("evicted_clients"));
            try (var client =
                    Flood.reading(node.port()).add(command, 5000, Integer::toString).send()) {
                Await.until(command + " is closed", client::hasEnded);
            }
            assertThat(node.info("evicted_clients"))
                    .as(command)
                    .isEqualTo(Long.toString(before + 1));
        }
    }

    @Test
    void givenATrackingClient_whenItReadsManyKeys_thenTheTableTakesItsShareOfTheWholeBudget() {
        try (var client = new RawConnection(node.port())) {
            client.call("HELLO", "3");
            client.call("CLIENT", "TRACKING", "ON");

            client.call(words("EXISTS", "k", 20_000));

            assertThat(node.info("tracking_total_keys")).isEqualTo("20000");
        }
    }

    @Test
    void givenABroadcast_whenMoreKeysChangeThanTheHeapHolds_thenTheClientIsToldToDropAll() {
        try (var client = new RawConnection(node.port())) {
            client.call("HELLO", "3");
            client.call("CLIENT", "TRACKING", "ON", "BCAST");

            node.ask(
                    "EVAL",
                    "for i = 1, ARGV[1] do redis.call('set', 'k' .. i, 'v') end",
                    "0",
                    Integer.toString(KEYS));

            assertThat(client.reply()).isEqualTo("[$invalidate _]");
        }
    }

    @Test
    void givenMoreEffectsThanTheHeapHolds_whenTheyAreLogged_thenTheFileHasThemAll() {
        String padding = "x".repeat(400);
        Flood.reading(node.port())
                .addEach(100_000, i -> "SADD set " + i + padding)
                .add("SPOP set 99990")
                .finish();
        String left = node.ask("SORT", "set", "ALPHA");

        node.shutDown();
        node.startAgain();

        assertThat(node.ask("SCARD", "set")).isEqualTo(":10");
        assertThat(node.ask("SORT", "set", "ALPHA")).isEqualTo(left);
    }

    @Test
    void givenManyLongTransactionsInAFile_whenItIsLoaded_thenTheHeapHoldsOneAtATime(
            @TempDir Path dir) throws IOException {
        String transaction =
                RespClient.request("MULTI")
                        + RespClient.request("INCRBY", "n", 1).repeat(100_000)
                        + RespClient.request("EXEC");
        Files.writeString(dir.resolve("appendonly.aof"), transaction.repeat(8));

        try (var loaded =
                ServerProcess.standalone(
                        ServerProcess.memory("32m", "512m"),
                        dir,
                        "--appendonly yes",
                        "--dir",
                        dir.toString())) {
            assertThat(loaded.ask("INCRBY", "n", "0")).isEqualTo(":800000");
        }
    }

    @Test
    void givenRequestsThatWouldTakeHours_whenTheyRun_thenTheyEndAtOnce() {
        String text = "a".repeat(200_000);
        node.ask("SET", text, "v");
        node.ask("SADD", "set", text);
        node.ask("SETRANGE", "long", "20000000", "x");

        assertThat(node.ask("KEYS", "*" + text.substring(100_000) + "b")).isEqualTo("[]");
        assertThat(node.ask(("BITOP OR k" + " long".repeat(20_000)).split(" ", -1)))
                .startsWith("-ERR the command would block");
        try (var client = new RawConnection(node.port())) {
            client.call("MULTI");
            client.call("SRANDMEMBER", "set", "-16000000");
            assertThat(client.call("EXEC")).startsWith("-");
        }
        assertThat(
                        Flood.reading(node.port())
                                .addRaw("*2000000\r\n" + "$1\r\nx\r\n".repeat(2_000_000))
                                .finish())
                .startsWith("-ERR Protocol error: too many arguments");
    }
}
