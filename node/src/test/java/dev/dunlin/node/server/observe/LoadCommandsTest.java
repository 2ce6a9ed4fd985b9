// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.observe;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// CLUSTER SLOT-STATS, CLUSTER SLOT-LOAD and HOTKEYS. The byte counts and the errors are those of Redis 8.8.
class LoadCommandsTest {
    private static final String FOO = "12182";

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    private RawConnection connect(String... directives) throws Exception {
        nodes.add(TestNodes.withAllSlots(dir, (Object[]) directives));
        return new RawConnection(nodes.getFirst().port());
    }

    private static String call(RawConnection c, String line) {
        return c.call(line.split(" ", -1));
    }

    @Test
    void givenSlotStatsEnabled_whenKeysAreUsed_thenEachSlotHasItsBytesTimeAndMemory()
            throws Exception {
        try (var c = connect("cluster-slot-stats-enabled", "yes")) {
            call(c, "SET foo bar");
            call(c, "GET foo");
            call(c, "MSET {a}1 x {a}2 y");
            c.call("SET", "{b}big", "x".repeat(100_000));

            assertThat(call(c, "CLUSTER SLOT-STATS SLOTSRANGE 12182 12182"))
                    .matches(
                            ".*key-count :1 .memory-bytes "
                                    + call(c, "MEMORY USAGE foo")
                                    + " .cpu-usec :\\d+ .network-bytes-in :53 .network-bytes-out :14]]]");
            assertThat(call(c, "CLUSTER SLOT-STATS ORDERBY memory-bytes LIMIT 1"))
                    .startsWith("[[:3300 ");
            assertThat(call(c, "CLUSTER SLOT-STATS ORDERBY key-count LIMIT 1"))
                    .startsWith("[[:15495 ")
                    .contains("network-bytes-in :48 ");
            assertThat(call(c, "CLUSTER SLOT-STATS ORDERBY cpu-usec LIMIT 1"))
                    .doesNotContain("cpu-usec :0");

            call(c, "CONFIG RESETSTAT");
            c.call("CONFIG", "SET", "cluster-slot-stats-enabled", "net");
            assertThat(call(c, "CLUSTER SLOT-STATS SLOTSRANGE 12182 12182"))
                    .isEqualTo(
                            "[[:12182 [$key-count :1 $network-bytes-in :0 $network-bytes-out :0]]]");
            assertThat(call(c, "CLUSTER SLOT-STATS ORDERBY cpu-usec"))
                    .isEqualTo("-ERR Unrecognized sort metric for ORDERBY.");
        }
    }

    @Test
    void givenNoDirective_whenSlotLoadWasRequested_thenPipelinesTransactionsAndScriptsCountOnce()
            throws Exception {
        try (var c = connect()) {
            call(c, "SET foo bar");
            assertThat(call(c, "CLUSTER SLOT-LOAD"))
                    .isEqualTo("[[:" + FOO + " :0 :0 :0 :0 :1 :0]]");

            c.send("GET foo\r\n".repeat(40));
            c.skipReplies(40);
            List.of("MULTI", "GET foo", "GET foo", "EXEC", "PING").forEach(line -> call(c, line));
            c.call(
                    "EVAL",
                    "redis.call('get', KEYS[1]) return redis.call('get', KEYS[1])",
                    "1",
                    "foo");

            assertThat(call(c, "CLUSTER SLOT-LOAD MEMORY"))
                    .matches("..:" + FOO + " :43 :[1-9]\\d* :\\d+ :387 :1 :[1-9]\\d*]]");
            assertThat(call(c, "CLUSTER SLOT-STATS SLOTSRANGE 12182 12182"))
                    .isEqualTo("[[:12182 [$key-count :1]]]");

            call(c, "CLUSTER DELSLOTS " + FOO);
            Await.until("the slot is gone", () -> call(c, "CLUSTER SLOT-LOAD").equals("[]"));
            call(c, "CLUSTER ADDSLOTS " + FOO);
            assertThat(call(c, "CLUSTER SLOT-LOAD")).startsWith("[[:" + FOO + " :0 ");
        }
    }

