// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `import --scan` and `compare` read a source that has little free memory.
@SuppressWarnings("NullAway.Init")
@SystemTest
class SourceBudgetTest {
    /// 150 of these do not fit into the free memory.
    private static final String LARGE = "string.rep('x', 200000)";

    @TempDir static Path shared;
    @AutoClose static TestServers target;
    @AutoClose static TestServers source;

    @BeforeAll
    static void start() throws Exception {
        target = TestServers.ofDunlins(shared, 1);
        source = TestServers.of(shared, Judge.REDIS_8_8, "--rdbcompression", "no");
    }

    @BeforeEach
    void empty() throws IOException {
        target.empty();
        source.run(
                "FLUSHALL",
                "CONFIG SET maxmemory 0 maxmemory-policy allkeys-lfu lfu-log-factor 0",
                "CONFIG RESETSTAT");
    }

    private static void leaveFree(long bytes) throws IOException {
        long used = Long.parseLong(info("used_memory"));
        source.run("CONFIG SET maxmemory " + (used + bytes));
    }

    private static String info(String field) throws IOException {
        return Objects.requireNonNull(Info.parse(source.run("INFO")).get(field));
    }

    private static Object[] login(String rights) throws IOException {
        source.run("ACL SETUSER reader reset on >secret ~* &* " + rights);
        Path password = Files.writeString(shared.resolve("password"), "secret");
        return new Object[] {
            "--from", source.address(), "--from-user", "reader", "--from-password-file", password
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"+@all", "+@all -memory -client|no-touch"})
    void givenSmallChangesAndThenLargeOnes_whenFollowed_thenNothingIsEvicted(String rights)
            throws Exception {
        source.run("DEBUG POPULATE 3000");
        source.call("EVAL", "for i=1,150 do redis.call('SET', 'page'..i, " + LARGE + ") end", 0);
        leaveFree(12 << 20);
        String frequency = source.run("OBJECT FREQ page1");
        try (Background importer =
                target.start("import", "--scan", "--follow", login(rights))
                        .awaitOutput("in sync")) {
            if (rights.equals("+@all")) {
                assertThat(Integer.parseInt(source.run("OBJECT FREQ page1")))
                        .isLessThanOrEqualTo(Integer.parseInt(frequency));
                assertThat(importer.output().lines().filter(line -> line.contains("warning")))
                        .singleElement()
                        .asString()
                        .contains("do not suspend");
            } else {
                assertThat(importer.output()).contains("+memory|usage", "+client|no-touch");
            }
            // Changes are announced in the order of their names.
            source.call(
                    "EVAL",
                    "for i=0,1022 do redis.call('EXPIRE', 'key:'..i, 9999) end"
                            + " for i=1,150 do redis.call('EXPIRE', 'page'..i, 9999) end",
                    0);

            assertThat(importer.stop()).contains("clients can switch now");
        }
        assertThat(info("evicted_keys")).isEqualTo("0");
        assertThat(target.run("DBSIZE")).isEqualTo("3150");
    }

    @Test
    void givenLargeElementsAfterSmallOnes_whenRead_thenNothingIsEvicted() throws Exception {
        source.call(
                "EVAL",
                "for i=1,2000 do redis.call('ZADD', 'mixed', 0, i) end"
                        + " for i=1,150 do redis.call('ZADD', 'mixed', 1, i.."
                        + LARGE
                        + ") end",
                0);
        source.run("DEBUG POPULATE 1000");
        target.clusterctl(0, "import", "--scan", login("+@all"));
        leaveFree(12 << 20);

        target.clusterctl(0, "compare", login("+@all"));
        assertThat(target.clusterctl(4, "import", "--scan", "--flush", "--yes", login("+@all")))
                .contains("\"mixed\" takes", "--skip-memory-check");

        assertThat(info("evicted_keys")).isEqualTo("0");
        assertThat(target.run("DBSIZE")).isEqualTo("1001");
    }

    @Test
    void givenACacheThatIsFullAnyway_whenFollowed_thenItIsCopiedButTheEvictionsMakeThatInexact()
            throws Exception {
        source.run("DEBUG POPULATE 3000 key 1000");
        leaveFree(0);
        try (Background importer =
                target.start("import", "--scan", "--follow", login("+@all"))
                        .awaitOutput("in sync")) {
            source.run("SETRANGE new 500000 x");
            importer.await(
                    "it has seen evictions",
                    () ->
                            !source.run("INCR hits").isEmpty()
                                    && importer.output().contains("is evicting keys"));

            assertThat(importer.stop(5))
                    .contains("has every write", "--accept source-evictions")
                    .doesNotContain("can switch");
        }
        assertThat(target.contents()).containsAllEntriesOf(source.contents());
    }
}
