// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Pipeline;
import dev.dunlin.benchmarks.server.ControlClient;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Plants faults in a real server, which the crowd must find.
class CrowdTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Load.Timing AT_ONCE = new Load.Timing(0, 0, 0, 0, 0);

    private static final String REFUSAL = "ERR the reply takes more than the 1000000 bytes";

    private final List<String> errors = new CopyOnWriteArrayList<>();
    @AutoClose private RedisServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        server = Judge.startNewest(directory);
    }

    @Test
    void givenEachLoad_whenServed_thenItsDataIsEqualUntilAKeyIsLost() throws Exception {
        for (Load.Kind kind : Load.Kind.values()) {
            Crowd crowd = fill(kind, AT_ONCE);
            run(crowd, LIMIT);

            assertThat(errors).isEmpty();
            assertThat(crowd.settle(server.port())).isZero();
            compare(crowd);
            assertThat(ask("DBSIZE")).isEqualTo(Integer.toString(crowd.keys()));

            ask("DEL", ask("RANDOMKEY"));
            assertThatThrownBy(() -> compare(crowd), kind.label())
                    .hasMessageContaining("data differs");
        }
    }

    @Test
    void givenEachWritingLoad_whenItsWritesAreLost_thenTheDataDiffers() throws Exception {
        for (String kind :
                List.of(
                        "REPLACE",
                        "TRANSACTION",
                        "UPLOAD",
                        "PIPELINE",
                        "TRIM",
                        "DOCUMENTS",
                        "BURST",
                        "BATCHES")) {
            Crowd crowd = fill(Load.Kind.valueOf(kind), AT_ONCE);
            crowd.settle(server.port());

            assertThatThrownBy(() -> compare(crowd), kind).hasMessageContaining("data differs");
        }
    }

    @Test
    void givenEachLoad_whenItsClientsAreRefused_thenEachCountsAndTheDataIsKnown() throws Exception {
        for (Load.Kind kind : Load.Kind.values()) {
            Crowd crowd = fill(kind, AT_ONCE);
            ask("ACL", "SETUSER", "default", "resetkeys");
            run(crowd, LIMIT);
            ask("ACL", "SETUSER", "default", "allkeys");

            assertThat(errors)
                    .hasSize(2)
                    .allMatch(error -> error.startsWith(kind.label() + ": NOPERM"));
            assertThat(crowd.settle(server.port())).isZero();
            compare(crowd);
        }
    }

    @Test
    void givenTakenJobs_whenOneReachesNoWorkerOrStays_thenItIsFound() throws Exception {
        for (Load.Kind kind :
                List.of(Load.Kind.POP, Load.Kind.CLAIM_SCRIPT, Load.Kind.CLAIM_MULTI)) {
            Crowd crowd = fill(kind, AT_ONCE);
            ask("LPOP", Keys.named(kind.label()));
            run(crowd, LIMIT);
            assertThat(crowd.settle(server.port())).isOne();

            ask("LPUSH", Keys.named(kind.label()), "again");
            assertThatThrownBy(() -> crowd.settle(server.port()))
                    .hasMessageContaining("exists twice");
        }
    }

    @Test
    void givenClaims_whenTheirRepliesAreDropped_thenTheJobsAreLost() throws Exception {
        for (Load.Kind kind : List.of(Load.Kind.CLAIM_SCRIPT, Load.Kind.CLAIM_MULTI)) {
            Crowd crowd = fill(kind, AT_ONCE);
            ask("CONFIG", "SET", "client-output-buffer-limit", "normal 50kb 0 0");
            run(crowd, LIMIT);

            assertThat(errors).hasSize(2);
            assertThat(crowd.settle(server.port())).isEqualTo(6);
        }
    }

    @Test
    void givenARefusedRead_whenItsReplyIsAboveTheLimit_thenOnlyThenTheClientWasServed()
            throws Exception {
        Crowd crowd = fill(Load.Kind.SLOW, AT_ONCE);
        try (var refusing = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> refuseReads(refusing));

            crowd.run(refusing.getLocalPort(), LIMIT, 1_000_000, (_, reason) -> errors.add(reason));
            assertThat(errors).isEmpty();
            assertThat(crowd.refusals()).isEqualTo(4);

            crowd.run(refusing.getLocalPort(), LIMIT, 2_000_000, (_, reason) -> errors.add(reason));
            assertThat(errors).containsExactly(REFUSAL, REFUSAL);
        }
    }

    @Test
    void givenAShortReply_whenRead_thenTheClientWasNotServed() throws Exception {
        Crowd crowd = fill(Load.Kind.PAUSED, AT_ONCE);
        ask("DEL", Keys.named("paused0"));
        run(crowd, LIMIT);

        assertThat(errors).containsOnly("paused: the replies had 80000 bytes, not 120000");
    }

    @Test
    void givenAServerThatHoldsWrites_whenTheTimeIsOver_thenTheClientWasNotServed()
            throws Exception {
        Crowd crowd = fill(Load.Kind.UPLOAD, AT_ONCE);
        ask("CLIENT", "PAUSE", "600000", "WRITE");
        run(crowd, Duration.ofMillis(50));
        ask("CLIENT", "UNPAUSE");

        assertThat(errors).hasSize(2).allMatch(error -> error.contains("not finished"));
    }

    @Test
    void givenAClientThatPauses_whenTheServerClosesIt_thenItWasNotServed() throws Exception {
        Crowd crowd = fill(Load.Kind.SLOW, new Load.Timing(0, 0, 0, 50, 0));
        ask("CONFIG", "SET", "client-output-buffer-limit", "normal 100kb 0 0");
        run(crowd, LIMIT);

        assertThat(errors).hasSize(2).allMatch(error -> error.startsWith("slow: "));
    }

    private static void refuseReads(ServerSocket listener) {
        while (!listener.isClosed()) {
            try (Socket client = listener.accept();
                    var lines =
                            new BufferedReader(
                                    new InputStreamReader(client.getInputStream(), UTF_8))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (line.equals("HGETALL") || line.equals("PING")) {
                        String reply = line.equals("PING") ? "+PONG" : "-" + REFUSAL;
                        client.getOutputStream().write((reply + "\r\n").getBytes(UTF_8));
                    }
                }
            } catch (IOException _) {
                // The client has left, or the test has ended.
            }
        }
    }

    private Crowd fill(Load.Kind kind, Load.Timing timing) throws IOException {
        ask("FLUSHALL");
        errors.clear();
        // The two clients must replace all strings.
        int items = kind.uploads() ? 2 : 30;
        var crowd = new Crowd();
        crowd.add(List.of(new Load(kind, 2, 2, 3, items, 40_000, timing)), server.port());
        return crowd;
    }

    private void run(Crowd crowd, Duration limit) throws IOException, InterruptedException {
        crowd.run(
                server.port(),
                limit,
                Long.MAX_VALUE,
                (kind, reason) -> errors.add(kind + ": " + reason));
    }

    private void compare(Crowd crowd) throws IOException {
        try (var pipeline = new Pipeline(_ -> server.port(), false)) {
            crowd.compare(pipeline);
        }
    }

    private String ask(String... words) throws IOException {
        try (var control = new ControlClient(server.port())) {
            return control.ask(words);
        }
    }
}
