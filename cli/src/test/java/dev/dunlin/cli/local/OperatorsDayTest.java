// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.SlotHash;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// The manual's tasks of an operator, one after the other, while an application writes as its own ACL user and through a function.
@SystemTest
class OperatorsDayTest {
    /// [LosslessClusterTest] changes a lossless cluster in the usual run.
    static final List<String> MODES = Repetition.variants("async", "lossless");

    private static final String PASSWORD = "the-password-of-app";
    private static final String HOT_KEY = "price:today";

    /// The client refreshes its slot map every second.
    private static final String SETTLE = "--settle=2";

    @TempDir Path temp;

    @ParameterizedTest
    @FieldSource("MODES")
    void givenAnApplicationThatWrites_whenAnOperatorDoesADaysWork_thenItSeesNoErrorAndLosesNoWrite(
            String durability) throws Exception {
        // No node fails here, and ten of them on a busy machine must not seem to.
        try (var cluster =
                new TestCluster(
                        temp,
                        DunlinNode.program(temp),
                        "--durability",
                        durability,
                        "--node-timeout",
                        "15000")) {
            cluster.up();
            // Both files are as an editor on Windows saves them.
            Files.writeString(temp.resolve("app.password"), "\uFEFF" + PASSWORD + "\r\n");
            Files.writeString(
                    temp.resolve("orders.lua"),
                    "\uFEFF#!lua name=orders\r\nredis.register_function('put', function(keys, args) return redis.call('SET', keys[1], args[1]) end)\r\n");
            cluster.ok(
                    Words.of(
                            "user set app {} --new-password-file app.password --yes",
                            "~* +@all -@admin"));
            cluster.ok("function", "set", "orders.lua", "--yes");
            var address =
                    RedisURI.builder()
                            .withHost("127.0.0.1")
                            .withPort(cluster.port(0))
                            .withAuthentication("app", PASSWORD);
            try (var load =
                    new WriteLoad(
                            address,
                            (commands, key, value) ->
                                    commands.fcall(
                                            "put",
                                            ScriptOutputType.STATUS,
                                            new String[] {key},
                                            value))) {
                load.awaitWrites(100);
                changeConfiguration(cluster);

                cluster.ok("scale", "--shards", "5", "--yes");
                assertThat(cluster.primaries())
                        .hasSize(5)
                        .allSatisfy(primary ->
                                assertThat(cluster.slotsOf(primary)).isBetween(3276, 3277));
                balanceLoad(cluster, load);
                drainAndRestart(cluster, load);

                cluster.ok("scale", "--shards", "3", SETTLE, "--yes");
                assertThat(cluster.state().nodePorts()).hasSize(6);
                load.awaitWrites(100);
                load.stop();

                assertThat(load.failures()).isEmpty();
                assertThat(load.lostOrWrong()).isEmpty();
            }
            assertThat(json(cluster, "check").at("/status/findings").findValuesAsText("evidence"))
                    .containsExactly(
                            // The cluster got its first password after it was created.
                            "the cluster bus has neither a secret nor TLS, so a node without the password can join and take the slots",
                            "all nodes run on it",
                            "no node knows of a backup or an archive; replicas do not protect against a deletion");
            assertThat(cluster.status().at("/durability/mode").asText("async"))
                    .isEqualTo(durability);
            assertHistory(cluster);
        }
    }

    private static JsonNode json(TestCluster cluster, String... args) {
        return TestCluster.json(cluster.ok(Programs.words(args, "-o", "json")).out());
    }

    private static void changeConfiguration(TestCluster cluster) {
        cluster.ok("config", "set", "maxmemory=1gb", "--yes", "--reason", "more room");
        cluster.ok("config", "set", "maxmemory=2gb", "--yes");
        cluster.ok("config", "rollback", "--yes");
        cluster.ok("user", "set", "reports", "nopass ~* +@read", "--yes");
        assertThat(cluster.cli().run("config", "set", "hz=fast", "--yes").status())
                .isEqualTo(ExitCode.USAGE.status());
    }

