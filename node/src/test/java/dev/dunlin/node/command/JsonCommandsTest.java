// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.node.testkit.SnapshotFiles;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What JSON commands do beyond Redis, and their limits. `RecordedRepliesTest` has the replies of Redis.
@CheckedNodes
class JsonCommandsTest {
    private static final String MEBIBYTE = "\"" + "x".repeat(1 << 20) + "\"";

    @AutoClose private final CommandHarness node = new CommandHarness(false);
    private final Client client = node.client();

    private String call(String line) {
        return node.call(client, line.split(" ", -1)).string();
    }

    private static String nested(int levels) {
        return "[".repeat(levels) + "]".repeat(levels);
    }

    private static String array(String element, int size) {
        return "[" + String.join(",", Collections.nCopies(size, element)) + "]";
    }

    private void assertRefused(String line, String error) {
        String before = call("JSON.GET j");
        node.takeLog();
        assertThat(call(line)).contains(error);
        assertThat(call("JSON.GET j")).isEqualTo(before);
        assertThat(node.takeLog()).isEmpty();
    }

    @Test
    void givenTtlOptions_whenSet_thenTheLogHasOnlyWhatRedisKnows() {
        List<String> log = new ArrayList<>();
        call("SET first 1");
        node.onRecord = record -> log.add(String.join(" ", record));

        call("JSON.SET j $ {} NX EX 10");
        call("JSON.SET j $ {} NX EX 20");
        call("JSON.SET j $ {\"a\":[128.25]} KEEPTTL FPHA FP16");

        assertThat(log)
                .containsExactly(
                        "MULTI",
                        "JSON.SET j $ {}",
                        "PEXPIREAT j " + (node.nowMs + 10_000),
                        "EXEC",
                        "JSON.SET j $ {\"a\":[128.25]}");
        assertThat(call("JSON.GET j a")).isEqualTo("[128.25]");
        call("JSON.SET j $ {}");
        assertThat(call("TTL j")).isEqualTo("10");
        call("JSON.SET j $.a 1 PX 50");
        assertRefused("JSON.SET j $ 1 EX 0", "invalid expire time");
        assertRefused("JSON.SET j $ 1 EX 1 KEEPTTL", "syntax error");
        node.nowMs += 51;
        assertThat(call("JSON.GET j")).isEqualTo("nil");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET j $.a",
                "SET j $.b",
                "MERGE j $.a",
                "MSET j $.c 1 j $.a",
                "ARRAPPEND j $.a"
            })
    void givenTooManyLevels_whenWritten_thenOnlyAPrimaryMay(String command) {
        call("JSON.SET j $ {\"a\":" + nested(126) + "}");
        String line = "JSON." + command + " " + nested(command.startsWith("ARR") ? 126 : 127);
        assertRefused(line, "at most 127 levels");

        client.fromPrimary(true);
        assertThat(call(line)).doesNotContain("ERR");
        assertThat(node.call(client, "RESTORE", "copy", "0", call("DUMP j")).text())
                .isEqualTo("OK");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET j $.*",
                "MERGE j $.*",
                "MSET k $ 1 j $.*",
                "ARRAPPEND j $.*",
                "STRAPPEND j $..*"
            })
    void givenManyMatches_whenTheDocumentWouldBeTooLarge_thenNothingChanges(String command) {
        call("JSON.SET j $ " + array("[\"\"]", 65));
        assertRefused("JSON." + command + " " + MEBIBYTE, "at most 64 MiB");
    }

    @Test
    void givenAPrimary_whenItsDocumentIsLargerThanAClientsMayBe_thenItIsAppliedAndCanShrink() {
        call("JSON.SET j $ " + array("0", 65));
        client.fromPrimary(true);
        assertThat(call("JSON.SET j $.* " + MEBIBYTE)).isEqualTo("OK");

        client.fromPrimary(false);
        assertThat(call("JSON.ARRAPPEND j . 1")).contains("at most 64 MiB");
        assertThat(call("JSON.SET j $.* 0")).isEqualTo("OK");
        assertThat(Long.parseLong(call("MEMORY USAGE j"))).isLessThan(1000);
    }

    @Test
    void givenAnErrorAtALaterMatch_whenChanged_thenTheEarlierOnesStay() {
        call("JSON.SET j $ [1,9223372036854775806,[1,2],[],1e308]");
        assertRefused("JSON.NUMINCRBY j $.* 2", "numeric overflow");
        assertRefused("JSON.NUMINCRBY j $[1,0,1] 1", "numeric overflow");
        assertRefused("JSON.NUMMULTBY j $.* 2.5", "not a number");
        assertRefused("JSON.ARRINSERT j $.* 1 0", "out of bounds");
    }

    @Test
    void givenAnOverflowFromAnOlderRedis_whenReplicated_thenItWrapsAsThere() {
        client.fromPrimary(true);
        call("JSON.SET j $ [9223372036854775807,2]");
        assertThat(call("JSON.NUMINCRBY j $.* 1")).isEqualTo("[-9223372036854775808,3]");
        assertThat(call("JSON.NUMPOWBY j $.* 5")).isEqualTo("[0,243]");
    }

    @Test
    void givenAPathThatRepeatsALongArray_whenElementsWouldMove_thenItIsRefused() {
        call("JSON.SET j $ [" + array("0", 200_000) + "]");
        assertRefused("JSON.ARRPOP j $" + array("0", 10_000) + " 0", "steps");
    }

    @Test
    void givenAPathThatRepeatsALargeMatch_whenEachWouldBeListed_thenItIsRefused() {
        call("JSON.SET j $ [" + array("0", 200_000) + ",\"" + "x".repeat(1 << 20) + "\"]");

        assertRefused("JSON.OBJKEYS j $" + array("0", 1000), "steps");
        assertRefused("JSON.RESP j $" + array("1", 1000), "steps");
        client.resp3(true);
        assertRefused("JSON.GET j FORMAT EXPAND $" + array("1", 1000), "steps");
    }

    @Test
    void givenAnExpressionThatRe2ReadsOtherwise_whenAFilterHasIt_thenItIsAnError() {
        call("JSON.SET j $ [\"a\"]");

        assertThat(node.call(client, "JSON.DEL", "j", "$[?(@=~'a{ 1 }')]").string())
                .contains("spaces in a count");
        assertRefused("JSON.DEL j $[?(@=~'[a-z--b]')]", "operations on classes");
    }

    @Test
    void givenALimitAfterSomeKeys_whenReadInATransaction_thenTheReplyIsOnlyTheError() {
        call("JSON.SET j $ " + array("0", 200_000));
        call("MULTI");
        call("JSON.MGET " + "j ".repeat(200) + "$.*.none");
        call("PING");
        assertThat(node.call(client, "EXEC").toString())
                .startsWith("*[-ERR the JSON path needs more than")
                .endsWith(", +PONG]");
    }

    @Test
    void givenARunningSnapshot_whenDocumentsChange_thenItHasTheirOldState() {
        Seeds.forEach(
                200,
                random -> {
                    IntStream.range(0, 10)
                            .forEach(_ -> node.call(client, JsonGenerator.next(random)));
                    String before = call("DEBUG DIGEST");
                    var snapshot =
                            KeyspaceSnapshot.begin(
                                    node.keyspace,
                                    SnapshotFiles.form(DataFormat.COMMON),
                                    node.nowMs,
                                    () -> {});
                    IntStream.range(0, 10)
                            .forEach(_ -> node.call(client, JsonGenerator.next(random)));
                    var file = new ByteArrayOutputStream();
                    while (!snapshot.ended()) {
                        ByteBuf slice = snapshot.next(1 << 16);
                        assertThat(snapshot.failure()).isNull();
                        if (slice != null) {
                            file.writeBytes(ByteBufUtil.getBytes(slice));
                            slice.release();
                        }
                    }
                    snapshot.close();

                    call("FLUSHALL");
                    var loader = new KeyspaceLoader(node.keyspace, node.context.values());
                    var limits =
                            new RdbLimits(
                                    RdbLimits.STRING_BYTES_MAX, CommandHarness.DATABASES, true);
                    SnapshotFiles.load(file.toByteArray(), loader, limits, 1 << 16, 100);
                    assertThat(call("DEBUG DIGEST")).hasSize(40).isEqualTo(before);
                });
    }

    @Test
    void givenAWideObjectAndALongArray_whenHalfIsDeleted_thenTheRestIsFound() {
        String members =
                IntStream.range(0, 50_000)
                        .mapToObj(i -> "\"m" + i + "\":" + i % 2)
                        .collect(Collectors.joining(","));
        call("JSON.SET j $ [{" + members + "}," + array("0,1", 25_000) + "]");

        assertThat(call("JSON.DEL j $.*[?(@==0)]")).isEqualTo("50000");
        assertThat(call("JSON.GET j $.*.*")).isEqualTo(array("1", 50_000));
        assertThat(call("JSON.GET j $[0]['m1','m2','m49999']")).isEqualTo("[1,1]");
    }

    @Test
    void givenTheLastChildOfTheRoot_whenDeleted_thenTheKeyIsGone() {
        call("JSON.SET j $ [1,2]");
        assertThat(call("JSON.DEL j $[0,0]")).isEqualTo("1");
        assertThat(call("JSON.DEL j $[0]")).isEqualTo("1");
        assertThat(call("EXISTS j")).isEqualTo("0");
    }

    @Test
    void givenNestedArrays_whenAnEarlierReleaseHasChangedThem_thenEachIsFoundByItsRoute() {
        client.fromPrimary(true);
        call("JSON.SET j $ [[[1],[2]]]");
        call("JSON.ARRINSERT j $..* 0 []");
        assertThat(call("JSON.GET j")).isEqualTo("[[[[]],[[],1],[2]]]");
        call("JSON.ARRINSERT j $..* 0 7");
        assertThat(call("JSON.GET j")).isEqualTo("[[7,[7,[]],[7,[],1],[2]]]");
    }

    @Test
    void givenAFormat_whenPopped_thenTheLogOmitsIt() {
        call("JSON.SET j $ [1,true]");
        client.resp3(true);
        assertThat(node.call(client, "JSON.ARRPOP", "j", "FORMAT", "EXPAND", "$"))
                .hasToString("*[#t]");
        assertThat(node.takeLog().getLast()).endsWith("JSON.ARRPOP j $");
    }

    @Test
    void givenRightsAndEvents_whenJsonIsUsed_thenTheyApply(@TempDir Path folder) throws Exception {
        try (Node server = TestNodes.ready(folder, "notify-keyspace-events Kdg");
                var listener = new RespConnection(server.port());
                var user = new RespConnection(server.port())) {
            listener.call("SUBSCRIBE", "__keyspace@0__:j");
            user.call("ACL", "SETUSER", "app", "on", "nopass", "~j", "%R~other", "+@json");
            user.call("AUTH", "app", "any");

            assertThat(user.call("GET", "j").text()).startsWith("NOPERM");
            assertThat(user.call("JSON.MGET", "j", "secret", "$").text()).startsWith("NOPERM");
            assertThat(user.call("JSON.GET", "other").text()).isEqualTo("nil");
            assertThat(user.call("JSON.DEBUG", "HELP").elements()).hasSize(2);
            user.call("JSON.SET", "j", "$", "[1]", "EX", "1000");
            user.call("JSON.DEL", "j", "$.none");
            user.call("JSON.NUMINCRBY", "j", "$[0]", "1");
            user.call("JSON.FORGET", "j");
            user.call("JSON.MSET", "j", "$", "1");

            for (String event :
                    List.of("json.set", "expire", "json.numincrby", "json.del", "json.mset")) {
                assertThat(listener.read().strings()).endsWith(event);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"19.99", "\"owner-1\"", "2", "true"})
    void givenAScalarRoot_whenDeletedWithAFilter_thenNothingChanges(String scalar) {
        call("JSON.SET j $ " + scalar);
        assertThat(call("JSON.DEL j $[?(@==" + scalar + ")]")).isEqualTo("0");
        assertThat(call("JSON.DEL j $..[?($.b!=@..a)]")).isEqualTo("0");
        assertThat(call("JSON.GET j")).isEqualTo(scalar);
    }

    @Test
    void givenHalfOfTheLimit_whenItIsReplaced_thenItCountsOnce() {
        call("JSON.SET j $ " + array("{\"a\":0}", 33));
        call("JSON.SET j $.*.a " + MEBIBYTE);

        assertThat(call("JSON.SET j $.*.a " + MEBIBYTE)).isEqualTo("OK");
        assertThat(call("JSON.MSET j $[0].b 1 j $.*.a " + MEBIBYTE)).isEqualTo("OK");
        assertThat(call("JSON.MERGE j $.* {\"a\":" + MEBIBYTE + "}")).isEqualTo("OK");
        assertThat(call("JSON.MERGE j $.* {\"b\":" + MEBIBYTE + "}")).contains("at most 64 MiB");
    }

    /// A search of the whole document for each path would exceed the limit of work.
    @Test
    void givenALargeDocument_whenManyPathsVisitLittle_thenTheRestCostsNoWork() {
        call("JSON.SET j $ {\"meta\":{\"x\":1},\"items\":" + array("0", 200_000) + "}");
        assertThat(call("JSON.MSET" + " j $.meta..x 2".repeat(600))).isEqualTo("OK");
    }

    @Test
    void givenALongName_whenManyPathsPassIt_thenItCountsAsWork() {
        call("JSON.SET j $ {\"" + "x".repeat(1 << 20) + ",\":" + array("0", 300) + "}");
        assertRefused("JSON.MSET j $.*.* 1", "steps");
    }
}
