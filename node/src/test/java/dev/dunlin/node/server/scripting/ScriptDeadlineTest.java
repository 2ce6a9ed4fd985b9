// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.scripting;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Code of users that does not end: other clients can stop it, and so can a shutdown.
@ExpectedErrors({"exiting without saving", "function library cannot be used", "the node on port"})
class ScriptDeadlineTest {
    private static final String HALF_WRITTEN =
            "EVAL \"redis.call('SET', 'half', 1) redis.call('SET', 'other', 1)"
                    + " redis.log(redis.LOG_WARNING, 'half is written') while true do end\" 0\r\n";

    private static final List<String> ENDLESS =
            List.of(
                    "while true do pcall(function() while true do end end) end",
                    "xpcall(error, function() while true do end end)",
                    "return tostring(setmetatable({}, {__tostring = function() while true do end end}))",
                    "while true do coroutine.resume(coroutine.create(function() while true do end end)) end",
                    "coroutine.wrap(function() while true do redis.call('GET', 'long') end end)()",
                    "local function f() return 1 + f() end while true do coroutine.resume(coroutine.create(f)) end",
                    "local function f() return f() end return f()",
                    "local function f() return f() end coroutine.wrap(f)()",
                    "coroutine.wrap(function() repeat until false end)()",
                    "for _ in coroutine.wrap(function() while true do coroutine.yield(1) end end) do end",
                    "table.sort({3, 2, 1}, function() while true do end end)",
                    "load(function() while true do end end)",
                    "local s = 'return 1' .. ('+a'):rep(3e3) while true do loadstring(s) end",
                    "return ('a'):rep(40):find(('a*'):rep(40) .. 'b')",
                    "return ('a'):rep(8e6):find(('a'):rep(4e6) .. 'b', 1, true)",
                    "return ('('):rep(2e7):find('%b()')",
                    "return ('a'):rep(1e6):find('[' .. ('b'):rep(1e6) .. 'a]*c')",
                    "table.insert({}, -2e9, 1)",
                    "local a, b = ('x'):rep(5e7), ('x'):rep(5e7) while a == b do end",
                    "local s = ('x'):rep(5e7) while true do redis.sha1hex(s) end",
                    "while true do pcall(cjson.decode, ('1-'):rep(3e4)) end",
                    "local t = {} for i = 1, 99 do t = {t, t} end return t");

    @TempDir private Path dir;

    private static void awaitBusy(int port) {
        Await.until("others get BUSY", () -> RawConnection.once(port, "PING").startsWith("-BUSY "));
    }

    private static String library(String name, String topLevel) {
        return "#!lua name=%s\n%s redis.register_function('%s', function() return 1 end)"
                .formatted(name, topLevel, name);
    }

    private ServerProcess process(String... options) throws IOException {
        return ServerProcess.standalone(
                List.of("-Xmx512m"), dir, "--busy-reply-threshold 50", options);
    }

    @SystemTest
    @Test
    void givenScriptsThatDoNotEnd_whenKilled_thenEachEnds() throws Exception {
        try (var node = process();
                var script = new RawConnection(node.port())) {
            node.ask("SETRANGE", "long", "5000000", "x");
            for (String endless : ENDLESS) {
                script.send(RespClient.request("EVAL", endless, "0"));
                awaitBusy(node.port());

                assertThat(node.ask("SCRIPT", "KILL")).as(endless).isEqualTo("+OK");
                assertThat(script.reply()).as(endless).contains("Script killed by user");
            }
        }
    }

    @SystemTest
    @Test
    void givenALibraryThatDoesNotEnd_whenLoaded_thenItTimesOut() throws Exception {
        try (var node = process()) {
            for (String topLevel :
                    List.of(
                            "local i = 1 while i < 10 do end",
                            "while true do pcall(function() while true do end end) end")) {
                assertThat(node.ask("FUNCTION", "LOAD", library("f", topLevel)))
                        .isEqualTo("-ERR Error registering functions: ERR FUNCTION LOAD timeout");
            }

            assertThat(node.ask("FUNCTION", "LIST")).isEqualTo("[]");
            assertThat(node.ask("FUNCTION", "LOAD", library("f", ""))).isEqualTo("$f");
        }
    }

    @Test
    void givenSlowLibrariesInAFile_whenTheNodeStarts_thenItKeepsThemAndAnEndlessOneCanBeKilled()
            throws Exception {
        var file = new StringBuilder();
        for (String text :
                List.of(
                        library("endless", "while true do end"),
                        library(
                                "slow",
                                "local t = os.clock() while os.clock() < t + 0.8 do end"))) {
            file.append(RespClient.request("FUNCTION", "LOAD", text));
        }
        Files.writeString(dir.resolve("appendonly.aof"), file);
        try (Node node = TestNodes.start(dir, "appendonly yes", "busy-reply-threshold 50");
                var client = new RawConnection(node.port())) {
            Await.until("it serves", () -> ask(node, "PING").equals("+PONG"));
            client.send(RespClient.request("FCALL", "slow", "0"));
            awaitBusy(node.port());

            assertThat(ask(node, "FUNCTION", "KILL")).isEqualTo("+OK");

            assertThat(client.reply()).isEqualTo(":1");
            assertThat(TestNodes.info(node, "number_of_libraries")).isEqualTo("2");
            String payload = client.call("FUNCTION", "DUMP").substring(1);
            assertThat(client.call("FUNCTION", "RESTORE", payload, "FLUSH"))
                    .endsWith("FUNCTION LOAD timeout");
            assertThat(client.call("FUNCTION", "DELETE", "endless")).isEqualTo("+OK");
        }
    }

    private static long loopCpuNs(Node node) {
        return CompletableFuture.supplyAsync(
                        ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime, node::offer)
                .join();
    }