    /// Reads one key very often, and other keys of its shard often, so that moving their slots helps.
    private static void balanceLoad(TestCluster cluster, WriteLoad load) throws Exception {
        int hotSlot = SlotHash.getSlot(HOT_KEY);
        String busy = cluster.ownerOf(hotSlot);
        load.connection().sync().set(HOT_KEY, "x".repeat(200));
        load.connection().sync().set("big", "x".repeat(100_000));
        List<String> warm =
                IntStream.range(0, 100_000)
                        .mapToObj(i -> "item:" + i)
                        .filter(key -> Math.abs(SlotHash.getSlot(key) - hotSlot) < 100)
                        .limit(100)
                        .toList();
        var stop = new AtomicBoolean();
        var reads =
                CompletableFuture.runAsync(() -> {
                    while (!stop.get()) {
                        Stream.concat(warm.stream(), Collections.nCopies(20, HOT_KEY).stream())
                                .map(load.connection().async()::get)
                                .toList()
                                .forEach(reply -> reply.toCompletableFuture().join());
                        LockSupport.parkNanos(10_000_000);
                    }
                });
        try {
            JsonNode top = json(cluster, "top", "--interval", "1").get("status");
            assertThat(top.at("/keys/0/key").asText()).as("%s", top).isEqualTo(HOT_KEY);
            assertThat(top.at("/slots/0/slot").asInt()).isEqualTo(hotSlot);
            assertThat(top.at("/slots/0/primary").asText()).isEqualTo(busy);

            String slotsBefore = slots(cluster);
            String workflow =
                    json(cluster, "rebalance", "--by", "ops", "--window", "3", "--yes")
                            .at("/metadata/id")
                            .asText();
            assertThat(
                            json(cluster, "workflow", "show", workflow)
                                    .at("/status/moves")
                                    .findValuesAsText("source"))
                    .contains(busy);

            cluster.ok("undo", workflow, "--yes");
            assertThat(slots(cluster)).isEqualTo(slotsBefore);
        } finally {
            stop.set(true);
        }
        reads.get();
        var big = json(cluster, "big-keys", "--keys", "1");
        assertThat(big.at("/items/0/key").asText()).isEqualTo("big");
        assertThat(big.at("/status/databases/0/memoryBytes").asLong())
                .isGreaterThanOrEqualTo(big.at("/items/0/memoryBytes").asLong());
    }

    private static String slots(TestCluster cluster) {
        return cluster.status().get("nodes").findValuesAsText("slots").toString();
    }

    private static void drainAndRestart(TestCluster cluster, WriteLoad load) throws Exception {
        List<String> primaries = cluster.primaries();
        for (String node : primaries.subList(0, 2)) {
            Programs.run(
                    (Object[])
                            Words.of(
                                    "redis-cli -p {} CONFIG SET cluster-announce-location /db-1",
                                    node.substring(node.indexOf(':') + 1)));
        }
        cluster.ok("drain", "db-1", SETTLE, "--yes");
        assertThat(cluster.primaries())
                .hasSize(5)
                .doesNotContainAnyElementsOf(primaries.subList(0, 2));
        load.awaitWrites(50);

        var failed =
                cluster.cli()
                        .run(
                                "restart",
                                "--exec",
                                "echo \"cannot reach $NODE_HOST\"; exit 7",
                                "--yes");
        assertThat(failed.err())
                .contains(
                        "cannot reach 127.0.0.1",
                        "has exited with 7",
                        "no further node is restarted");
        cluster.cli()
                .run(
                        "workflow",
                        "watch",
                        json(cluster, "workflow", "list").at("/items/0/metadata/id").asText());

        List<Long> pids =
                cluster.state().nodeProcesses().stream().map(ManagedProcess::pid).toList();
        assertThat(cluster.ok("restart", SETTLE, "--yes").out()).contains("VERSION BEFORE");
        assertThat(cluster.state().nodeProcesses())
                .hasSize(10)
                .extracting(ManagedProcess::pid)
                .doesNotContainAnyElementsOf(pids);
        assertThat(json(cluster, "config", "get", "maxmemory").at("/items/0/variants"))
                .singleElement()
                .satisfies(all ->
                        assertThat(all.get("value").asText()).isEqualTo(Long.toString(1L << 30)));

        cluster.ok("uncordon", "db-1", "--yes");
        assertThat(cluster.primaries()).isEqualTo(primaries);
    }

    private static void assertHistory(TestCluster cluster) throws Exception {
        String events = cluster.ok("events", "--limit", "1000").out();
        assertThat(events)
                .contains(
                        "reason: more room",
                        "in a planned failover",
                        "has joined the cluster",
                        "has restarted",
                        "has left the cluster")
                .doesNotContain("are lost");
        String hash =
                HexFormat.of()
                        .formatHex(
                                MessageDigest.getInstance("SHA-256")
                                        .digest(PASSWORD.getBytes(UTF_8)));
        assertThat(
                        events
                                + json(cluster, "config", "history", "--all")
                                + json(cluster, "user", "get")
                                + json(cluster, "workflow", "list"))
                .contains("user app = on (password)", "reports")
                .doesNotContain(PASSWORD, hash);
    }
}
