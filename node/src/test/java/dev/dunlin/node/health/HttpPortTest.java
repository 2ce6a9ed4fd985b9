// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.health;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Freeze;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `http-port` as monitors use it.
class HttpPortTest {
    private static final String OK = "HTTP/1.1 200 OK";
    private static final String UNAVAILABLE = "HTTP/1.1 503 Service Unavailable";

    @TempDir private Path dir;
    private int port;

    private Node start(String... directives) throws Exception {
        port = Ports.free();
        return TestNodes.start(dir, "http-port", port, directives);
    }

    /// {@return the first line of the answer and its text}
    private String get(String path) throws IOException {
        return send("GET " + path + " HTTP/1.1\r\nHost: node\r\n\r\n");
    }

    private String send(String request) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String answer =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int head = answer.indexOf("\r\n\r\n");
            return answer.lines().findFirst().orElse("") + " | " + answer.substring(head + 4);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"io_uring", "epoll", "nio"})
    void givenANodeAlone_whenAsked_thenItIsAliveAndReady(String transport) throws Exception {
        Needs.transport(transport);
        try (Node _ = start("io-transport", transport)) {
            assertThat(get("/live")).isEqualTo(OK + " | alive\n");
            Await.until("ready", () -> get("/ready").equals(OK + " | ready\n"));
        }
    }

    @Test
    void givenAnActivePort_whenAsked_thenItServesNoOtherPageAndNoReason() throws Exception {
        int activePort = Ports.free();
        try (Node node = start("cluster-enabled", "yes", "http-active-port", "" + activePort)) {
            assertThat(get("/metrics")).startsWith(OK);
            port = activePort;
            assertThat(get("/active")).isEqualTo(UNAVAILABLE + " | Service Unavailable\n");
            for (String path : List.of("/metrics", "/ready", "/live")) {
                assertThat(get(path)).startsWith("HTTP/1.1 404");
            }

            ask(node, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");

            Await.until("active", () -> get("/active").startsWith(OK));
        }
    }

    @Test
    void givenNoDirective_whenStarted_thenThereIsNoHttpPort() throws Exception {
        try (Node node = TestNodes.start(dir)) {
            assertThat(ask(node, "CONFIG", "GET", "http-port")).isEqualTo("[$http-port $0]");
        }
    }

    @Test
    void givenAPasswordAndNoRoomForClients_whenAsked_thenItAnswersAllTheSame() throws Exception {
        try (Node node = start("requirepass", "secret", "maxclients", "1");
                var only = new RawConnection(node.port())) {
            assertThat(only.call("AUTH", "secret")).isEqualTo("+OK");
            assertThat(ask(node, "PING")).startsWith("-ERR max number of clients");
            Await.until("ready", () -> get("/ready").startsWith(OK));
            assertThat(get("/live")).startsWith(OK);
        }
    }

    @Test
    void givenANodeOfNoCluster_whenItGetsAllSlots_thenItIsReady() throws Exception {
        try (Node node = start("cluster-enabled", "yes")) {
            Await.until(
                    "it says why",
                    () -> get("/ready").equals(UNAVAILABLE + " | the node is in no cluster yet\n"));
            assertThat(get("/live")).startsWith(OK);

            ask(node, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");

            Await.until("ready", () -> get("/ready").startsWith(OK));
            ask(node, "CLUSTER", "DELSLOTS", "7");
            Await.until(
                    "a slot is missing",
                    () -> get("/ready").contains("the cluster state is fail: slots"));
        }
    }

    @Test
    void givenALoopThatDoesNotTurn_whenAskedAgainAndAgain_thenItIsNotAliveForThatTime()
            throws Exception {
        try (Node node = start()) {
            Await.until("alive", () -> get("/live").startsWith(OK));
            long beganNs = System.nanoTime();
            try (var _ = new Freeze(node)) {
                Await.until("not alive", () -> get("/live").startsWith(UNAVAILABLE));
                assertThat(System.nanoTime() - beganNs)
                        .isGreaterThan((NodeHealth.STALLED_MS - 500) * 1_000_000);
                assertThat(get("/ready")).contains("busy with one thing for");
            }
            Await.until("alive again", () -> get("/live").startsWith(OK));
        }
    }

    @Test
    void givenALongScriptThatPollsNoSocket_whenAskedAgainAndAgain_thenTheNodeIsAlive()
            throws Exception {
        String script =
                "local stop = os.clock() + ARGV[1] / 1000 while os.clock() < stop do end return 1";
        try (Node node = start("busy-reply-threshold 600000")) {
            Await.until("ready", () -> get("/ready").startsWith(OK));
            String runMs = Long.toString(NodeHealth.STALLED_MS + 1000);
            var reply = CompletableFuture.supplyAsync(() -> ask(node, "EVAL", script, "0", runMs));

            Await.until(
                    "the script ends",
                    () -> {
                        assertThat(get("/live")).startsWith(OK);
                        return reply.isDone();
                    });

            assertThat(reply.get()).isEqualTo(":1");
        }
    }

    @Test
    void givenPeersThatHoldConnectionsOpen_whenAsked_thenItAnswersAllTheSame() throws Exception {
        List<Socket> idle = new ArrayList<>();
        try (Node _ = start()) {
            for (int i = 0; i < 200; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            assertThat(get("/live")).startsWith(OK);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET / HTTP/1.1 | 404",
                "GET /live/ HTTP/1.1 | 404",
                "GET /live?now HTTP/1.0 | 200",
                "POST /live HTTP/1.1 | 405",
                "HEAD /live HTTP/1.1 | 200",
                "*1 PING | 400",
            })
    void givenAnyRequest_whenSent_thenTheStatusSaysWhatItIsWorth(String line, String status)
            throws Exception {
        try (Node _ = start()) {
            assertThat(send(line + "\r\n\r\n")).startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void givenARequestThatIsTooLong_whenSent_thenItIsRefused() throws Exception {
        try (Node _ = start()) {
            assertThat(send("GET /" + "x".repeat(2000) + " HTTP/1.1\r\n\r\n"))
                    .startsWith("HTTP/1.1 400");
        }
    }
}
