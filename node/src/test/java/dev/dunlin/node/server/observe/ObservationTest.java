// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.observe;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a node reports about its own speed: slow log, latency events and INFO.
class ObservationTest {
    /// What Redis 7.2 has and 7.0 has not, then what came even later or is ours.
    private static final List<String> LATER_FIELDS =
            List.of(
                    Words.of(
                            "dunlin_commit primary_port_clients replica_port_clients sentinel_port_clients cross_slot_commands repeated_requests mem_receipts receipts internal_errors audit_records_dropped total_blocking_keys total_blocking_keys_on_nokey"
                                    + " eventloop_cycles eventloop_duration_sum eventloop_duration_cmd_sum instantaneous_eventloop_cycles_per_sec"
                                    + " instantaneous_eventloop_duration_usec acl_access_denied_auth acl_access_denied_cmd acl_access_denied_key"
                                    + " acl_access_denied_channel acl_access_denied_db listener0 pubsub_clients watching_clients"
                                    + " clients_waiting_for_memory clients_memory_room process_memory_limit maxmemory_fitting maxmemory_effective"
                                    + " total_watched_keys expired_subkeys evicted_scripts file_checks file_damages file_awaiting_repair"
                                    + " file_failed_writes"
                                    + " set_aside_in_progress set_aside_last_status"
                                    + " total_divergences total_older_primaries repl_spill_bytes client_query_buffer_limit_disconnections"
                                    + " client_output_buffer_limit_disconnections module availability_zone dunlin_version"));

