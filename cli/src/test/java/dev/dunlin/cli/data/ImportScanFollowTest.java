// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `import --scan --follow` logs in with the rights that the manual lists, so it has no PSYNC, CONFIG or DEBUG.
@SuppressWarnings("NullAway.Init")
@SystemTest
class ImportScanFollowTest {
    private static final String READER =
            "ACL SETUSER reader on >secret ~* +ping +info +scan +dump +pttl +pexpiretime +select +function|dump"
                    + " +cluster|nodes +cluster|info +command|info +memory|usage"
                    + " +client|id +client|tracking +subscribe &__redis__:invalidate";

    /// No key of the cases may expire while it is compared.
    private static final Map<String, String> LONGER =
            Map.of("100", "100000", "200", "200000", "100000", "100000000", "200000", "200000000");

    @TempDir static Path shared;
    @AutoClose static TestServers servers;
    @AutoClose static PlainClient target;
    private static List<List<String>> cases;

    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    @BeforeAll
    static void start() throws Exception {
        servers = TestServers.ofDunlins(shared, 3);
        target = new PlainClient(servers.port(0), servers.port(1), servers.port(2));
        // The others have a test of their own, because they reach beyond their keys.
        cases =
                EveryWriteTest.everyWrite(0, "cases")
                        .lines()
                        .filter(line ->
                                line.matches("(?!.*(FLUSHALL|EVAL|FUNCTION))[A-Z.]+ .*; .*"))
                        // It repeats the scan, which would make up for missing announcements.
                        .map(line -> line.replace("; PFDEBUG TODENSE a", ""))
                        .map(line -> List.of(line.split("; ", -1)))
                        .toList();
        assertThat(cases).hasSizeGreaterThan(30);
    }

    @BeforeEach
    void empty() throws IOException {
        target.each("SELECT", "0");
        servers.empty();
    }

    private Background follow(TestServers source, Object... options) throws IOException {
        Path password = Files.writeString(temp.resolve("password"), "secret");
        return open.add(
                        servers.start(
                                Words.of(
                                        "import --scan --follow --from-user reader --from-password-file"),
                                password,
                                "--from",
                                source.address(),
                                options))
                .awaitOutput("in sync");
    }

    private static String library(String name, String function) {
        return "#!lua name="
                + name
                + "\nredis.register_function('"
                + function
                + "', function() return '"
                + name
                + "' end)";
    }

    /// {@return a writer that changes, renames and deletes keys until it is closed}
    private Writer churn(int... ports) throws Exception {
        PlainClient client = open.add(new PlainClient(ports));
        for (int i = 0; i < 200; i++) {
            client.ask("RPUSH", "c{" + i + "}", i);
        }
        return new Writer(round -> {
            String key = "c{" + round * 7 % 300 + "}";
            return switch (round % 4) {
                case 0 -> client.ask("RENAME", key, key + "renamed");
                case 1 -> client.ask("LPOP", key);
                default ->
                        client.ask("LMOVE", key, key, "LEFT", "RIGHT")
                                + client.ask("SET", "n" + round % 50, round);
            };
        });
    }

    /// Runs the first command of each case, then the second, and so on. The target must catch up after each, so that no announcement
    /// can make up for a missing one.
    private void writeEverything(PlainClient source, Background importer, Await.Condition halfway)
            throws Exception {
        for (int step = 0; step < cases.stream().mapToInt(List::size).max().orElseThrow(); step++) {
            for (int line = 0; line < cases.size(); line++) {
                if (step < cases.get(line).size()) {
                    run(source, cases.get(line).get(step), "{" + line + "}");
                }
            }
            if (step == 3) {
                assertThat(halfway.holds()).isTrue();
            }
            awaitEqual(source, importer, "{*");
        }
    }

    /// A server may refuse only what it does not have.
    private static void run(PlainClient source, String text, String tag) throws IOException {
        String reply = source.ask(command(source, text, tag));
        if (!reply.startsWith("-ERR unknown command") && !text.contains(" IDMP ")) {
            assertThat(reply).as(text).doesNotContainPattern("^-[A-Z]");
        }
    }

    /// {@return the words of a case's command, with a hash tag before each key}
    private static List<String> command(PlainClient source, String text, String tag)
            throws IOException {
        List<String> words = List.of(text.split(" ", -1));
        String reply = source.ask("COMMAND", "GETKEYS", words);
        List<String> keys = reply.startsWith("-") ? List.of() : PlainClient.split(reply);
        List<String> command = new ArrayList<>();
        for (String word : words) {
            command.add(
                    word.startsWith("DUMP:")
                            ? source.ask("DUMP", tag + word.substring("DUMP:".length()))
                            : keys.contains(word) ? tag + word : LONGER.getOrDefault(word, word));
        }
        return command;
    }

