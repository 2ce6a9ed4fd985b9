// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Imports from a real Redis, mostly through a proxy that has the limits of a hosted service.
@SuppressWarnings("NullAway.Init")
@SystemTest
class ImportHostedTest {
    @TempDir static Path shared;
    @AutoClose static TestServers source;
    @AutoClose static TestServers target;
    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    @BeforeAll
    static void start() throws Exception {
        source = TestServers.of(shared, Judge.REDIS_8_8);
        target = TestServers.ofOneShard(shared);
    }

    @BeforeEach
    void empty() throws IOException {
        source.empty();
        target.empty();
        target.run("CONFIG SET maxmemory 0");
    }

    private static String scan(int status, String from, Object... options) {
        return target.clusterctl(
                status, "import", "--scan", "--from", from, Programs.words(options));
    }

    private Background follow(ServiceProxy proxy, Object... options) throws IOException {
        return open.add(
                        target.start(
                                "import", "--scan", "--follow", "--from", proxy.address(), options))
                .awaitOutput("in sync");
    }

    @Test
    void givenAServiceWithoutRedirectWhoseTokensExpire_whenFollowed_thenOneScanIsEnough()
            throws Exception {
        source.run("ACL SETUSER mover on >first >second ~* &* +@all", "MSET a 1 b 2");
        ServiceProxy proxy =
                open.add(
                        ServiceProxy.refusing(
                                source.port(0),
                                command ->
                                        command.contains("REDIRECT")
                                                || command.equals(List.of("CLIENT", "ID"))));
        Path token = Files.writeString(temp.resolve("token"), "first");
        Background importer = follow(proxy, "--from-user", "mover", "--from-password-file", token);
        assertThat(source.run("CLIENT LIST TYPE pubsub"))
                .as("the buffer limit of subscribers applies")
                .contains("user=mover");

        Files.writeString(token, "second");
        importer.await(
                "the connections that are in use have the new token",
                () -> proxy.latestCommandsAreOf("second"));
        proxy.expire("first");
        source.run("ACL SETUSER mover <first", "SET c 3", "DEL a");

        assertThat(importer.stop()).contains("clients can switch now").doesNotContain("again");
        assertThat(target.contents()).containsOnlyKeys("b", "c");
    }

    @Test
    void givenAServiceWithoutResp3_whenFollowed_thenChangesAndFlushesArrive() throws Exception {
        source.run("MSET a 1 b 2");
        Background importer =
                follow(
                        open.add(
                                ServiceProxy.refusing(
                                        source.port(0), command -> command.contains("HELLO"))));

        source.run("FLUSHALL");
        importer.await("the copies are gone", () -> target.contents().isEmpty());
        source.run("SET c 3");

        assertThat(importer.stop()).contains("clients can switch now");
        assertThat(target.contents()).containsOnlyKeys("c");
    }

    @Test
    void givenAnAddressThatMovesWhileTheOldServerStaysUp_whenImported_thenNoStaleCopyIsExact()
            throws Exception {
        TestServers promoted = open.add(TestServers.of(temp, Judge.REDIS_8_8));
        source.run("MSET a 1 b 2", "CONFIG SET repl-diskless-sync-delay 0");
        promoted.run("MSET a 1 b 2 c 3");
        ServiceProxy proxy = open.add(new ServiceProxy(source.port(0), command -> command));
        Background scanning = follow(proxy);
        proxy.moveTo(promoted.port(0));

        assertThat(scanning.stop()).contains("clients can switch now");
        assertThat(target.contents()).containsOnlyKeys("a", "b", "c");

        target.empty();
        proxy.moveTo(source.port(0));
        Background replicating =
                open.add(target.start("import", "--follow", "--from", proxy.address()))
                        .awaitOutput("in sync");
        proxy.moveTo(promoted.port(0));

        assertThat(replicating.stop(4))
                .contains("now leads to another server")
                .doesNotContain("clients can switch now");
    }

    @Test
    void givenAProxyThatScansOneOfTwoShards_whenImported_thenNoCommandCallsThatExact()
            throws Exception {
        source.run("DEBUG POPULATE 1000");
        target.run("SET precious 1");
        String proxy =
                open.add(new ServiceProxy(source.port(0), ImportHostedTest::withHalfOfTheKeys))
                        .address();

        assertThat(scan(4, proxy, "--until-quiet", 1, "--flush", "--yes"))
                .contains("500 of its 1000 keys", "nothing was changed");
        assertThat(target.contents()).containsOnlyKeys("precious");
        assertThat(scan(5, proxy, "--check")).contains("500 of its 1000 keys");
        assertThat(scan(4, proxy, "--flush", "--yes")).contains("nothing was changed");
        assertThat(scan(0, proxy, "--flush", "--yes", "--accept", "unscanned-keys", "-o", "json"))
                .contains("\"accepted\"", "keys that SCAN does not return: ");
    }

    private static List<String> withHalfOfTheKeys(List<String> command) {
        return command.getFirst().equals("SCAN")
                ? Stream.concat(command.stream(), Stream.of("MATCH", "*[0-4]")).toList()
                : command;
    }

    @Test
    void givenAServiceThatHidesItsFunctions_whenItHasOne_thenTheImportIsRefused() throws Exception {
        String proxy =
                open.add(
                                ServiceProxy.refusing(
                                        source.port(0), command -> command.contains("FUNCTION")))
                        .address();
        assertThat(scan(0, proxy, "-o", "json")).contains("\"exact\"");

        source.call(
                "FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() end)");

        assertThat(scan(4, proxy))
                .contains(
                        "--accept hidden-functions",
                        "functions that FUNCTION DUMP does not return: " + proxy);
    }