    @TempDir private Path dir;
    @AutoClose private Node node;
    @AutoClose private RawConnection c;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir, "enable-debug-command", "yes");
        c = new RawConnection(node.port());
    }

    @Test
    void givenDataBeforeTheFirstTick_whenInfoIsRead_thenItIsNoStartupMemory() throws Exception {
        c.call("SETRANGE", "large", "2000000", "x");
        c.call("SAVE");
        c.close();
        node.close();
        node = TestNodes.ready(dir, "hz", "1");
        c = new RawConnection(node.port());
        c.call("SET", "brief", "1", "PX", "1");
        Await.until("a tick has deleted it", () -> c.call("DBSIZE").equals(":1"));

        assertThat(Long.parseLong(TestNodes.info(node, "used_memory_dataset")))
                .isGreaterThan(2_000_000);
    }

    @Test
    void givenThresholdZero_whenCommandsArePipelined_thenEachIsLoggedWithItsArguments() {
        c.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
        c.call("SLOWLOG", "RESET");
        c.send("SET a 1\r\nGET a\r\nGET nosuch\r\n");
        c.skipReplies(3);
        assertThat(c.call("SLOWLOG", "GET", "3"))
                .matches(
                        "\\[\\[:\\d+ :\\d+ :\\d+ \\[\\$GET \\$nosuch] \\$127.0.0.1:\\d+ \\$]"
                                + " \\[:\\d+ :\\d+ :\\d+ \\[\\$GET \\$a] \\$127.0.0.1:\\d+ \\$]"
                                + " \\[:\\d+ :\\d+ :\\d+ \\[\\$SET \\$a \\$1] .*]]");
    }

    @Test
    void givenSlowCommandInAPipeline_whenLogged_thenItIsThatOneAndNoOther() {
        c.call("CONFIG", "SET", "slowlog-log-slower-than", "100000");
        c.call("CONFIG", "SET", "latency-monitor-threshold", "100");
        // A pause of the process can make another command slow too, but not every time.
        Await.until(
                "only one command is logged",
                () -> {
                    c.call("SLOWLOG", "RESET");
                    c.call("LATENCY", "RESET");
                    c.send(
                            "SET a 1\r\n".repeat(20)
                                    + "DEBUG SLEEP 0.15\r\n"
                                    + "GET a\r\n".repeat(20));
                    c.skipReplies(41);
                    return c.call("SLOWLOG", "LEN").equals(":1");
                });
        assertThat(c.call("SLOWLOG", "GET")).contains("[$DEBUG $SLEEP $0.15]");
        assertThat(c.call("LATENCY", "LATEST")).startsWith("[[$command :");
        assertThat(c.call("LATENCY", "HISTORY", "command")).matches("\\[\\[:\\d+ :\\d{3,}]]");
        assertThat(c.call("LATENCY", "GRAPH", "command")).startsWith("$command - high ");
        assertThat(c.call("LATENCY", "DOCTOR")).contains("1. command: 1 latency spikes");
        assertThat(c.call("LATENCY", "RESET")).isEqualTo(":1");
    }

    @Test
    void givenSlowCommandInATransaction_whenLogged_thenItIsThatOne() {
        c.call("CONFIG", "SET", "slowlog-log-slower-than", "100000");
        // A pause of the process can make another command slow too, but not every time.
        Await.until(
                "only one command is logged",
                () -> {
                    c.call("SLOWLOG", "RESET");
                    c.send("MULTI\r\nSET a 1\r\nDEBUG SLEEP 0.15\r\nGET a\r\nEXEC\r\n");
                    c.skipReplies(5);
                    return c.call("SLOWLOG", "LEN").equals(":1");
                });
        assertThat(c.call("SLOWLOG", "GET")).contains("[$DEBUG $SLEEP $0.15]");
    }

    @Test
    void givenLongCommand_whenLogged_thenItIsCut() {
        c.call("CONFIG", "SET", "slowlog-log-slower-than", "0", "slowlog-max-len", "2");
        c.call("SET", "k", "x".repeat(200));
        List<String> many = new ArrayList<>(List.of("DEL"));
        for (int i = 0; i < 40; i++) {
            many.add("k" + i);
        }
        c.call(many.toArray(new String[0]));
        String log = c.call("SLOWLOG", "GET");
        assertThat(log).contains("$" + "x".repeat(128) + "... (72 more bytes)");
        assertThat(log).contains("$k29 $... (10 more arguments)]");
        assertThat(c.call("SLOWLOG", "LEN")).isEqualTo(":2");
    }

    @Test
    void givenAnAvailabilityZone_whenClientsConnect_thenTheyAreTold() {
        assertThat(c.call("HELLO", "2")).doesNotContain("availability_zone");
        c.call("CONFIG", "SET", "availability-zone", "rack 7");
        assertThat(c.call("HELLO", "2")).endsWith("$availability_zone $rack 7]");
        assertThat(c.call("INFO", "server")).contains("\r\navailability_zone:rack 7\r\n");
        c.call("CONFIG", "SET", "availability-zone", "");
    }

    @Test
    void givenPasswords_whenTheirCommandsAreLogged_thenTheyAreLeftOut() {
        c.call("CONFIG", "SET", "commandlog-execution-slower-than", "0");
        c.call("SLOWLOG", "RESET");
        c.call("AUTH", "me", "hidden");
        c.call("HELLO", "2", "AUTH", "me", "hidden", "SETNAME", "shown");
        c.call("CONFIG", "SET", "masterauth", "hidden", "slowlog-max-len", "20");
        c.call("CONFIG", "SET", "primaryauth", "hidden");
        c.call("CONFIG", "SET", "tls-key-file-pass", "hidden");
        c.call("CONFIG", "SET", "masterauth", "with", "hidden");
        c.call("MULTI");
        c.call("CONFIG", "SET", "masteruser", "hidden");
        c.call("EXEC");
        c.call("ACL", "GETUSER", "hidden");
        // There is no such key, so nothing is sent.
        String port = Integer.toString(node.port());
        c.call(Words.of("MIGRATE 127.0.0.1 {} {} 0 1 AUTH2 me hidden KEYS a", port, ""));
        assertThat(c.call("COMMANDLOG", "GET", "-1", "slow"))
                .doesNotContain("hidden")
                .contains("[$AUTH $(redacted) $(redacted)]")
                .contains("[$HELLO $2 $AUTH $(redacted) $(redacted) $SETNAME $shown]")
                .contains("[$CONFIG $SET $masterauth $(redacted) $slowlog-max-len $20]")
                .contains("$AUTH2 $(redacted) $(redacted) $KEYS $a]");
    }

    @Test
    void givenLargeRequestAndReply_whenLogged_thenTheirSizesAreThoseOnTheWire() {
        String value = "x".repeat(3 << 20);
        int bulkBytes = "$3145728\r\n\r\n".length() + value.length();
        c.call("SET", "small", "1");
        c.call("SET", "k", value);
        c.call("GET", "k");
        c.call("EVAL", "return #redis.call('GET', 'k')", "0");
        assertThat(c.call("COMMANDLOG", "LEN", "large-request")).isEqualTo(":1");
        assertThat(c.call("COMMANDLOG", "GET", "-1", "large-request"))
                .contains(":" + ("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n".length() + bulkBytes))
                .contains(" [$SET $k $xxx");
        assertThat(c.call("COMMANDLOG", "GET", "-1", "large-reply"))
                .matches(
                        "\\[\\[:1 :\\d+ :%1$d \\[\\$GET \\$k] \\$127.0.0.1:\\d+ \\$] \\[:0 :\\d+ :%1$d .*]]"
                                .formatted(bulkBytes));
        c.call("CONFIG", "SET", "commandlog-large-reply-max-len", "1");
        assertThat(c.call("COMMANDLOG", "LEN", "large-reply")).isEqualTo(":1");
        assertThat(c.call("COMMANDLOG", "RESET", "large-reply")).isEqualTo("+OK");
        assertThat(c.call("COMMANDLOG", "LEN", "large-reply")).isEqualTo(":0");
        assertThat(c.call("COMMANDLOG", "LEN", "large-request")).isEqualTo(":1");
    }

    @Test
    void givenBlockedCommand_whenItGetsItsElement_thenItIsLoggedOnce() {
        try (var blocked = new RawConnection(node.port());
                var monitor = new RawConnection(node.port())) {
            c.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
            blocked.send("BLPOP list 0\r\n");
            Await.until(
                    "it is blocked", () -> c.call("INFO", "clients").contains("blocked_clients:1"));
            assertThat(c.call("INFO", "clients"))
                    .contains("\r\nclients_in_timeout_table:0\r\n")
                    .contains("\r\ntotal_blocking_keys:1\r\n");
            monitor.call("MONITOR");
            c.call("SLOWLOG", "RESET");
            c.call("RPUSH", "list", "a");
            blocked.reply();
            assertThat(c.call("SLOWLOG", "GET")).containsOnlyOnce("$BLPOP");
            assertThat(monitor.reply()).contains("\"RPUSH\"");
            c.call("PING");
            assertThat(monitor.reply()).contains("\"PING\"");
        }
    }

    @Test
    void givenCommands_whenTheirLatencyIsAskedFor_thenAllCallsAreInIt() {
        c.send("SET a 1\r\n".repeat(1000));
        c.skipReplies(1000);
        assertThat(c.call("LATENCY", "HISTOGRAM", "set"))
                .matches("\\[\\$set \\[\\$calls :1000 \\$histogram_usec \\[.*:1000]]]");
        assertThat(c.call("INFO", "latencystats"))
                .containsPattern(
                        "latency_percentiles_usec_set:p50=\\d+\\.\\d{3},p99=\\d+\\.\\d{3},p99\\.9=");
        assertThat(c.call("INFO", "commandstats"))
                .containsPattern("cmdstat_set:calls=1000,usec=[1-9]\\d*,usec_per_call=");
        c.call("CONFIG", "RESETSTAT");
        assertThat(c.call("LATENCY", "HISTOGRAM", "set")).isEqualTo("[]");
    }

    @Test
    void givenCommandsThatTakeTurnsInAPipeline_whenTheirLatencyIsAskedFor_thenEachHasItsOwnCalls() {
        c.send("GET a\r\nGET a\r\nGET a\r\nINCR n\r\nSET a 1\r\nSET a 2\r\nGET a\r\n".repeat(100));
        c.skipReplies(700);
        assertThat(c.call("LATENCY", "HISTOGRAM", "get")).contains("$calls :400 ");
        assertThat(c.call("LATENCY", "HISTOGRAM", "incr")).contains("$calls :100 ");
        assertThat(c.call("LATENCY", "HISTOGRAM", "set")).contains("$calls :200 ");
    }

    @Test
    void givenMonitor_whenOthersRunCommands_thenItSeesThemAsRedisShowsThem() throws Exception {
        try (var redis = RedisServer.below(dir);
                var ours = new RawConnection(node.port());
                var theirs = new RawConnection(redis.port());
                var atOurs = new RawConnection(node.port());
                var atTheirs = new RawConnection(redis.port())) {
            assertThat(ours.call("MONITOR")).isEqualTo(theirs.call("MONITOR"));
            String[][] commands = {
                {"SET", "a", "x y\"\\\r\n\t\u0007\b\u0001\u00ff"},
                {"SELECT", "1"},
                {"GET", "a"},
                {"CONFIG", "SET", "maxmemory", "0"},
                {"NOSUCH"},
                {"MULTI"},
                {"INCR", "n"},
                {"EXEC"},
                {"EVAL", "return redis.call('GET', KEYS[1])", "1", "a"},
                {"HELLO", "2", "AUTH", "default", "secret", "SETNAME", "x"},
                {"MIGRATE", "127.0.0.1", "1", "", "0", "9", "AUTH", "secret", "KEYS", "none"},
                {"MIGRATE", "127.0.0.1", "1", "none", "0", "9", "AUTH2", "somebody", "secret"},
                {"PING"}
            };
            for (String[] command : commands) {
                atOurs.call(command);
                atTheirs.call(command);
            }
            for (int i = 0; i < commands.length - 2; i++) {
                assertThat(shown(ours.reply())).isEqualTo(shown(theirs.reply()));
            }
        }
    }

    private static String shown(String line) {
        return line.replaceAll("^\\+\\d+\\.\\d{6} \\[(\\d) (?:127.0.0.1:\\d+|(lua))]", "$1$2");
    }

    @Test
    void givenInfo_whenComparedWithRedis_thenNoFieldIsMissingAndTheOrderIsTheSame()
            throws Exception {
        try (var redis = RedisServer.below(dir)) {
            redis.ask("SET", "k", "v");
            redis.ask("NOSUCH");
            ask(node, "SET", "k", "v");
            ask(node, "NOSUCH");
            for (String section : List.of("default", "all", "everything", "server", "modules")) {
                List<String> theirs = fields(redis.ask("INFO", section));
                List<String> ours = fields(ask(node, "INFO", section).substring(1));
                ours.removeAll(LATER_FIELDS);
                ours.removeIf(name -> name.matches("# Hotkeys|# Keysizes|db0_distrib_.*"));
                ours.removeIf(name -> name.matches("# Stalls|stalls?_.*|total_stalls|gc_.*"));
                assertThat(ours).as(section).isEqualTo(theirs);
            }
        }
        assertThat(ask(node, "INFO"))
                .containsSubsequence(
                        "\r\n\r\n# CPU", "# Hotkeys", "# Modules", "# Keyspace", "# Keysizes");
    }

    @Test
    void givenFewKeys_whenMemoryAndLoopAreAskedFor_thenNothingLooksWrong() {
        c.call("SET", "k", "v");

        assertThat(c.call("INFO", "memory"))
                .containsPattern("\r\nmem_fragmentation_ratio:1\\.[01]");
        Await.until(
                "a tick has measured", 10_000, () -> !info(node, "eventloop_cycles").equals("0"));
        assertThat(c.call("INFO", "stats"))
                .containsPattern("\r\neventloop_duration_sum:[1-9]")
                .containsPattern("\r\neventloop_duration_cmd_sum:[1-9]");
    }

    @Test
    void givenBuiltInModules_whenAToolLooksForThem_thenTheyHaveTheNamesOfRedis() {
        String modules =
                "[[$name $bf $ver :20802 $path $ $args []] [$name $vectorset $ver :1 $path $ $args []]"
                        + " [$name $ReJSON $ver :80800 $path $ $args []]]";
        assertThat(c.call("MODULE", "LIST")).isEqualTo(modules);
        assertThat(c.call("HELLO", "2")).endsWith("$modules " + modules + "]");
        assertThat(c.call("INFO", "modules"))
                .contains("\nmodule:name=bf,ver=20802,", "\nmodule:name=vectorset,ver=1,");
        assertThat(c.call("COMMAND", "LIST", "FILTERBY", "MODULE", "bf").toLowerCase(Locale.ROOT))
                .contains("$bf.add", "$cf.add", "$cms.query", "$topk.add", "$tdigest.add")
                .doesNotContain("$vadd", "$get");
        assertThat(
                        c.call("COMMAND", "LIST", "FILTERBY", "MODULE", "VectorSet")
                                .toLowerCase(Locale.ROOT))
                .contains("$vadd")
                .doesNotContain("$bf.add");
        assertThat(c.call("COMMAND", "LIST", "FILTERBY", "MODULE", "ReJSON")).contains("$json.get");
    }

    @Test
    void givenFieldTtls_whenInfoIsAsked_thenSubexpiryCountsTheHashes() {
        c.call("HSET", "h", "a", "1", "b", "2");
        c.call("HSET", "plain", "a", "1");
        c.call("HEXPIRE", "h", "1000", "FIELDS", "2", "a", "b");
        assertThat(c.call("INFO", "keyspace"))
                .contains("db0:keys=2,expires=0,avg_ttl=0,subexpiry=1\r\n");

        c.call("DEL", "h");
        assertThat(c.call("INFO", "keyspace")).contains(",subexpiry=0\r\n");
    }

    @Test
    void givenLazilyFreedObjects_whenStatisticsAreReset_thenTheirCountIsZero() {
        ask(node, "DEBUG", "POPULATE", "1000");
        ask(node, "FLUSHDB", "ASYNC");
        Await.until("the keys are freed", () -> !info(node, "lazyfreed_objects").equals("0"));

        // The rest of the database may be freed after a reset.
        Await.until(
                "the count is reset",
                () -> {
                    ask(node, "CONFIG", "RESETSTAT");
                    return info(node, "lazyfreed_objects").equals("0");
                });
    }

    @Test
    void givenASlowlogOfAllCommands_whenItIsTurnedOff_thenThatCommandIsNotLogged() {
        c.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
        c.call("SLOWLOG", "RESET");

        c.call("CONFIG", "SET", "slowlog-log-slower-than", "-1");

        assertThat(c.call("SLOWLOG", "GET")).contains("$RESET").doesNotContain("$CONFIG");
    }

    private static List<String> fields(String info) {
        List<String> names = new ArrayList<>();
        for (String line : info.lines().toList()) {
            String name = line.startsWith("#") ? line : line.replaceAll(":.*", "");
            // The servers have run different commands.
            if (!name.isEmpty()
                    && !name.startsWith("cmdstat_")
                    && !name.startsWith("latency_percentiles_usec_")) {
                names.add(name);
            }
        }
        return names;
    }
}
