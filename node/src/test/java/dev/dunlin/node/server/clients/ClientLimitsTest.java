// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.Opened;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients that use more than their share, or disconnect in the middle: memory stays bounded, and other clients are not affected.
class ClientLimitsTest {
    private static final String REQUEST = "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$2\r\nxy\r\n";
    private static final int MEGABYTE = 1 << 20;

    @TempDir private Path dir;
    @AutoClose private final Opened<RawConnection> connections = new Opened<>();
    @AutoClose private Node node;
    @AutoClose private RawConnection other;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir);
        other = new RawConnection(node.port());
    }

    @Test
    void givenHalfRequestsOfEveryLength_whenTheRestComesLater_thenEachRuns() {
        for (int cut = 1; cut < REQUEST.length(); cut++) {
            connections.add(new RawConnection(node.port()).send(REQUEST.substring(0, cut)));
        }
        assertOthersAreServed();

        for (int cut = 1; cut < REQUEST.length(); cut++) {
            assertThat(connections.get(cut - 1).send(REQUEST.substring(cut)).reply())
                    .describedAs("cut at %d", cut)
                    .isEqualTo("+OK");
        }
    }

    @Test
    void givenClientsThatLeaveAtEveryByte_whenTheyAreGone_thenNothingOfThemIsLeft() {
        long before = usedBytes();
        for (int round = 0; round < 20; round++) {
            for (int cut = 0; cut < REQUEST.length(); cut++) {
                new RawConnection(node.port()).send(REQUEST.substring(0, cut)).close();
            }
        }

        Await.until("all are gone", 10_000, () -> clients() == 1);
        assertThat(other.call("DBSIZE")).isEqualTo(":0");
        assertThat(usedBytes() - before).isLessThan(MEGABYTE);
        assertOthersAreServed();
    }

    @Test
    void givenAPop_whenTheNextRequestIsTooLong_thenTheJobArrivesBeforeTheClose() throws Exception {
        other.call("CONFIG", "SET", "client-query-buffer-limit", "1mb");
        other.call("RPUSH", "jobs", "job");
        try (var client = new RawConnection(node.port())) {
            client.send("LPOP jobs\r\n*2\r\n$4\r\nECHO\r\n$2000000\r\n" + "x".repeat(100_000));

            assertThat(client.reply()).isEqualTo("$job");
        }
        assertThat(info("client_query_buffer_limit_disconnections")).isEqualTo(1);
        Await.until("it is gone", 10_000, () -> clients() == 1);
    }

    @Test
    void givenHugeBulksAnnounced_whenNothingFollows_thenNothingIsSetAside() {
        long before = usedBytes();
        long heard = info("total_net_input_bytes");
        for (int i = 0; i < 200; i++) {
            connections.add(
                    new RawConnection(node.port())
                            .send("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$536870912\r\nabc"));
        }
        Await.until("all are read", 10_000, () -> info("total_net_input_bytes") > heard + 200 * 35);

        // 100 GiB were announced.
        assertThat(usedBytes() - before).isLessThan(8L * MEGABYTE);
        assertOthersAreServed();
    }

    @Test
    void givenRequestsOfManyArguments_whenTheyHaveRun_thenTheirMemoryIsGivenBack() {
        int arguments = 200_000;
        String request =
                "*" + (arguments + 1) + "\r\n$3\r\nDEL\r\n" + "$1\r\nk\r\n".repeat(arguments);
        long heapBefore = heapBytes();
        long directBefore = usedBytes();
        for (int i = 0; i < 30; i++) {
            var c = connections.keep(new RawConnection(node.port()));
            assertThat(c.send(request).reply()).isEqualTo(":0");
        }

        assertThat(heapBytes() - heapBefore).isLessThan(15L * MEGABYTE);
        assertThat(usedBytes() - directBefore).isLessThan(8L * MEGABYTE);
        assertOthersAreServed();
    }

    @Test
    void givenNoLimit_whenAClientDoesNotRead_thenItsRepliesWaitAndOthersAreServed() {
        other.call("SET", "v", "x".repeat(MEGABYTE));
        long before = usedBytes();
        try (var slow = new RawConnection(node.port())) {
            slow.send("GET v\r\n".repeat(100));
            Await.until("its replies wait", () -> usedBytes() > before + 50L * MEGABYTE);

            assertOthersAreServed();
            for (int i = 0; i < 100; i++) {
                assertThat(slow.reply()).hasSize(MEGABYTE + 1);
            }
        }
        Await.until("given back", 10_000, () -> usedBytes() < before + MEGABYTE);
    }

    @Test
    void givenHardLimit_whenRepliesNobodyReadsExceedIt_thenThatClientIsDropped() {
        other.call("SET", "v", "x".repeat(MEGABYTE));
        other.call("CONFIG", "SET", "client-output-buffer-limit", "normal 10mb 0 0");
        long before = usedBytes();
        try (var slow = new RawConnection(node.port())) {
            slow.send("GET v\r\n".repeat(2000));

            Await.until("dropped", 10_000, () -> clients() == 1);
            assertThat(usedBytes() - before).isLessThan(16L * MEGABYTE);
            assertThat(slow.isClosedByPeer()).isTrue();
        }
        assertOthersAreServed();
    }

    @Test
    void givenSoftLimit_whenAClientStaysOverIt_thenItIsDroppedThoughItAsksNoMore() {
        other.call("SET", "v", "x".repeat(MEGABYTE));
        other.call("CONFIG", "SET", "client-output-buffer-limit", "normal 0 1mb 1");
        try (var slow = new RawConnection(node.port())) {
            slow.send("GET v\r\n".repeat(30));

            assertOthersAreServed();
            Await.until("dropped", 10_000, () -> clients() == 1);
            assertThat(slow.isClosedByPeer()).isTrue();
        }
        // A client that reads its replies may exceed the limit as often as it likes.
        for (int i = 0; i < 100; i++) {
            assertThat(other.call("GET", "v")).hasSize(MEGABYTE + 1);
        }
    }

    @Test
    void givenAllSeatsTaken_whenOneMoreComes_thenRedissErrorUntilOneLeaves() {
        assertThat(other.call("CONFIG", "SET", "maxclients", "2")).isEqualTo("+OK");
        try (var second = new RawConnection(node.port())) {
            assertThat(second.call("PING")).isEqualTo("+PONG");
            try (var third = new RawConnection(node.port())) {
                assertThat(third.reply()).isEqualTo("-ERR max number of clients reached");
                assertThat(third.isClosedByPeer()).isTrue();
            }
            assertThat(info("rejected_connections")).isEqualTo(1);
            assertOthersAreServed();
        }
        Await.until("a seat is free", 10_000, () -> clients() == 1);
        assertThat(TestNodes.ask(node, "PING")).isEqualTo("+PONG");
    }

    /// The misbehaving client does nothing meanwhile. So a node that waits for it never answers.
    private void assertOthersAreServed() {
        for (int i = 0; i < 50; i++) {

            assertThat(other.call("PING")).isEqualTo("+PONG");
        }
    }

    private long clients() {
        return info("connected_clients");
    }

    private long info(String name) {
        return Long.parseLong(InfoField.value(other.call("INFO", "everything"), name));
    }

    /// {@return bytes in buffers of connections; the node and this test share a process, but the test uses none}
    private static long usedBytes() {
        return PooledByteBufAllocator.DEFAULT.pinnedDirectMemory();
    }

    private static long heapBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
