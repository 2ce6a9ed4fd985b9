// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Pipeline;
import dev.dunlin.benchmarks.server.ControlClient;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Plants faults in a real server, which the crowd must find.
class CrowdTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Load.Timing AT_ONCE = new Load.Timing(0, 0, 0, 0, 0);

    private final List<String> errors = new CopyOnWriteArrayList<>();
    private RedisServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        server = Judge.startNewest(directory);
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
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
                List.of("REPLACE", "TRANSACTION", "UPLOAD", "PIPELINE", "TRIM", "DOCUMENTS")) {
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
    void givenPoppedJobs_whenOneReachesNoWorkerOrStays_thenItIsFound() throws Exception {
        Crowd crowd = fill(Load.Kind.POP, AT_ONCE);
        ask("LPOP", Keys.named("pop"));
        run(crowd, LIMIT);
        assertThat(crowd.settle(server.port())).isOne();

        ask("LPUSH", Keys.named("pop"), "again");
        assertThatThrownBy(() -> crowd.settle(server.port())).hasMessageContaining("exists twice");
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

    private Crowd fill(Load.Kind kind, Load.Timing timing) throws IOException {
        ask("FLUSHALL");
        errors.clear();
        // Each of the two clients uploads one string.
        int items = kind == Load.Kind.UPLOAD ? 2 : 30;
        var crowd = new Crowd();
        crowd.add(List.of(new Load(kind, 2, 2, 3, items, 40_000, timing)), server.port());
        return crowd;
    }

    private void run(Crowd crowd, Duration limit) throws IOException, InterruptedException {
        crowd.run(server.port(), limit, (kind, reason) -> errors.add(kind + ": " + reason));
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
