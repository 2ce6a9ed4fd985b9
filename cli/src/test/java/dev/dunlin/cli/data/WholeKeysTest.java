// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whatever happens during a restore or an import, a key has its old value or the whole new one.
@SystemTest
@SuppressWarnings("NullAway.Init")
class WholeKeysTest {
    /// The commands that make a server run what a load has sent.
    private static final Set<String> STEPS = Set.of("EXEC", "RESTORE", "SET");

    private static final String TEMPORARY = "*dunlin-partial:*";
    private static final String LIST = "app:list";

    @TempDir static Path temp;

    private static TestServers source;
    private static TestServers target;
    private static Path backup;
    private static Map<String, String> restored;

    @BeforeAll
    static void backUpEveryType() throws Exception {
        source = TestServers.ofDunlins(temp, 1);
        target = TestServers.ofDunlins(temp, 1);
        EveryTypeCopiedTest.samples("build", source);
        repeat(source, 3000, "'RPUSH',k,i..pad", LIST);
        // Only a stream of this size is rebuilt with commands.
        repeat(source, 90, "'XADD',k,i..'-1','f',pad:rep(200)", "stream");
        source.run("XGROUP CREATE stream g 0", "XREADGROUP GROUP g c COUNT 3 STREAMS stream >");
        List<String> keys = source.run("KEYS *").lines().sorted().toList();
        for (int i = 0; i < keys.size(); i += 2) {
            source.call("EXPIRE", keys.get(i), 100_000 + i);
        }
        restored = source.contents();
        backup = temp.resolve("backups");
        source.clusterctl(0, "backup", backup);
    }

    @AfterAll
    static void stop() throws IOException {
        source.close();
        target.close();
    }

    @BeforeEach
    void empty() throws IOException {
        target.empty();
        target.run("CONFIG SET maxmemory 0");
    }

    private static void repeat(TestServers at, int count, String write, String key)
            throws IOException {
        at.call(
                "EVAL",
                "local k,pad=KEYS[1],('p'):rep(500) for i=1,ARGV[1] do redis.call("
                        + write
                        + ") end",
                1,
                key,
                count);
    }

    /// {@return the contents of a target that has only this key, with another value and TTL than in the backup}
    private static Map<String, String> putOld(String key) throws IOException {
        target.empty();
        target.run("HSET " + key + " old 1", "EXPIRE " + key + " 5000");
        return target.contents();
    }

    private static Cli.Result mergeThrough(UnaryOperator<List<String>> rewrite, Object... what)
            throws IOException {
        try (var proxy = new ServiceProxy(target.port(0), rewrite)) {
            return target.cli()
                    .run(Programs.words(what, "--merge", "--yes", "--seed", proxy.address()));
        }
    }

    /// {@return a proxy's rule by which no command arrives from one step on, as if the client had been killed}
    private static UnaryOperator<List<String>> killedAt(int step) throws IOException {
        target.run("CONFIG RESETSTAT");
        var steps = new AtomicInteger();
        var transactions = new AtomicInteger();
        return command -> {
            if (steps.addAndGet(STEPS.contains(command.getFirst()) ? 1 : 0) < step) {
                transactions.addAndGet(command.getFirst().equals("EXEC") ? 1 : 0);
                return command;
            }
            // The end of the connection may discard what the target has not yet run.
            Await.until(
                    "the earlier transactions have run",
                    () ->
                            transactions.get() == 0
                                    || target.run("INFO commandstats")
                                            .contains("exec:calls=" + transactions + ","));
            throw new IllegalStateException("killed");
        };
    }

    /// {@return how many steps it takes}
    private static int mergeWhole(String key, Object... what) throws IOException {
        var steps = new AtomicInteger();
        Cli.Result result =
                mergeThrough(
                        command -> {
                            steps.addAndGet(STEPS.contains(command.getFirst()) ? 1 : 0);
                            return command;
                        },
                        what);
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(target.contents()).isEqualTo(Map.of(key, restored.get(key)));
        return steps.get();
    }

    private static Object[] listOnly() {
        return new Object[] {"restore", backup, "--match", LIST};
    }

    private static void awaitOnlyClient() {
        Await.until(
                "the target has run all that has arrived",
                () -> target.run("CLIENT LIST").strip().lines().count() == 1);
    }