    private static void awaitEqual(PlainClient source, Background importer, String pattern)
            throws IOException {
        try {
            importer.await(
                    "the target has the writes",
                    () -> target.contents(pattern, false).equals(source.contents(pattern, false)));
        } catch (AssertionError e) {
            assertThat(target.contents(pattern, false))
                    .as(e.getMessage())
                    .isEqualTo(source.contents(pattern, false));
            throw e;
        }
    }

    private static void requireExact(PlainClient source, Background importer) throws Exception {
        assertThat(importer.stop()).contains("clients can switch now").doesNotContain("warning");
        assertThat(target.contents("*", true)).isNotEmpty().isEqualTo(source.contents("*", true));
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_8_8", "VALKEY_9_1"})
    void givenEveryWriteToAServer_whenTheWritersStop_thenTheTargetEqualsIt(Judge judge)
            throws Exception {
        TestServers server = open.add(TestServers.of(temp, judge, ImportScanTest.HOSTED));
        server.run(READER, "XADD old 1 a 1", "XADD old 2 a 2", "XGROUP CREATE old g 0");
        PlainClient source = open.add(new PlainClient(server.port(0)));
        source.ask("FUNCTION", "LOAD", library("first", "moves"));
        Background importer;
        try (Writer _ = churn(server.port(0))) {
            // Another scan at the end would hide the changes that tracking has missed.
            importer = follow(server, "--accept", "bitfield-padding");
            writeEverything(source, importer, () -> true);
        }
        server.run("XREADGROUP GROUP g c STREAMS old >", "XACK old g 1", "FUNCTION DELETE first");
        source.ask("FUNCTION", "LOAD", library("second", "moves"));
        importer.await(
                "a comparison before the switch would find the group equal",
                () -> target.contents("old", true).equals(source.contents("old", true)));
        server.run("XACK old g 2");
        source.ask("EVAL", "redis.call('SET', 'script', 1) redis.call('DEL', 'n2')", 0);

        requireExact(source, importer);

        assertThat(importer.output()).contains("expected pause").doesNotContain("again");
        assertThat(target.each("FCALL", "moves", "0")).containsOnly("second");
    }

    @Test
    void givenEveryWriteToACluster_whenAShardFailsOverAndASlotMigrates_thenTheTargetEqualsIt()
            throws Exception {
        TestServers cluster = open.add(TestServers.ofRedis(temp, 2));
        TestServers replica = open.add(TestServers.ofRedis(temp, 1, "--cluster-enabled", "yes"));
        String primaryId = cluster.at(0, "CLUSTER", "MYID");
        String replicaId = replica.at(0, "CLUSTER", "MYID");
        for (int node = 0; node < 2; node++) {
            cluster.at(node, (Object[]) Words.of(READER));
            replica.at(0, "CLUSTER", "MEET", "127.0.0.1", cluster.port(node));
        }
        replica.run(READER);
        Await.until(
                "it is a replica",
                () -> replica.at(0, "CLUSTER", "REPLICATE", primaryId).equals("OK"));
        Await.until(
                "it can take over",
                () ->
                        replica.at(0, "INFO").contains("master_link_status:up")
                                && cluster.each("CLUSTER", "REPLICAS", primaryId).stream()
                                        .allMatch(lines -> lines.contains(replicaId)));
        int[] ports = {cluster.port(1), cluster.port(0), replica.port(0)};
        PlainClient source = open.add(new PlainClient(ports));
        source.ask("MSET", "{b}moves", 1, "{b}vanishes", 2);
        Background importer;
        try (Writer _ = churn(ports)) {
            // Another scan at the end would hide the changes that tracking has missed.
            importer = follow(cluster, "--accept", "bitfield-padding");
            writeEverything(source, importer, () -> failOver(replica, cluster));
        }
        importer.awaitOutput("scanning " + replica.address() + " again");

        String slot = cluster.at(1, "CLUSTER", "KEYSLOT", "b");
        String receiver = cluster.at(1, "CLUSTER", "MYID");
        cluster.at(1, "CLUSTER", "SETSLOT", slot, "IMPORTING", replicaId);
        replica.at(0, "CLUSTER", "SETSLOT", slot, "MIGRATING", receiver);
        replica.at(
                0,
                "MIGRATE",
                "127.0.0.1",
                cluster.port(1),
                "",
                0,
                60_000,
                "KEYS",
                "{b}moves",
                "{b}vanishes");
        source.ask("DEL", "{b}vanishes");
        cluster.at(1, "CLUSTER", "SETSLOT", slot, "NODE", receiver);
        replica.at(0, "CLUSTER", "SETSLOT", slot, "NODE", receiver);

        requireExact(source, importer);
        assertThat(target.contents("{b}*", true)).containsOnlyKeys("{b}moves");
    }

    /// A takeover has no time limit. It loses the writes that the replica lacks, which the target may already have.
    private static boolean failOver(TestServers replica, TestServers cluster) throws IOException {
        replica.at(0, "CLUSTER", "FAILOVER", "TAKEOVER");
        Await.until(
                "the old primary is a replica",
                () -> cluster.at(0, "INFO").contains("master_link_status:up"));
        return true;
    }

    @Test
    void
            givenATargetWithOwnKeys_whenTheSourceSwapsFlushesAndLosesConnections_thenOnlyCopiesAreDeleted()
                    throws Exception {
        TestServers server = open.add(TestServers.ofRedis(temp, 1, ImportScanTest.HOSTED));
        server.run(READER, "MSET ka 1 kb 2 kc 3 kd 4 ke 5");
        PlainClient source = open.add(new PlainClient(server.port(0)));
        target.ask("SET", "own", "mine");
        Background importer = follow(server, "--merge", "--yes");

        for (String step :
                List.of(
                        "SELECT 1; SET own theirs; DEL own; SELECT 0; MOVE ka 1; COPY kb kcopy DB 1",
                        "PFADD kcount a",
                        "PFDEBUG TODENSE kcount",
                        "SWAPDB 0 1",
                        "FLUSHDB",
                        "MULTI; CLIENT KILL USER reader; SELECT 1; DEL kc; SET knew 1; SELECT 0; EXEC")) {
            server.run(step.split("; ", -1));
            for (String database : List.of("1", "0")) {
                source.each("SELECT", database);
                target.each("SELECT", database);
                awaitEqual(source, importer, "k*");
            }
        }
        assertThat(importer.output())
                .contains("PFDEBUG", "were swapped", "no longer has", "the connection to");
        server.run("MULTI", "CLIENT KILL USER reader", "FLUSHALL", "EXEC");

        assertThat(importer.ending(4)).contains("with 0 of 5 keys").doesNotContain("can switch");
        assertThat(target.contents("*", true)).containsOnlyKeys("own");
        target.each("SELECT", "1");
        assertThat(target.contents("*", true)).containsOnlyKeys("kb", "kcount", "kd", "ke", "knew");
    }

    @Test
    void givenALargeBusyKeyAndAFlushedCache_whenFollowed_thenNeitherIsCopiedInEachRound()
            throws Exception {
        TestServers server = open.add(TestServers.ofRedis(temp, 1, "--rdbcompression", "no"));
        server.run(READER, "SETRANGE board 8000000 x", "SET idle 1");
        Background importer = follow(server, "--database", 0);

        importer.await(
                "it names the key",
                () -> {
                    server.run("APPEND board x", "SELECT 1", "SET page 1", "FLUSHDB", "SELECT 0");
                    return importer.output().contains("the large key \"board\" keeps changing");
                });

        assertThat(importer.stop())
                .contains("s for \"board\"", "clients can switch now")
                .doesNotContain("again");
        assertThat(target.ask("STRLEN", "board")).isEqualTo(server.run("STRLEN board"));
    }

    @Test
    void givenASourceThatRestartsEmpty_whenOtherKeysFillIt_thenTheCopiesStay() throws Exception {
        TestServers server = open.add(TestServers.ofRedis(temp, 1));
        server.run(READER, "MSET ka 1 kb 2 kc 3");
        Background importer = follow(server);

        // To a client, this is a restart without data, and a writer that is back first.
        server.run(
                "MULTI",
                "CLIENT KILL USER reader",
                "DEBUG CHANGE-REPL-ID",
                "FLUSHALL",
                "MSET ka 4 new1 5 new2 6",
                "EXEC");

        assertThat(importer.ending(4)).contains("with 1 of the 3 copied keys");
        assertThat(target.contents("*", true)).containsOnlyKeys("ka", "kb", "kc");
        assertThat(target.ask("GET", "ka")).isEqualTo("1");
    }

    @Test
    void givenASourceThatFallsSilent_whenTheImportWaits_thenItSaysSoAndGoesOn() throws Exception {
        TestServers server = open.add(TestServers.ofRedis(temp, 1));
        server.run(READER, "SET a 1");
        Background importer = follow(server, "--wait", 120);

        server.signal("STOP");
        importer.awaitOutput("waiting for " + server.address());
        server.signal("CONT");

        requireExact(open.add(new PlainClient(server.port(0))), importer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"import --follow", "import --follow --scan"})
    void givenAnotherClientThatFlushesTheTarget_whenTheImportEnds_thenItFails(String command)
            throws Exception {
        TestServers server = open.add(TestServers.ofRedis(temp, 1));
        server.run("MSET a 1 b 2");
        Background importer =
                open.add(servers.start(Words.of(command), "--from", server.address()))
                        .awaitOutput("in sync");

        servers.each("FLUSHALL");
        server.run("SET c 3");

        assertThat(importer.ending(4)).contains("sent FLUSHALL").doesNotContain("can switch");
    }
}