    @Test
    void givenThousandsOfLibraries_whenMoreAreLoaded_thenALoadTakesNoLonger() throws Exception {
        try (Node node = TestNodes.start(dir);
                var client = new RawConnection(node.port())) {
            // The fastest load of a group does not depend on what else the machine does.
            long[] fastestNs = {
                Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE
            };
            for (int i = 0; i < 1500; i++) {
                long startNs = loopCpuNs(node);
                assertThat(client.call("FUNCTION", "LOAD", library("f" + i, "")))
                        .isEqualTo("$f" + i);
                fastestNs[i / 300] = Math.min(fastestNs[i / 300], loopCpuNs(node) - startNs);
            }

            assertThat(fastestNs[4]).isLessThan(4 * fastestNs[0]);
            assertThat(client.call("FCALL", "f0", "0")).isEqualTo(":1");
            assertThat(
                            client.call(
                                    "FUNCTION",
                                    "LOAD",
                                    library("f7", "").replace("name=f7", "name=g")))
                    .isEqualTo("-ERR Function f7 already exists");
        }
    }

    @Test
    void givenAFilterThatTakesTooLong_whenSearching_thenItGetsAnError() throws Exception {
        try (Node node = TestNodes.start(dir, "busy-reply-threshold", "50");
                var client = new RawConnection(node.port())) {
            String attribute =
                    "{\"a\":\"%s\",\"b\":\"%sb\"}"
                            .formatted("a".repeat(2_000_000), "a".repeat(1_000_000));
            client.call("VADD", "v", "VALUES", "2", "1", "1", "e", "SETATTR", attribute);

            assertThat(client.call("VSIM", "v", "ELE", "e", "FILTER", ".b in .a"))
                    .startsWith("-ERR FILTER took longer");
            client.call("CONFIG", "SET", "busy-reply-threshold", "5000");
            assertThat(client.call("VSIM", "v", "ELE", "e", "FILTER", "'ab' in .b"))
                    .isEqualTo("[$e]");
        }
    }

    @SystemTest
    @Test
    void givenAScriptThatOnlyReads_whenSigtermComes_thenTheNodeSavesAndEnds() throws Exception {
        try (var node = process("--save", "3600 1");
                var script = new RawConnection(node.port())) {
            node.ask("SET", "before", "1");
            script.send("EVAL \"while true do end\" 0\r\n".repeat(100));
            awaitBusy(node.port());

            node.terminate();

            restart(node);
            assertThat(node.ask("GET", "before")).isEqualTo("$1");
        }
    }

    @SystemTest
    @Test
    void givenATransactionOfScriptsThatEndInTime_whenSigtermComes_thenAllOfItIsSaved()
            throws Exception {
        try (var node = process("--save", "3600 1", "--shutdown-timeout", "60");
                var client = new RawConnection(node.port())) {
            client.call("MULTI");
            client.call(
                    "EVAL",
                    "redis.call('SET', 'a', 1) local t = os.clock() while os.clock() < t + 2 do end",
                    "0");
            client.call("EVAL", "redis.call('SET', 'b', 1)", "0");
            client.send("EXEC\r\n");
            Await.until("it runs", () -> node.log().contains("slow script detected"));

            node.terminate();

            restart(node);
            assertThat(node.ask("MGET", "a", "b")).isEqualTo("[$1 $1]");
        }
    }

    @SystemTest
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenAScriptThatHasWritten_whenTheNodeIsStopped_thenNoneOfItsWritesIsKept(boolean bySignal)
            throws Exception {
        try (var node =
                        process(
                                "--appendonly",
                                "yes",
                                "--save",
                                "3600 1",
                                "--shutdown-timeout",
                                "1");
                Node replica =
                        TestNodes.start(
                                dir.resolve("replica"), "replicaof", "127.0.0.1 " + node.port());
                var script = new RawConnection(node.port());
                var other = new RawConnection(node.port())) {
            other.call("SET", "before", "1");
            Await.until("the replica has it", () -> ask(replica, "GET", "before").equals("$1"));
            script.send(HALF_WRITTEN + "SAVE\r\n");
            // A cold JVM is already busy while it compiles the script, and accepts SHUTDOWN then.
            Await.until("it has written", () -> node.log().contains("half is written"));
            awaitBusy(node.port());
            assertThat(other.call("SHUTDOWN")).startsWith("-BUSY");

            if (bySignal) {
                node.terminate();
            } else {
                other.send("SHUTDOWN NOSAVE\r\n");
            }

            Await.until("it has ended", node::hasEnded);
            assertThat(node.log()).doesNotContain("broken invariant");
            assertThat(node.home().resolve("dump.rdb")).doesNotExist();
            assertThat(ask(replica, "MGET", "before", "half")).isEqualTo("[$1 $-1]");
            restart(node);
            assertThat(node.ask("MGET", "before", "half")).isEqualTo("[$1 $-1]");
        }
    }

    @SystemTest
    @Test
    void givenALoopThatCannotBeInterrupted_whenSigtermComes_thenTheProcessEnds() throws Exception {
        try (var node = process("--enable-debug-command", "yes");
                var sleeper = new RawConnection(node.port())) {
            sleeper.send("DEBUG SLEEP 1000\r\n");
            Await.until(
                    "it is stuck",
                    () -> {
                        try (var client = new RawConnection(node.port())) {
                            return !client.send("PING\r\n").hasReplyWithin(1000);
                        }
                    });

            node.terminate();

            Await.until("it has ended", node::hasEnded);
            assertThat(node.log()).contains("the event loop has stalled");
        }
    }

    private static void restart(ServerProcess node) {
        Await.until("it has ended", node::hasEnded);
        node.startAgain();
    }
}
