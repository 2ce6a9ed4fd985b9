// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores, imports and standbys whose target takes smaller requests than their source.
@SuppressWarnings("NullAway.Init")
@SystemTest
class RequestLimitTest {
    private static final String LIMIT = "--client-query-buffer-limit";

    /// By key, scripts that make a value of 2.5 MB which no commands can divide.
    private static final Map<String, String> INDIVISIBLE =
            Map.of(
                    "element",
                            "redis.call('HSET', KEYS[1], 'a', 1, 'b', string.rep('x', 25e5), 'c', 3)",
                    "document",
                            "redis.call('JSON.SET', KEYS[1], '$', '\"' .. string.rep('x', 25e5) .. '\"')",
                    "vectors",
                            """
                            local noise = {}
                            for i = 1, 2500 do noise[i] = redis.sha1hex(i) end
                            for i = 1, 25 do redis.call('VADD', KEYS[1], 'VALUES', 2, i, 1, i .. table.concat(noise)) end
                            """,
                    "sketch", "redis.call('CMS.INITBYDIM', KEYS[1], 125000, 5)");

    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    /// Makes a stream of 2.5 MB whose entries are all pending, although some are deleted, and a hash of 3 MB.
    private static void fillDivisible(TestServers source) throws IOException {
        source.call(
                "EVAL",
                """
                for i = 1, 5000 do redis.call('XADD', KEYS[1], i, 'f', string.rep('x', 500)) end
                redis.call('XGROUP', 'CREATE', KEYS[1], 'g', 0)
                redis.call('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', KEYS[1], '>')
                redis.call('XTRIM', KEYS[1], 'MINID', 50)
                redis.call('XDEL', KEYS[1], 70, 5000)
                for i = 1, 6 do redis.call('HSET', KEYS[2], i, string.rep('x', 5e5)) end
                """,
                2,
                "{s}stream",
                "{s}hash");
    }

    @Test
    void givenValuesAboveTheLimit_whenRestoredOrImported_thenTheyAreDividedOrRefusedBeforeTheFlush()
            throws Exception {
        TestServers source = open.add(TestServers.ofOneShard(temp, "--rdbcompression", "no"));
        TestServers target = open.add(TestServers.ofOneShard(temp, LIMIT, "2mb"));
        target.run("SET precious 1");
        for (var value : INDIVISIBLE.entrySet()) {
            source.call("EVAL", value.getValue(), 1, value.getKey());
            Path backups = temp.resolve(value.getKey());
            source.clusterctl(0, "backup", backups);

            assertThat(target.clusterctl(4, "restore", backups, "--flush", "--yes"))
                    .contains("the key \"" + value.getKey(), "2097152 bytes at once");
            assertThat(target.run("KEYS *")).isEqualTo("precious");
            source.empty();
        }
        source.run("CMS.INITBYDIM sketch 125000 5");
        // A full node answers too.
        target.run("CONFIG SET maxmemory 1");
        assertThat(target.clusterctl(4, "import", "--from", source.address(), "--flush", "--yes"))
                .contains("the key \"sketch\"");
        target.run("CONFIG SET maxmemory 0");
        source.empty();
        fillDivisible(source);
        source.clusterctl(0, "backup", temp.resolve("divisible"));

        target.clusterctl(0, "restore", temp.resolve("divisible"), "--flush", "--yes");

        assertThat(target.contents()).isEqualTo(source.contents());
        assertThat(target.run("XPENDING {s}stream g")).startsWith("5000");
    }

