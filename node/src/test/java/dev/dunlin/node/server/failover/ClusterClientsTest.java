// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.node.server.ProcessCluster;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Unmodified cluster clients with their normal settings use one cluster of Dunlins, all at the same time. They write to all
/// shards, follow MOVED when a primary hands over, and continue after another primary is killed with kill -9. Errors are allowed
/// only until the takeover. No acknowledged write may be lost: a command is written to the replica's socket before its reply is
/// written to the client's, and the kernel delivers both even after the process is gone.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class ClusterClientsTest {
    private static final int NODE_TIMEOUT_MS = 2000;
    private static final int BENCHMARK_REQUESTS = 5000;
    private static final String PYTHON = "/usr/bin/python3";

    /// redis-py is several times slower than the others, so it gets every eighth slot.
    private static final int PYTHON_STRIDE = 8;

    /// In the usual run, the other clients get every eighth slot too. In the long run, they get all.
    private static final int STRIDE = Repetition.of(PYTHON_STRIDE, 1);

    @TempDir private static Path dir;

    @AutoClose private final ProcessCluster cluster = new ProcessCluster();
    private @Nullable ServerProcess killed;
    private final List<FailoverStory> stories = new ArrayList<>();
    private final List<Programs.Result> benchmarks = new ArrayList<>();

    @BeforeAll
    void killOnePrimaryUnderAllClients() throws Exception {
        Needs.program("redis-cli");
        Needs.program("redis-benchmark");
        // When both native transports are on the class path, as in this module, Lettuce combines
        // the channels of one with the event loops of the other.
        System.setProperty("io.lettuce.core.iouring", "false");
        cluster.formOfDunlins(dir, NODE_TIMEOUT_MS);
        benchmarks.add(benchmark(cluster.nodes().getFirst().port()));
        List<ServerProcess> primaries = cluster.primaries();
        startClients();
        for (FailoverStory story : stories) {
            story.awaitWriting();
        }

        cluster.handOver(primaries.get(0));
        killed = primaries.get(1);
        cluster.killAndAwaitTakeover(primaries.get(1));

        stories.forEach(FailoverStory::takeoverSeen);
    }

    private void startClients() throws Exception {
        int port = cluster.nodes().getFirst().port();
        List<String> keys = keyOfEveryNthSlot(STRIDE);
        Path keysFile = Files.write(dir.resolve("keys"), keys);
        stories.add(
                FailoverStory.start(
                        "redis-cli", keys, () -> new RedisCliKeyValues(cluster.nodes(), dir)));
        stories.add(FailoverStory.start("lettuce", keys, () -> new LettuceKeyValues(port)));
        stories.add(FailoverStory.start("jedis", keys, () -> new JedisKeyValues(port)));
        if (hasNode()) {
            stories.add(
                    script(
                            "ioredis",
                            () ->
                                    List.of(
                                            "node",
                                            ScriptClient.npmInstall("ioredis", "story.js")
                                                    .toString()),
                            port,
                            keysFile));
        }
        if (ScriptClient.hasModule(PYTHON, "redis.cluster")) {
            List<String> some = keyOfEveryNthSlot(PYTHON_STRIDE);
            Path someFile = Files.write(dir.resolve("some-keys"), some);
            String script = ScriptClient.source("redis-py", "story.py").toString();
            stories.add(script("redis-py", () -> List.of(PYTHON, script), port, someFile));
        }
    }

    private static FailoverStory script(
            String name, Callable<List<String>> command, int port, Path keys) {
        return ScriptClient.start(
                name,
                command,
                List.of(
                        Integer.toString(port),
                        keys.toString(),
                        Integer.toString(FailoverStory.DEADLINE_SECONDS)),
                dir.resolve(name + ".errors"));
    }

    private static boolean hasNode() {
        return Needs.has("node") && Needs.has("npm");
    }

    /// {@return a key for every n-th slot, ordered by slot, so that redis-cli is seldom redirected: it
    /// opens a new connection each time}
    private static List<String> keyOfEveryNthSlot(int stride) {
        var keys = new String[Slot.COUNT];
        int missing = keys.length;
        for (int i = 0; missing > 0; i++) {
            String key = "{" + i + "}";
            int slot = Slot.ofKey(key.getBytes(UTF_8));
            if (keys[slot] == null) {
                keys[slot] = key;
                missing--;
            }
        }
        return IntStream.range(0, keys.length / stride).mapToObj(i -> keys[i * stride]).toList();
    }

    @Test
    void givenRedisCli_whenAPrimaryHandsOverAndAnotherIsKilled_thenItGoesOnAndNothingIsLost()
            throws Exception {
        assertWentOn("redis-cli");
    }

    @Test
    void givenLettuce_whenAPrimaryHandsOverAndAnotherIsKilled_thenItGoesOnAndNothingIsLost()
            throws Exception {
        assertWentOn("lettuce");
    }

    @Test
    void givenJedis_whenAPrimaryHandsOverAndAnotherIsKilled_thenItGoesOnAndNothingIsLost()
            throws Exception {
        assertWentOn("jedis");
    }

    @Test
    void givenIoredis_whenAPrimaryHandsOverAndAnotherIsKilled_thenItGoesOnAndNothingIsLost()
            throws Exception {
        Needs.that(hasNode(), "node and npm (sudo bin/dev setup)");
        assertWentOn("ioredis");
    }

    @Test
    void givenRedisPy_whenAPrimaryHandsOverAndAnotherIsKilled_thenItGoesOnAndNothingIsLost()
            throws Exception {
        Needs.that(
                ScriptClient.hasModule(PYTHON, "redis.cluster"),
                "python3-redis (sudo bin/dev setup)");
        assertWentOn("redis-py");
    }

    private void assertWentOn(String client) throws Exception {
        FailoverStory story =
                stories.stream().filter(s -> s.name().equals(client)).findFirst().orElseThrow();
        ClientReport report = story.report();
        System.out.println(client + ": " + report);
        assertThat(report.failures()).isEmpty();
        assertThat(report.slots()).isGreaterThanOrEqualTo(Slot.COUNT / PYTHON_STRIDE);
        assertThat(report.writes()).isGreaterThanOrEqualTo(50);
    }

    /// redis-benchmark gives up at the first broken connection, with redis-server too, so it runs before and after the takeover.
    /// It reports that the dead primary has no slots, which is true.
    @Test
    void givenRedisBenchmarkInClusterMode_whenRunBeforeAndAfterTheTakeover_thenItHasNoErrors()
            throws Exception {
        ServerProcess alive =
                cluster.nodes().stream().filter(ServerProcess::answers).findFirst().orElseThrow();
        benchmarks.add(benchmark(alive.port()));

        String noSlots =
                "WARNING: Master node "
                        + Objects.requireNonNull(killed).address()
                        + " has no slots, skipping...";
        assertThat(benchmarks)
                .hasSize(2)
                .allSatisfy(run -> {
                    assertThat(run.status()).describedAs(run.output()).isZero();
                    assertThat(run.output().replace(noSlots, ""))
                            .contains("Cluster has 3 master nodes")
                            .containsPattern("(?s)SET: .* requests per second.*GET: .* requests")
                            .doesNotContainIgnoringCase("err")
                            .doesNotContainIgnoringCase("warn")
                            .doesNotContain("MOVED");
                });
    }

    private static Programs.Result benchmark(int port) throws Exception {
        String line = "redis-benchmark --cluster -p {} -t set,get -n {} -r {} -c 12 -q";
        return Programs.result(
                "", (Object[]) Words.of(line, port, BENCHMARK_REQUESTS, BENCHMARK_REQUESTS));
    }
}
