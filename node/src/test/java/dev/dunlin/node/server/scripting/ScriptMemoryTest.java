// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.Seeds;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripts and libraries that want more than a heap of 64 MB has. Each gets its answer or an error, and the node goes on.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class ScriptMemoryTest {
    private static final String NO_MEMORY = "-ERR not enough memory";

    /// Huge values of each type.
    private static final List<String> VALUES =
            List.of(
                    "('x'):rep(12e6)",
                    "('1'):rep(12e6)",
                    "('\\0'):rep(6e6)",
                    "('%s'):rep(1e6)",
                    "('%0'):rep(2e3)",
                    "('['):rep(1e6)",
                    "('\\145'):rep(6e6)",
                    "'['..('1,'):rep(2e6)..'1]'",
                    "'^.*'",
                    "''",
                    "'x'",
                    "1",
                    "-1",
                    "2^31-1",
                    "1e300",
                    "0/0",
                    "nil",
                    "many('x')",
                    "many(('x'):rep(1e5))",
                    "cycle()",
                    "function() return ('x'):rep(1e6) end");

    private static final String HELPERS =
            """
            local function many(v) local t = {} for i = 1, 1e5 do t[i] = v end return t end
            local function cycle() local t = {} for i = 1, 9 do t[i] = t end return t end
            """;

    private static final String ALL_FUNCTIONS =
            """
            local names = {}
            for name, value in pairs(_G) do
              if type(value) == 'function' then names[#names + 1] = name end
              if type(value) == 'table' and name ~= '_G' then
                for inner, f in pairs(value) do
                  if type(f) == 'function' then names[#names + 1] = name .. '.' .. inner end
                end
              end
            end
            table.sort(names)
            return table.concat(names, ' ')
            """;

    @AutoClose private ServerProcess node;

    @BeforeAll
    void start(@TempDir Path dir) throws IOException {
        node =
                ServerProcess.standalone(
                        List.of(
                                "-Xmx64m",
                                "-XX:+UseSerialGC",
                                "-XX:MaxDirectMemorySize=256m",
                                "-XX:+ExitOnOutOfMemoryError"),
                        dir,
                        "--appendonly yes",
                        "--appendfsync no",
                        "--auto-aof-rewrite-percentage 0",
                        "--busy-reply-threshold 100");
    }

    @org.junit.jupiter.api.BeforeEach
    void empty() {
        if (node.hasEnded()) {
            // So that one failure does not fail all later tests.
            node.start();
        }
        Await.until("it answers", node::answers);
        node.ask("SCRIPT", "FLUSH");
        node.ask("FUNCTION", "FLUSH");
    }

    @AfterEach
    void stillRunsScripts() {
        assertThat(node.ask("EVAL", "return #('x'):rep(1e6)", "0")).isEqualTo(":1000000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local s, t = ('x'):rep(3e4), {} for i = 1, #s do t[i] = s:sub(1, i) end",
                "local s, t = ('x'):rep(3e4), {} while true do t[#t + 1] = s:sub(1, 1000) end",
                "local t = {} while true do local c = coroutine.wrap(function() coroutine.yield() end) c() t[#t + 1] = c end",
                "local function f(n) if n == 0 then coroutine.yield() else f(n - 1) end end local t = {} while true do local c = coroutine.wrap(f) c(1e4) t[#t + 1] = c end",
                "error(select(2, loadstring('return {' .. ('{a=1},'):rep(6e5) .. '}')), 0)",
                "return #('x'):rep(2e6):gsub('x+', ('%0'):rep(100))",
                "local s = ('x'):rep(15e6) return #string.format('%s%s%s', s, s, s)",
                "return #string.format('%q', ('\\0'):rep(15e6))",
                "local s, t = ('x'):rep(1e6), {} while true do t[#t + 1] = select(2, pcall(error, s, 2)) .. '' end",
                "local s, t = ('x'):rep(1e6), {} while true do t[#t + 1] = redis.error_reply(s) end",
                "local s, t = ('x'):rep(1e6), {} while true do t[#t + 1] = struct.unpack('c1000000', s) end",
                "local f while true do local g = f f = function() return g end end",
                "local function f(...) return 1 + f(1, ...) end return f(unpack({}, 1, 5e5))",
                "return select('#', cmsgpack.unpack(('\\1'):rep(1e7)))",
                "local t = {} for i = 1, 9 do t[i] = t end return cmsgpack.pack(t)",
                "local t = {} for i = 1, 99 do t = {t, t} end return cjson.encode(t)",
                "return table.concat({1, 2, 3, 4, 5, 6, 7, 8, 9}, ('x'):rep(1e7))",
                "local t = {} for i = 1, 2e6 do t[i] = true end for i = 1, 2e6 do t[i] = i end",
                "redis.call('SET', 'a', 1) local s, t = ('x'):rep(1e6), {} for i = 1, 500 do t[i] = s end return redis.call('DEL', unpack(t))",
                "redis.call('SET', 'b', ('x'):rep(1e6)) local t = {} for i = 1, 500 do t[i] = 'b' end return #redis.call('MGET', unpack(t))"
            })
    void givenAScriptThatNeedsMoreThanTheHeap_whenRun_thenItGetsAnError(String script) {
        assertThat(node.ask("EVAL", script, "0")).startsWith(NO_MEMORY);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "error(('x'):rep(15e6))",
                "assert(false, ('x'):rep(15e6))",
                "return redis.error_reply(('x'):rep(15e6))",
                "error('x', 2^31 - 2)",
                "return tonumber(('1'):rep(25e6))",
                "return ('x'):rep(1e7):byte(1, -1)",
                "return assert(loadstring('return 1' .. ('+a'):rep(2e6)))",
                "return assert(loadstring('return {' .. ('{},'):rep(2e6) .. '}'))",
                "return _G[('x'):rep(25e6)]"
            })
    void givenAHugeText_whenItCausesAnError_thenTheErrorIsShort(String script) {
        assertThat(node.ask("EVAL", script, "0")).startsWith("-ERR ").hasSizeLessThan(70_000);
    }

    @Test
    void givenLongStringsThatFit_whenUsed_thenTheyAreWhole() {
        String script =
                """
                local s = ('x'):rep(1e6)
                return {#select(2, pcall(error, s, 0)), #redis.error_reply(s).err, #s:gsub('(x+)', '%1%1'),
                    #string.format('%s%q', s, s), tonumber(s) == nil}
                """;

        assertThat(node.ask("EVAL", script, "0"))
                .isEqualTo("[:1000000 :1000004 :2000000 :2000002 :1]");
    }

    @Test
    void givenATableThatCannotGrow_whenTheErrorIsCaught_thenItsElementsAreIntact() {
        String script =
                """
                local t, n = {}, 0
                pcall(function() while true do t[-n - 1] = true t[n + 1] = true n = n + 1 end end)
                for i = 1, n do if not (t[i] and t[-i]) then return -i end end
                return n > 1000
                """;

        assertThat(node.ask("EVAL", script, "0")).isEqualTo(":1");
    }

    @Test
    void givenTablesThatStandForAnEndlessReply_whenReturned_thenTheReplyIsDropped() {
        String script = "local t = ('x'):rep(1e4) for i = 1, 99 do t = {t, t} end return t";

        assertThat(node.ask("EVAL", script, "0")).contains("no memory for its reply");
    }

    @Test
    void givenEveryLibraryFunction_whenCalledWithHugeArguments_thenTheNodeGoesOn() {
        var random = new Random(Seeds.LONG_RUN);
        List<String> functions =
                List.of(node.ask("EVAL", ALL_FUNCTIONS, "0").substring(1).split(" "));
        assertThat(functions).contains("string.rep", "cjson.decode", "redis.call", "load");
        try (var client = new RawConnection(node.port());
                var other = new RawConnection(node.port())) {
            for (String function : functions) {
                boolean takesNumbers = function.startsWith("math.") || function.startsWith("bit.");
                for (int i = takesNumbers ? 1 : Integer.getInteger("script.calls", 2); i > 0; i--) {
                    // The results are kept, so that memory that is not counted adds up.
                    String script =
                            HELPERS
                                    + "local a, b, c = %s, %s, %s local kept = {} for i = 1, 4 do kept[i] = {pcall(%s, unpack({a, b, c}, 1, %d))} end return #kept"
                                            .formatted(
                                                    value(random),
                                                    value(random),
                                                    value(random),
                                                    function,
                                                    1 + random.nextInt(3));
                    client.send(RespClient.request("EVAL", script, 0));
                    // Some calls take hours, as patterns may.
                    if (!client.hasReplyWithin(100)) {
                        assertThat(other.call("SCRIPT", "KILL"))
                                .as(script)
                                .matches("\\+OK|-NOTBUSY.*");
                    }
                    assertThat(client.reply())
                            .as("seed %d: %s", Seeds.LONG_RUN, script)
                            .matches(":4|(" + NO_MEMORY + "|-ERR Script killed).*");
                }
            }
        }
    }

    private static String value(Random random) {
        return VALUES.get(random.nextInt(VALUES.size()));
    }

    @Test
    void givenLongEvalTexts_whenTheCacheIsFull_thenOldOnesAreEvictedAndLoadedOnesStay() {
        String kept = node.ask("SCRIPT", "LOAD", "return 'kept'").substring(1);
        try (var client = new RawConnection(node.port())) {
            for (int i = 0; i < 150; i++) {
                assertThat(client.call("EVAL", "return #'" + "x".repeat(100_000) + "' + " + i, "0"))
                        .isEqualTo(":" + (100_000 + i));
            }
        }

        assertThat(node.ask("EVALSHA", kept, "0")).isEqualTo("$kept");
        assertThat(node.ask("SCRIPT", "LOAD", "return '" + "y".repeat(200_000) + "'")).hasSize(41);
        assertThat(Integer.parseInt(node.info("number_of_cached_scripts"))).isLessThan(100);
    }

    @Test
    void givenACacheFullOfLoadedScripts_whenEvalComes_thenItRuns() {
        String reply = "";
        for (int i = 0; !reply.startsWith("-"); i++) {
            reply = node.ask("SCRIPT", "LOAD", "return " + i + " --" + "x".repeat(500_000));
        }

        assertThat(reply).startsWith("-ERR no memory for more scripts");
        assertThat(node.ask("EVAL", "return 7 --" + "x".repeat(600_000), "0")).isEqualTo(":7");
    }

    @Test
    void givenLibrariesThatKeepMemory_whenOneIsRefused_thenTheOthersWorkAfterARestart() {
        int loaded = -1;
        String reply = "";
        while (!reply.startsWith("-")) {
            loaded++;
            reply =
                    node.ask(
                            "FUNCTION",
                            "LOAD",
                            "#!lua name=l%d\nlocal s = ('x'):rep(2e6) redis.register_function('f%d', function() return #s end)"
                                    .formatted(loaded, loaded));
        }
        assertThat(reply).startsWith("-ERR no memory for more function libraries");
        assertThat(loaded).isGreaterThan(3);

        node.shutDown();
        node.startAgain();

        for (int i = 0; i < loaded; i++) {
            assertThat(node.ask("FCALL", "f" + i, "0")).isEqualTo(":2000000");
        }
    }
}