    @Test
    void givenAHotKeySession_whenKeysAreUsed_thenTheyAreRankedAndTheResultsOutliveIt()
            throws Exception {
        try (var c = connect()) {
            assertThat(call(c, "HOTKEYS GET")).isEqualTo(call(c, "GET none"));
            assertThat(call(c, "HOTKEYS START METRICS 2 CPU NET COUNT 3")).isEqualTo("+OK");
            List.of("SET foo bar", "GET foo", "MSET {a}1 x {a}2 y", "GET nokey")
                    .forEach(line -> call(c, line));

            assertThat(call(c, "HOTKEYS START METRICS 1 CPU"))
                    .isEqualTo("-ERR hotkey tracking session already in progress");
            assertThat(call(c, "HOTKEYS RESET")).endsWith("stop tracking first");
            assertThat(call(c, "HOTKEYS STOP")).isEqualTo("+OK");
            call(c, "GET foo");

            assertThat(call(c, "HOTKEYS GET"))
                    .startsWith(
                            "[[$tracking-active :0 $sample-ratio :1 $selected-slots [[:0 :16383]] $all-commands-all-slots-us :")
                    .contains("$total-net-bytes :148 $by-cpu-time-us [$")
                    .endsWith("$by-net-bytes [$foo :67 $nokey :29 ${a}1 :26]]]");
            assertThat(call(c, "HOTKEYS RESET")).isEqualTo("+OK");
            assertThat(call(c, "HOTKEYS GET")).isEqualTo(call(c, "GET none"));
        }
    }

    @Test
    void givenSlotsAndADuration_whenTheTimeIsOver_thenTheSessionHasStoppedWithKeysOfTheseSlots()
            throws Exception {
        try (var c = connect()) {
            c.send(
                    "HOTKEYS START METRICS 1 NET DURATION 1 SLOTS 3 12182 5 6\r\nSET foo bar\r\nSET x y\r\n");
            c.skipReplies(3);

            Await.until(
                    "the session ends",
                    () -> call(c, "HOTKEYS GET").contains("tracking-active :0"));

            assertThat(call(c, "HOTKEYS GET"))
                    .contains("[[:5 :6] [:12182]]", "$net-bytes-all-commands-selected-slots :36 ")
                    .endsWith("$by-net-bytes [$foo :36]]]");
        }
    }

    @Test
    void givenWrongOptions_whenASessionIsStarted_thenEachHasItsError() throws Exception {
        try (var c = connect()) {
            Map.of(
                            "foo 1 cpu", "METRICS parameter is required",
                            "metrics 3 cpu net cpu", "METRICS count must be > 0 and <= 2",
                            "metrics 2 cpu",
                                    "METRICS count does not match number of metric types provided",
                            "metrics 2 net net", "METRICS NET defined more than once!",
                            "metrics 1 foo", "METRICS no valid metrics passed. Supported: CPU|NET",
                            "metrics 1 cpu net", "syntax error",
                            "metrics 1 cpu count 65", "COUNT must be between 1 and 64",
                            "metrics 1 cpu slots 2 1", "not enough slot numbers provided",
                            "metrics 1 cpu slots 2 1 1", "duplicate slot number",
                            "metrics 1 cpu slots 1 1 slots 1 2",
                                    "SLOTS parameter already specified")
                    .forEach((options, error) ->
                            assertThat(call(c, "HOTKEYS START " + options))
                                    .isEqualTo("-ERR " + error));
        }
    }

    @Test
    void givenALineEndInTheZone_whenInfoIsRead_thenItStaysOnOneLine() throws Exception {
        try (var c = connect()) {
            c.call("CONFIG", "SET", "availability-zone", "a\r\nrole:slave");

            assertThat(call(c, "INFO server")).contains("availability_zone:a  role:slave\r\n");
        }
    }

    @Test
    void givenManyKeys_whenTheirMemoryIsMeasured_thenItTakesSeveralSlicesWithTheSameResult()
            throws Exception {
        try (var c = connect("slowlog-log-slower-than", "0", "slowlog-max-len", "1000")) {
            int keys = 5_000;
            c.send(
                            IntStream.range(0, keys)
                                    .mapToObj(i -> "SET k" + i + " v\r\n")
                                    .collect(joining()))
                    .skipReplies(keys);
            c.send("MULTI\r\nCLUSTER SLOT-LOAD MEMORY\r\n").skipReplies(2);
            String atOnce = call(c, "EXEC");
            call(c, "SLOWLOG RESET");

            assertThat("[" + call(c, "CLUSTER SLOT-LOAD MEMORY") + "]").isEqualTo(atOnce);
            assertThat(call(c, "SLOWLOG GET -1").split("SLOT-LOAD", -1)).hasSizeGreaterThan(2);
        }
    }

    @Test
    void givenASlowCommand_whenAskedWithUsers_thenOnlyThoseWhoMayListUsersLearnItsUser()
            throws Exception {
        try (var c = connect("slowlog-log-slower-than", "0")) {
            call(c, "ACL SETUSER jobs on nopass +@all -acl|users");
            call(c, "AUTH jobs x");
            call(c, "PING");
            assertThat(call(c, "SLOWLOG GET 1 WITHUSERS")).contains("[$PING]").endsWith(" $ $]]");

            call(c, "PING");
            assertThat(TestNodes.ask(nodes.getFirst(), "SLOWLOG", "GET", "1", "WITHUSERS"))
                    .endsWith(" $ $jobs]]");
        }
    }
}