    @Test
    void givenLargeValuesOfEveryType_whenAMergeIsKilledAtEachStep_thenEachKeyIsOldOrNew()
            throws Exception {
        List<String> leftBehind = new ArrayList<>();
        for (String key : restored.keySet()) {
            if (Long.parseLong(source.call("MEMORY", "USAGE", key, "SAMPLES", 0)) < 100_000) {
                continue;
            }
            putOld(key);
            int steps = mergeWhole(key, "restore", backup, "--match", key);
            // A file with only this key is read faster.
            target.run("SAVE");
            Path dump = target.directory(0).resolve("dump.rdb");
            Map<String, String> old = putOld(key);
            // The middle steps of the longest value are all alike.
            for (int step = 1; step <= steps; step += step == 3 ? Math.max(1, steps - 5) : 1) {
                assertThat(mergeThrough(killedAt(step), "import", dump).status()).isOne();
                awaitOnlyClient();
                for (String temporary : target.call("KEYS", TEMPORARY).lines().toList()) {
                    assertThat(Long.parseLong(target.call("TTL", temporary))).isBetween(1L, 300L);
                    target.call("DEL", temporary);
                    leftBehind.add(key);
                }
                assertThat(target.contents()).as("%s at step %d", key, step).isEqualTo(old);
            }
        }
        assertThat(leftBehind).contains(LIST, "stream");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--only-missing", "--merge"})
    void givenTwoRestoresAtOnce_whenBothEnd_thenEachKeyIsWhole(String mode) throws IOException {
        var other =
                CompletableFuture.runAsync(
                        () -> target.clusterctl(0, "restore", backup, mode, "--yes"),
                        Thread::startVirtualThread);
        target.clusterctl(0, "restore", backup, mode, "--yes");
        other.join();

        assertThat(target.contents()).isEqualTo(restored);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 5})
    void givenThatTheUnfinishedValueIsEvicted_whenMerged_thenTheOldOneStays(int beforeStep)
            throws IOException {
        Map<String, String> old = putOld(LIST);
        var steps = new AtomicInteger(1);
        var evicted = new AtomicBoolean();

        Cli.Result result =
                mergeThrough(
                        command -> {
                            if (steps.get() == beforeStep && !evicted.getAndSet(true)) {
                                Await.until("it is evicted", WholeKeysTest::deleteTemporary);
                            }
                            steps.addAndGet(command.getFirst().equals("EXEC") ? 1 : 0);
                            return command;
                        },
                        listOnly());

        assertThat(result.status()).isOne();
        assertThat(result.err()).contains(LIST, "was not written");
        awaitOnlyClient();
        assertThat(target.contents()).isEqualTo(old);
    }

    private static boolean deleteTemporary() throws IOException {
        String name = target.call("KEYS", TEMPORARY).strip();
        return !name.isEmpty() && target.call("DEL", name).equals("1");
    }

    @Test
    void givenThatOnePieceIsRefused_whenMerged_thenTheOldValueStaysAndNothingElse()
            throws IOException {
        Map<String, String> old = putOld(LIST);

        Cli.Result result =
                mergeThrough(
                        command ->
                                command.getLast().startsWith("3000p")
                                        ? List.of("INCR", command.get(1))
                                        : command,
                        listOnly());

        assertThat(result.err()).contains("WRONGTYPE");
        assertThat(target.contents()).isEqualTo(old);
    }

    @Test
    void givenALeftOverKey_whenComparedAndBackedUp_thenItIsNoData() throws IOException {
        mergeThrough(killedAt(2), listOnly());
        awaitOnlyClient();
        assertThat(target.call("KEYS", TEMPORARY)).isNotEmpty();
        Path place = temp.resolve("with-leftover");

        target.clusterctl(
                0,
                "compare",
                "--from",
                source.address(),
                "--match",
                TEMPORARY,
                "--accept",
                "unmatched-patterns");
        target.clusterctl(0, "backup", place);
        target.clusterctl(0, "restore", place, "--flush", "--yes");

        assertThat(target.contents()).isEmpty();
    }

    @Test
    void givenAUserWithAKeyPrefix_whenALargeValueIsMerged_thenItIsWritten() throws IOException {
        putOld(LIST);
        target.run("ACL SETUSER app on >secret ~app:* +@all -@admin");
        Path password = Files.writeString(temp.resolve("password"), "secret");

        target.clusterctl(
                0,
                "restore",
                backup,
                "--merge",
                "--yes",
                "--match",
                "app:*",
                "--user",
                "app",
                "--password-file",
                password);

        assertThat(target.contents()).isEqualTo(Map.of(LIST, restored.get(LIST)));
    }

    @Test
    void givenNoRoomForASecondCopy_whenMerged_thenItIsRefusedBeforehand() throws IOException {
        Object[] merge = {"restore", backup, "--merge", "--yes", "--match", "stream"};
        target.clusterctl(0, merge);
        target.run("XADD stream * later 1");
        Map<String, String> old = target.contents();
        long usedBytes =
                Long.parseLong(
                        target.run("INFO memory").replaceAll("(?s).*used_memory:(\\d+).*", "$1"));
        target.call("CONFIG", "SET", "maxmemory", usedBytes + (5 << 20));

        assertThat(target.clusterctl(4, merge))
                .contains("second copy of its largest key", "nothing was changed");

        assertThat(target.contents()).isEqualTo(old);
        target.call("CONFIG", "SET", "maxmemory", usedBytes + (16 << 20));
        target.clusterctl(0, merge);
    }

    @Test
    void givenAHashWhoseFirstFieldsHaveExpired_whenMergedIntoRedis_thenTheOthersArrive()
            throws Exception {
        try (TestServers redis = TestServers.ofNewestRedis(temp)) {
            redis.run("DEBUG SET-ACTIVE-EXPIRE 0");
            repeat(redis, 3000, "'HSET',k,i,pad", "gone");
            redis.run("COPY gone rest", "HSET rest last 1", "EXPIRE rest 100000");
            long timeMs = System.currentTimeMillis() + 2000;
            for (String key : List.of("gone", "rest")) {
                repeat(redis, 3000, "'HPEXPIREAT',k,'" + timeMs + "','FIELDS',1,i", key);
            }
            redis.run("SAVE");
            Path dump = Files.move(redis.directory(0).resolve("dump.rdb"), temp.resolve("f.rdb"));
            Await.until("the fields have expired", () -> System.currentTimeMillis() > timeMs);
            redis.run("SET gone old", "SET rest old");

            redis.clusterctl(0, "import", dump, "--merge", "--yes");

            assertThat(redis.run("KEYS *").lines()).containsExactly("rest");
            assertThat(redis.run("HGETALL rest").lines()).containsExactly("last", "1");
            assertThat(Long.parseLong(redis.run("TTL rest"))).isGreaterThan(90_000);
        }
    }
}