    @Test
    void givenALogAboveTheLimit_whenLoaded_thenAnImportAndARestoreStageIt() throws Exception {
        TestServers source = open.add(TestServers.ofOneShard(temp, "--appendonly", "yes"));
        TestServers target = open.add(TestServers.ofOneShard(temp, LIMIT, "2mb"));
        target.run("SET precious 1");
        Background archive =
                open.add(source.start("archive", temp.resolve("archive")))
                        .awaitOutput("made the base backup");
        source.call(
                "EVAL",
                "for i = 1, 3 do redis.call('RPUSH', KEYS[1], string.rep('x', 1e6)) end",
                1,
                "jobs");
        source.run("WAITAOF 1 0 0");

        target.clusterctl(
                0, "import", source.directory(0).resolve("appendonlydir"), "--flush", "--yes");

        assertThat(target.contents()).isEqualTo(source.contents());

        source.call("SET", "long", "x".repeat(2_500_000));
        archive.stop();
        assertThat(
                        target.clusterctl(
                                0,
                                "restore",
                                temp.resolve("archive"),
                                "--to-time",
                                "latest",
                                "--flush",
                                "--yes"))
                .contains("replayed in a temporary node");
        assertThat(target.contents()).isEqualTo(source.contents());
    }

    /// The limit of a transaction counts only its arguments, which take a sixth of its length as one request.
    @Test
    void givenATransactionAboveOneRequest_whenFollowed_thenItIsWholeOrRefused() throws Exception {
        TestServers source = open.add(TestServers.ofOneShard(temp));
        TestServers target = open.add(TestServers.ofOneShard(temp, LIMIT, "1mb"));
        Background importer =
                open.add(target.start("import", "--from", source.address(), "--follow"))
                        .awaitOutput("in sync");

        source.call("EVAL", "for i = 1, 15000 do redis.call('RPUSH', KEYS[1], i) end", 1, "jobs");

        importer.await("it has arrived", () -> target.run("EXISTS jobs").equals("1"));
        Map<String, String> whole = source.contents();
        assertThat(target.contents()).isEqualTo(whole);
        assertThat(target.run("INFO commandstats")).contains("cmdstat_exec:calls=1,");

        source.call(
                "EVAL",
                "for i = 1, 3 do redis.call('RPUSH', KEYS[1], string.rep('x', 9e5)) end",
                1,
                "jobs");

        assertThat(importer.ending(4)).contains("RPUSH \"jobs\"", "1048576 bytes at once");
        assertThat(target.contents()).isEqualTo(whole);
    }

    @Test
    void givenAnMsetAboveAllLimits_whenAnArchiveIsRestored_thenItNeedsNoTemporaryNode()
            throws Exception {
        TestServers source = open.add(TestServers.ofOneShard(temp));
        TestServers target = open.add(TestServers.ofOneShard(temp, LIMIT, "2mb"));
        Path directory = temp.resolve("archive");
        Background archive =
                open.add(source.start("archive", directory)).awaitOutput("made the base backup");
        String value = "x".repeat(1_500_000);
        source.call("MSET", "{k}a", value, "{k}b", value, "{k}c", value);
        archive.stop();

        assertThat(target.clusterctl(0, "restore", directory, "--to-time", "latest", "--yes"))
                .doesNotContain("temporary node");

        assertThat(target.contents()).isEqualTo(source.contents());
    }

    @Test
    void givenValuesAboveTheLimitOfAStandby_whenFollowed_thenOnlyTheSlotsOfIndivisibleOnesWait()
            throws Exception {
        TestServers east = open.add(TestServers.ofOneShard(temp, "--rdbcompression", "no"));
        TestServers west = open.add(TestServers.ofOneShard(temp, LIMIT, "2mb"));
        fillDivisible(east);
        Map<String, String> divisible = east.contents();
        for (var value : INDIVISIBLE.entrySet()) {
            east.call("EVAL", value.getValue(), 1, value.getKey());
        }

        try (Background follower = west.start("standby", "follow", "--from", east.address())) {
            follower.awaitOutput("are not copied, because the key");
            follower.awaitOutput("copied 2 keys");
            follower.await("the other slots have arrived", () -> west.contents().equals(divisible));
            assertThat(west.run("XPENDING {s}stream g")).startsWith("5000");

            east.call("SET", "{s}long", "x".repeat(2_500_000));
            follower.awaitOutput("the next writes of the source need a request of");
        }
        west.run("CONFIG SET client-query-buffer-limit 16mb");

        Background again = open.add(west.start("standby", "follow", "--from", east.address()));
        again.await("both have the same keys", () -> west.contents().equals(east.contents()));
    }
}
