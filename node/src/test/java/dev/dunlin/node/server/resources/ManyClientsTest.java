// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node whose buffer memory has 16 KB for each client. The chart's default pod has 22 KB at `maxclients`.
@SystemTest
class ManyClientsTest {
    private static final int CLIENTS = 1000;

    @TempDir private Path dir;
    @AutoClose private TlsServers certificates;
    @AutoClose private ServerProcess node;
    private final List<RawConnection> clients = new ArrayList<>();
    private int tlsPort;

    @BeforeEach
    void start() throws IOException {
        certificates = new TlsServers(dir);
        tlsPort = Ports.free();
        node =
                ServerProcess.standalone(
                        ServerProcess.memory("128m", "16m"),
                        dir,
                        "--io-transport epoll",
                        "--tls-port",
                        tlsPort,
                        certificates.server.serverOptions());
    }

    @AfterEach
    void disconnect() {
        clients.forEach(RawConnection::close);
    }

    private void connect(int count, boolean tls, String... firstCommand) {
        for (int i = 0; i < count; i++) {
            clients.add(
                    tls
                            ? new RawConnection(tlsPort, certificates.context.getSocketFactory())
                            : new RawConnection(node.port()));
            assertThat(clients.getLast().call(firstCommand)).doesNotStartWith("-");
        }
    }

    /// The node finds the requests of all clients in one turn.
    private void sendTogether(String request) throws Exception {
        node.freeze(true);
        clients.forEach(client -> client.send(request));
        node.freeze(false);
    }

    private void assertAllGet(String expected) {
        for (RawConnection client : clients) {
            String reply = client.reply();
            assertThat(reply.equals(expected)).as("%.100s is the expected reply", reply).isTrue();
        }
    }

    private void assertNoShortage() {
        assertThat(node.log()).doesNotContain("client evicted", "buffer memory", "MemoryError");
    }

    @Test
    void givenClientsThatSentLongRequests_whenTheirNextArriveTogether_thenAllAreAnswered()
            throws Exception {
        connect(CLIENTS, false, "SET", "session", "x".repeat(20_000));
        String value = "v".repeat(1500);
        node.ask("RPUSH", "list", value, value);

        sendTogether("STRLEN session\r\n");
        assertAllGet(":20000");
        sendTogether("LRANGE list 0 -1\r\n");
        assertAllGet("[$" + value + " $" + value + "]");
        // More bytes than one turn gathers.
        sendTogether("ECHO " + value + "\r\n");
        assertAllGet("$" + value);

        assertNoShortage();
    }

    @Test
    void givenSubscribers_whenMessagesOfAnySizeArePublished_thenAllGetThem() {
        connect(CLIENTS, false, "SUBSCRIBE", "news");

        for (int bytes : new int[] {3000, 15_000, 30_000}) {
            String message = "m".repeat(bytes);
            node.ask("PUBLISH", "news", message);
            assertAllGet("[$message $news $" + message + "]");
        }
        node.ask("EVAL", "for i = 1, 400 do redis.call('PUBLISH', 'news', i) end", "0");
        for (RawConnection client : clients) {
            client.skipReplies(399);
        }
        assertAllGet("[$message $news $400]");

        assertNoShortage();
    }

    @Test
    void givenSubscribersWithOwnChannels_whenABatchHasOwnAndCommonMessages_thenEachGetsItsOwn() {
        connect(CLIENTS, false, "SUBSCRIBE", "news");
        for (int i = 0; i < CLIENTS; i++) {
            clients.get(i).call("SUBSCRIBE", "own" + i);
        }
        String message = "m".repeat(15_000);

        node.ask(
                "EVAL",
                "redis.call('PUBLISH', 'news', ARGV[1]) for i = 0, ARGV[2] - 1 do redis.call('PUBLISH', 'own' .. i, i) end",
                "0",
                message,
                "" + CLIENTS);

        assertAllGet("[$message $news $" + message + "]");
        for (int i = 0; i < CLIENTS; i++) {
            assertThat(clients.get(i).reply()).isEqualTo("[$message $own" + i + " $" + i + "]");
        }
        assertNoShortage();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenMoreThanSocketsTake_whenItWaitsForSubscribers_thenItCountsOnce(boolean tls) {
        connect(12, tls, "SUBSCRIBE", "news");
        String message = "m".repeat(1 << 20);

        for (int i = 0; i < 5; i++) {
            assertThat(node.ask("PUBLISH", "news", i + message)).isEqualTo(":12");
        }
        assertThat(Long.parseLong(node.info("mem_clients_normal"))).isLessThan(8 << 20);
        clients.forEach(client -> client.send("PING\r\n"));

        for (int i = 0; i < 5; i++) {
            assertAllGet("[$message $news $" + i + message + "]");
        }
        assertAllGet("[$pong $]");
        assertNoShortage();
    }

    @Test
    void givenBlockedReadersOfAStream_whenALongEntryIsAdded_thenAllGetIt() throws Exception {
        connect(CLIENTS, false, "PING");
        sendTogether("XREAD BLOCK 0 STREAMS events $\r\n");
        Await.until("all are blocked", () -> node.info("blocked_clients").equals("" + CLIENTS));
        String value = "v".repeat(30_000);

        node.ask("XADD", "events", "1-1", "f", value);

        assertAllGet("[[$events [[$1-1 [$f $" + value + "]]]]]");
        assertNoShortage();
    }

    @Test
    void givenRepliesThatWaitForTheDisk_whenTheyExceedTheMemory_thenAllAreSentInTurn()
            throws Exception {
        connect(CLIENTS, false, "PING");
        String value = "v".repeat(30_000);
        node.ask("SET", "page", value);
        node.ask("CONFIG", "SET", "appendonly", "yes", "appendfsync", "always");
        Await.until("the file is written", () -> node.info("aof_rewrite_in_progress").equals("0"));

        sendTogether("SET visited 1\r\nGET page\r\n");

        assertAllGet("+OK");
        assertAllGet("$" + value);
        assertNoShortage();
    }
}