    @Test
    void givenALargeStreamWithDeletedEntries_whenCopiedThereAndBack_thenTheirPendingEntriesAreKept()
            throws Exception {
        source.call(
                "EVAL",
                "for i = 1, 100 do redis.call('XADD', 'orders', i, 'f', string.rep('x', 200000)) end",
                0);
        source.run(
                "XADD orders IDMP producer once * f last",
                "XGROUP CREATE orders g 0",
                "XGROUP CREATE orders other 1",
                "XREADGROUP GROUP g c STREAMS orders >",
                "XREADGROUP GROUP other c COUNT 9 STREAMS orders >",
                "XNACK orders other FAIL IDS 1 3-0",
                "XACK orders g 2-0 60-0");
        String last = source.run("XADD orders IDMP producer once * f last");
        source.run("XDEL orders 7-0 50-0 60-0 " + last, "XTRIM orders MINID 5");
        List<String> before = describeOrders(source);

        assertThat(scan(0, source.address(), "--until-quiet", 1, "-o", "json"))
                .contains("\"exact\"");
        source.clusterctl(0, "import", "--from", target.address(), "--flush", "--yes");

        assertThat(describeOrders(target)).isEqualTo(before);
        assertThat(describeOrders(source)).isEqualTo(before);
        assertThat(source.run("XADD orders IDMP producer once * f last")).isEqualTo(last);
    }

    /// {@return the stream's counters, and each group's counters and pending entries}
    private static List<String> describeOrders(TestServers servers) throws IOException {
        String script =
                "local s = redis.call('XINFO', 'STREAM', 'orders', 'FULL', 'COUNT', 0) local out = {}"
                        + " for i = 1, #s, 2 do if s[i] == 'groups' then for _, g in ipairs(s[i + 1]) do out[#out + 1] = {g[2], g[4], g[6], g[8], g[#g - 2]} end"
                        + " elseif s[i] == 'length' or s[i] == 'entries-added' or s[i]:find('-id$') then out[#out + 1] = s[i + 1] end end"
                        + " return cjson.encode(out)";
        return List.of(servers.call("EVAL", script, 0), servers.run("XPENDING orders g"));
    }

    @Test
    void givenAFailedBitfield_whenFollowed_thenItsPaddingIsCopiedUnlessTheUserDoesWithout()
            throws Exception {
        ServiceProxy proxy = open.add(new ServiceProxy(source.port(0), command -> command));
        source.run("SET bits a");
        Background exact = follow(proxy);
        source.run("BITFIELD bits OVERFLOW FAIL INCRBY u8 800 999");

        assertThat(exact.stop()).contains("clients can switch now");
        assertThat(target.run("STRLEN bits")).isEqualTo("101");

        Background quick = follow(proxy, "--flush", "--yes", "--accept", "bitfield-padding");
        source.run("BITFIELD bits OVERFLOW FAIL INCRBY u8 1600 999");

        assertThat(quick.stop()).contains("As accepted", "BITFIELD").doesNotContain("again");
    }

    @Test
    void givenAServiceThatCountsNoCommands_whenFollowed_thenThatNeedsConsentBeforeTheScan()
            throws Exception {
        source.run("SET a 1");
        String proxy =
                open.add(
                                ServiceProxy.refusing(
                                        source.port(0),
                                        command -> command.contains("commandstats")))
                        .address();

        assertThat(scan(4, proxy, "--until-quiet", 0))
                .contains("--accept unconfirmed", "nothing was changed");
        scan(0, proxy, "--until-quiet", 0, "--accept", "unconfirmed");
    }

    @Test
    void givenAKilledImportIntoRedis_whenItsKeysAreUsed_thenNoCommandPassesUntilTheTtlsAreRestored()
            throws Exception {
        target.run("SET session 1 EX 100000");
        Background importer =
                open.add(source.start("import", "--from", target.address(), "--follow"))
                        .awaitOutput("in sync");
        importer.close();
        target.empty();
        Path place = temp.resolve("backups");
        Object[] merge = {"import", "--from", target.address(), "--merge", "--yes"};

        assertThat(source.clusterctl(4, merge)).contains("--release-times", "shifted-ttls");
        assertThat(scan(4, source.address())).contains("--release-times", "\"session\"");
        assertThat(source.clusterctl(5, "backup", place)).contains("--release-times");
        target.clusterctl(4, "restore", place);

        source.clusterctl(0, "import", "--release-times");
        source.clusterctl(0, merge);
        source.clusterctl(0, "backup", place);
    }

    @Test
    void givenACacheThatWouldBeFull_whenFollowed_thenItIsRefusedBeforeTheFlush() throws Exception {
        source.run("DEBUG POPULATE 2000 key 8000");
        target.run("SET precious 1", "CONFIG SET maxmemory 16mb maxmemory-policy allkeys-lru");
        assertThat(scan(4, source.address(), "--flush", "--yes"))
                .contains("--accept target-evictions", "nothing was changed");
        assertThat(
                        scan(
                                0,
                                source.address(),
                                "--flush",
                                "--dry-run",
                                "--accept",
                                "target-evictions"))
                .contains("a full cache");

        for (List<String> method : List.of(List.of("--scan"), List.<String>of())) {
            assertThat(
                            target.clusterctl(
                                    4,
                                    "import",
                                    method,
                                    "--from",
                                    source.address(),
                                    "--until-quiet",
                                    1,
                                    "--flush",
                                    "--yes"))
                    .contains("must not evict", "nothing was changed");
        }
        assertThat(target.contents()).containsOnlyKeys("precious");
    }
}
