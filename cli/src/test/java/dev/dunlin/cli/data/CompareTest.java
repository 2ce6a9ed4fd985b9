// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@SystemTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class CompareTest {
    /// The rights that the manual lists.
    private static final String RIGHTS =
            "~* +@read +ping +info +select +readonly +cluster|nodes +cluster|info +client|no-touch";

    private Path temp;

    /// A Dunlin node without a cluster.
    private TestServers single;

    /// Two shards.
    private TestServers cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        temp = directory;
        single = TestServers.ofDunlins(temp, 1);
        cluster = TestServers.ofDunlins(temp, 2);
    }

    @BeforeEach
    void empty() throws IOException {
        single.empty();
        cluster.empty();
    }

    @AfterAll
    void stop() throws IOException {
        try (var _ = single) {
            cluster.close();
        }
    }

    private static Cli.Result run(TestServers copy, Object... options) {
        return copy.cli()
                .run(Programs.words("compare", "-o", "json", "--seed", copy.address(), options));
    }

    private static JsonNode status(Cli.Result result, Integer... statuses) throws IOException {
        assertThat(result.status()).as(result.out() + result.err()).isIn(List.of(statuses));
        return new ObjectMapper().readTree(result.out()).get("status");
    }

    /// Compares copies to which nobody writes.
    private static JsonNode compare(
            int status, TestServers source, TestServers copy, Object... options)
            throws IOException {
        return status(run(copy, "--from", source.address(), "--settle", 0, options), status);
    }

    /// {@return the result and the differences of each key}
    private static Map<String, String> findings(JsonNode status) {
        Map<String, String> findings = new TreeMap<>();
        for (JsonNode finding : status.get("findings")) {
            findings.put(
                    finding.get("key").asText(),
                    finding.get("result").asText()
                            + " "
                            + finding.get("differences")
                                    .valueStream()
                                    .map(JsonNode::asText)
                                    .collect(Collectors.joining(" ")));
        }
        return findings;
    }

    /// {@return the options to log in at the source} Without MEMORY USAGE, values of more than 1,024 elements are read in parts.
    private Object[] withoutSizes(TestServers source, String rights) throws IOException {
        source.each(
                (Object[])
                        ("ACL SETUSER reader reset on >secret " + rights + " -memory")
                                .split(" ", -1));
        Path password = Files.writeString(temp.resolve("password"), "secret");
        return new Object[] {"--from-user", "reader", "--from-password-file", password};
    }

    @Test
    void givenEveryTypeInEveryEncoding_whenEachValueIsChangedOnce_thenEachIsFound()
            throws IOException {
        EveryTypeCopiedTest.samples("build", single);
        cluster.clusterctl(0, "import", "--from", single.address());
        int keys = single.contents().size();
        Object[] inParts = withoutSizes(single, RIGHTS);
        cluster.each("CONFIG", "SET", "rdb-format", "common");
        assertThat(compare(0, single, cluster).get("keys").asInt()).isEqualTo(keys);
        cluster.each("CONFIG", "SET", "rdb-format", "redis");
        compare(0, single, cluster, inParts);

        EveryTypeCopiedTest.samples("change", single);

        assertThat(findings(compare(5, single, cluster, inParts)))
                .containsOnlyKeys(single.contents().keySet())
                .allSatisfy((_, found) ->
                        assertThat(found).matches("different (VALUE.*|TOP_K_COUNTS)"));
    }

    @ParameterizedTest
    @EnumSource
    void givenAnImportFromAnotherServer_whenDifferencesArePlanted_thenExactlyThoseAreFound(
            Judge judge) throws Exception {
        try (TestServers source = TestServers.of(temp, judge)) {
            source.fill();
            Map<String, String> expected = new TreeMap<>();
            List<String> plants = new ArrayList<>();
            for (int size : new int[] {3, 1100}) {
                for (String line : cases(judge)) {
                    String[] parts = line.split(" \\| ", -1);
                    String key = "k" + expected.size();
                    build(source, key, parts[0], size);
                    plants.addAll(List.of(parts[1].replace("KEY", key).split("; ", -1)));
                    expected.put(key, parts[2]);
                }
            }
            source.run("SELECT 1", "SET other 1", "SELECT 0");
            cluster.clusterctl(0, "import", "--from", source.address());
            Object[] inParts =
                    withoutSizes(
                            source,
                            judge == Judge.REDIS_7_0
                                    ? RIGHTS.replace(" +client|no-touch", "")
                                    : RIGHTS);
            compare(0, source, cluster);
            compare(0, source, cluster, inParts);

            cluster.run(plants.toArray(String[]::new));
            source.run("SELECT 1", "SET other 2", "SELECT 5", "SET far 1", "SELECT 0");
            cluster.run("SET extra 1");
            expected.putAll(
                    Map.of(
                            "other", "different VALUE",
                            "far", "different MISSING",
                            "extra", "different EXTRA"));

            assertThat(findings(compare(5, source, cluster))).isEqualTo(expected);
            assertThat(findings(compare(5, source, cluster, inParts))).isEqualTo(expected);
        }
    }

    /// {@return for each case: how to add element `#`, what to change in the copy, and the finding}
    private static List<String> cases(Judge judge) {
        String all =
                """
                APPEND KEY # | SETRANGE KEY 1 x | different VALUE
                APPEND KEY # | DEL KEY | different MISSING
                APPEND KEY # | DEL KEY; SADD KEY 1 | different TYPE
                APPEND KEY # | PEXPIREAT KEY 4000000000000 | different TTL
                SET KEY # PXAT 4000000000000 | PEXPIREAT KEY 4000000000001 | different TTL
                PFADD KEY # | PFADD KEY a b c | different VALUE
                RPUSH KEY # | LSET KEY 0 2; LSET KEY 1 1 | different VALUE
                SADD KEY # | SREM KEY 2; SADD KEY 0 | different VALUE
                HSET KEY # v | HSET KEY 2 w | different VALUE
                ZADD KEY #.1 # | ZADD KEY 2.1000000000000005 2 | different VALUE
                XADD KEY #-1 f v | XDEL KEY 2-1 | different VALUE
                XADD KEY #-1 f v | XSETID KEY 9999-0 | different VALUE
                XADD KEY #-1 f v | XGROUP SETID KEY g 1-1 | different GROUPS
                XADD KEY #-1 f v | XCLAIM KEY g idle 0 2-1 JUSTID | different PENDING_ENTRIES
                XADD KEY #-1 f v | XACK KEY g 3-1 | different PENDING_ENTRIES
                XADD KEY #-1 f v | XCLAIM KEY g c 0 2-1 | tolerated DELIVERY_COUNTS
                """;
        if (judge != Judge.REDIS_7_0) {
            all +=
                    """
                    HSETEX KEY PXAT 4000000000000 FIELDS 1 # v | HPERSIST KEY FIELDS 1 2 | different FIELD_TTLS
                    HSETEX KEY PXAT 4000000000000 FIELDS 1 # v | HPEXPIREAT KEY 4000000000001 FIELDS 1 2 | different FIELD_TTLS
                    """;
        }
        if (judge == Judge.REDIS_8_8) {
            all +=
                    """
                    ARINSERT KEY #.5 | ARSET KEY 1 2.50 | different VALUE
                    ARINSERT KEY # | ARSEEK KEY 0 | different VALUE
                    XADD KEY #-1 f v | XNACK KEY g FAIL IDS 1 2-1 | different PENDING_ENTRIES
                    VADD KEY VALUES 2 # 7 # | VSETATTR KEY 2 {} | different VALUE
                    VADD KEY VALUES 2 # 7 # | VADD KEY VALUES 2 4 14 2 | undecided VECTORS
                    """;
        }
        return all.lines().toList();
    }

    private static void build(TestServers at, String key, String add, int size) throws IOException {
        at.call(
                (Object[])
                        Programs.words(
                                "EVAL",
                                "for i=1,ARGV[1] do local w={} for a=2,#ARGV do w[a-1]=ARGV[a]:gsub('#',i) end redis.call(unpack(w)) end",
                                1,
                                key,
                                size,
                                add.replace("KEY", key).split(" ", -1)));
        if (add.startsWith("XADD")) {
            at.run(
                    "XGROUP CREATE " + key + " g 0",
                    "XGROUP CREATECONSUMER " + key + " g idle",
                    "XREADGROUP GROUP g c STREAMS " + key + " >");
        }
    }

    @Test
    void givenAReplicaAndAStandby_whenClientsWrite_thenOnlyAWriteThatWasNotReplicatedDiffers()
            throws Exception {
        try (TestServers primary = TestServers.ofOneShard(temp);
                TestServers _ = TestServers.ofReplica(temp, primary);
                TestServers standby = TestServers.ofOneShard(temp);
                Background follower =
                        standby.start("standby", "follow", "--from", primary.address())) {
            primary.run("SET mark 1", "XGROUP CREATE events g 0 MKSTREAM");
            follower.await("it has the mark", () -> standby.run("GET mark").equals("1"));
            Object[] pair = {"--from", primary.address()};

            try (var _ = new Writer(round -> write(primary, round))) {
                for (Cli.Result result : List.of(run(primary), run(standby, pair))) {
                    assertThat(findings(status(result, 0, 6)).values())
                            .allMatch(found -> found.startsWith("undecided"));
                }
            }
            status(run(primary), 0);
            status(run(standby, pair), 0);

            primary.call(
                    "EVAL",
                    "redis.set_repl(redis.REPL_NONE) redis.call('SET', KEYS[1], 2)",
                    1,
                    "mark");
            Map<String, String> planted = Map.of("mark", "different VALUE");
            for (Object[] options : new Object[][] {{}, pair}) {
                TestServers copy = options.length == 0 ? primary : standby;
                // A busy machine causes a lag, which leaves the key undecided.
                follower.await(
                        "the key is different",
                        () ->
                                findings(status(run(copy, options, "--settle", 1), 5, 6))
                                        .equals(planted));
            }

            follower.stop();
            primary.run("SET late 1");
            assertThat(
                            status(run(standby, pair, "--settle", 0, "--match", "late"), 6)
                                    .at("/findings/0/reason")
                                    .asText())
                    .contains("not caught up");
        }
    }

    private static String write(TestServers at, int round) throws IOException {
        int key = round % 300;
        return at.run(
                "INCR counter" + key,
                "SET session" + key + " a PX " + (1 + round % 50),
                "HSETEX fields" + key + " PX " + (1 + round % 50) + " FIELDS 1 f" + round + " v",
                (round / 300 % 2 == 0 ? "SET lock" + key + " held" : "DEL lock" + key),
                "JSON.SET document" + key + " $ [" + round + ".5]",
                round % 100 != 0 ? "PING" : "XADD events * f v",
                round % 100 != 0 ? "PING" : "XREADGROUP GROUP g c" + key + " STREAMS events >",
                round % 100 != 0 ? "PING" : "XREADGROUP GROUP g c" + key + " STREAMS events 0");
    }

    @Test
    void givenSlotsThatMigrateDuringTheScan_whenItEnds_thenEachKeyWasComparedOnce()
            throws Exception {
        try (TestServers moving = TestServers.ofDunlins(temp, 2)) {
            single.call("EVAL", "for i=1,1000 do redis.call('SET', 'k' .. i, i) end", 0);
            moving.clusterctl(0, "import", "--from", single.address());
            single.run("SET k1 changed", "DEL k2");
            moving.each("CONFIG", "RESETSTAT");

            var running =
                    CompletableFuture.supplyAsync(() ->
                            run(
                                    single,
                                    "--from",
                                    moving.address(),
                                    "--settle",
                                    0,
                                    "--keys-per-second",
                                    1000));
            Await.until(
                    "it scans",
                    () -> moving.at(0, "INFO", "commandstats").contains("cmdstat_scan"));
            moving.migrate(1, 0);

            JsonNode status = status(running.join(), 5);
            assertThat(findings(status))
                    .isEqualTo(Map.of("k1", "different VALUE", "k2", "different MISSING"));
            assertThat(status.get("keys").asInt()).isEqualTo(1000);
        }
    }

    @Test
    void givenOddKeysAndMoreDifferencesThanTheLimit_whenPrinted_thenTheOutputIsBoundedText()
            throws IOException {
        single.call("SET", "\u001b[2J\u00ff\n\" clusterctl check", 1);
        single.call("SET", "h".repeat(1 << 20), 1);

        assertThat(cluster.clusterctl(5, "compare", "--from", single.address(), "--settle", 0))
                .contains("\"\\x1b[2J\\xff\\x0a\\\" clusterctl check\"\n", "hhh\"...\n")
                .endsWith("DIFFERENT: 2 keys different, 0 undecided\n")
                .hasSizeLessThan(1000);
        JsonNode both = compare(5, single, cluster).get("findings");
        assertThat(both.at("/0/key/base64").asText()).startsWith("G1sySv8K");
        assertThat(both.at("/1/key").asText()).hasSize(1024);
        assertThat(both.at("/1/keyBytes").asInt()).isEqualTo(1 << 20);
        JsonNode first = compare(5, single, cluster, "--limit", 1);
        assertThat(first.get("findings")).hasSize(1);
        assertThat(first.get("stoppedAtLimit").asBoolean()).isTrue();
    }

    @Test
    void givenValues_whenCompared_thenNoneIsTouchedCompressedOrDumpedAboveTheLimit()
            throws IOException {
        for (TestServers each : List.of(single, cluster)) {
            each.run(
                    "TDIGEST.CREATE digest",
                    "TDIGEST.ADD digest 1 2 3",
                    "SETRANGE long 5000000 x",
                    "BF.RESERVE filter 0.001 2000000");
        }
        single.run("CONFIG SET maxmemory-policy allkeys-lfu lfu-log-factor 0", "SET cold 1");
        cluster.run("SET cold 1");
        String digest = single.run("TDIGEST.INFO digest");
        int frequency = Integer.parseInt(single.run("OBJECT FREQ cold"));

        JsonNode status = compare(6, single, cluster, "--whole-value-limit", 1);

        assertThat(findings(status)).containsOnlyKeys("filter");
        assertThat(status.at("/findings/0/reason").asText()).contains("--whole-value-limit");
        assertThat(Integer.parseInt(single.run("OBJECT FREQ cold"))).isLessThanOrEqualTo(frequency);
        assertThat(single.run("TDIGEST.INFO digest")).isEqualTo(digest);
        single.run("CONFIG SET maxmemory-policy noeviction");
    }

    @Test
    void givenAnotherDatabaseOrFewRights_whenCompared_thenTheOptionsChooseTheKeys()
            throws IOException {
        single.run("SET own:a 1", "SET secret 1", "SELECT 3", "SET own:a 3", "SELECT 0");
        cluster.run("SET own:a 3");
        Object[] login = withoutSizes(single, RIGHTS.replace("~*", "~own:*"));

        compare(0, single, cluster, "--database", 3);
        assertThat(cluster.clusterctl(7, "compare", "--from", single.address(), login))
                .contains("NOPERM", "docs/reference/clusterctl.md#compare", "--match");
        assertThat(compare(5, single, cluster, login, "--match", "own:*").get("different").asInt())
                .isEqualTo(2);
    }

    @Test
    void givenAPatternThatMatchesNothing_whenCompared_thenItMustBeAccepted() throws IOException {
        single.run("SET a 1");

        assertThat(cluster.clusterctl(4, "compare", "--from", single.address(), "--match", "b*"))
                .contains("matches no key", "--accept unmatched-patterns");
        assertThat(
                        compare(
                                        0,
                                        single,
                                        cluster,
                                        "--match",
                                        "b*",
                                        "--accept",
                                        "unmatched-patterns")
                                .at("/warnings/0")
                                .asText())
                .contains("no key", "--match");
    }

    @Test
    void givenNoSecondCopy_whenCompared_thenItIsRefused() {
        assertThat(cluster.clusterctl(4, "compare")).contains("has no replica");
        assertThat(cluster.clusterctl(2, "compare", "--from", "127.0.0.1:" + cluster.port(1)))
                .contains("both sides");
    }
}
