// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.RespClient;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Replies and errors of scripts and functions. The expected ones are those of Redis 8.8, and for the table `server` those of Valkey 9.1.
class ScriptRepliesTest {
    @AutoClose private Node node;
    @AutoClose private RawConnection client;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        node = TestNodes.start(dir);
        client = new RawConnection(node.port());
    }

    private String eval(String script) {
        return client.call("EVAL", script, "0");
    }

    private String load(String head, String function) {
        return client.call(
                "FUNCTION",
                "LOAD",
                head + "\nredis.register_function('" + function + "', function() return 1 end)");
    }

    @Test
    void givenLineBreaksInAReply_whenItIsWritten_thenItStaysOneReply() {
        assertThat(eval("return {big_number='1\\r\\n+X'}")).isEqualTo("$1  +X");
        client.call("HELLO", "3");
        assertThat(eval("return {big_number='1\\r\\n+X'}")).isEqualTo("(1  +X");
        assertThat(eval("return {ok='1\\r\\n+X'}")).isEqualTo("+1  +X");
        assertThat(eval("return {err='E 1\\r\\n+X'}")).isEqualTo("-E 1  +X");
        assertThat(eval("error('1\\r\\n+X', 0)")).startsWith("-ERR 1  +X");
        assertThat(client.call("PING")).isEqualTo("+PONG");
    }

    @ParameterizedTest
    @CsvSource({"\\233\\233\\233, ééé", "TXTX, TXT", "t, 't  '"})
    void givenAVerbatimString_whenItIsWritten_thenItsFormatHasThreeBytes(
            String format, String written) {
        client.call("HELLO", "3");

        assertThat(eval("return {verbatim_string={format='" + format + "', string='a'}}"))
                .isEqualTo("=" + written + ":a");
    }

    @Test
    void givenTheTableServer_whenUsed_thenItIsTheTableRedis() {
        assertThat(eval("return {server == redis, server.call('PING')}")).isEqualTo("[:1 +PONG]");
        client.call(
                "FUNCTION",
                "LOAD",
                "#!lua name=a\nserver.register_function('a', function() return server.call('PING') end)");
        assertThat(client.call("FCALL", "a", "0")).isEqualTo("+PONG");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    function(e) return debug.traceback(e) end           | error in error handling
                    nil                                                 | error in error handling
                    setmetatable({}, {__call=function() return 7 end})  | error in error handling
                    function(e) return 1, 2 end                         | 1
                    function(e) return string.rep('x', 2e9) end         | not enough memory
                    function(e) end                                     | nil
                    function(e) return e == 'b' and e or error('b', 0) end | b
                    """)
    void givenAHandlerOfXpcall_whenItEndsInAnyWay_thenXpcallReturnsFalseAndOneValue(
            String handler, String value) {
        String show =
                "local function show(...) return {select('#', ...), tostring((...)), tostring((select(2, ...)))} end";

        assertThat(
                        eval(
                                show
                                        + " return show(xpcall(function() error('a', 0) end, "
                                        + handler
                                        + "))"))
                .isEqualTo("[:2 $false $" + value + "]");
    }

    @Test
    void givenAFunction_whenItsNameHasAnotherCase_thenItIsTheSameFunction() {
        load("#!lua name=a", "Mixed");

        assertThat(client.call("FCALL", "mIXED", "0")).isEqualTo(":1");
        assertThat(load("#!lua name=b", "MIXED")).isEqualTo("-ERR Function MIXED already exists");
        assertThat(client.call("FUNCTION", "LIST", "LIBRARYNAME", "A")).contains("$Mixed");
        client.call("FUNCTION", "DELETE", "a");
        assertThat(client.call("FCALL", "mixed", "0")).isEqualTo("-ERR Function not found");
        assertThat(load("#!lua name=b", "MIXED")).isEqualTo("$b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"name=\"q\"", "name='q'", "\"name=\\x71\"", "NAME=q"})
    void givenANameInQuotes_whenTheLibraryIsLoaded_thenTheQuotesAreRemoved(String name) {
        assertThat(load("#!lua " + name, "f")).isEqualTo("$q");
        assertThat(client.call("FUNCTION", "DELETE", "q")).isEqualTo("+OK");
    }

    @Test
    void givenQuotesOrSeveralWordsWithFlags_whenTheFirstLineIsRead_thenAllFlagsCount() {
        assertThat(eval("#!lua flags=\"no-writes\" flags=allow-oom\nreturn redis.call('DEL', 'a')"))
                .startsWith("-ERR Write commands are not allowed from read-only scripts.");
        assertThat(eval("#!lua flags=\"no\nreturn 1"))
                .isEqualTo("-ERR Invalid engine in script shebang");
        assertThat(load("#!lua name=\"q", "f")).isEqualTo("-ERR Invalid library metadata");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    FCALL f x                                 | Bad number of keys provided
                    FUNCTION LIST withcode withcode           | Unknown argument withcode
                    FUNCTION LIST libraryname a libraryname b | Unknown argument libraryname
                    FUNCTION FLUSH sync b | unknown subcommand or wrong number of arguments for 'FLUSH'. Try FUNCTION HELP.
                    FUNCTION restore a b c | unknown subcommand or wrong number of arguments for 'restore'. Try FUNCTION HELP.
                    """)
    void givenWrongArguments_whenSent_thenTheErrorIsThatOfRedis(String command, String error) {
        load("#!lua name=a", "f");

        assertThat(client.call(command.split(" ", -1))).isEqualTo("-ERR " + error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"call", "pcall", "set_repl", "setresp", "acl_check_cmd"})
    void givenTheTopLevelOfALibrary_whenItCallsWhatNeedsAClient_thenTheLoadFails(String name) {
        assertThat(load("#!lua name=a\nredis." + name + "(3)", "f"))
                .isEqualTo(
                        "-ERR Error registering functions: ERR user_function:2: Script attempted to access nonexistent global variable '"
                                + name
                                + "'");
    }

    @Test
    void givenACommandInAScript_whenItIsRefused_thenItCountsAsRejected() {
        client.call("CONFIG", "SET", "maxmemory", "1");

        assertThat(eval("return redis.call('SET', 'a', 1)")).startsWith("-OOM");
        assertThat(client.call("INFO", "commandstats"))
                .containsPattern("cmdstat_set:calls=0,.*,rejected_calls=1,");
    }

    @Test
    void givenACoroutineOfALibrary_whenItsFunctionIsCalledAgain_thenItContinues() {
        client.call(
                "FUNCTION",
                "LOAD",
                """
                #!lua name=a
                local numbers
                redis.register_function('next', function()
                    numbers = numbers or coroutine.wrap(function() for i = 1, 9 do coroutine.yield(i * redis.call('INCR', 'n')) end end)
                    return numbers()
                end)\
                """);

        assertThat(client.call("FCALL", "next", "0")).isEqualTo(":1");
        assertThat(client.call("FCALL", "next", "0")).isEqualTo(":4");
    }

    @Test
    void givenAnExpressionOverTheLimit_whenCompiled_thenTheErrorStatesTheLimit() {
        assertThat(eval("local a = 1 return a" + "+a".repeat(40_000)))
                .endsWith(
                        "main function has more than 32768 operations in one expression or branches in one if");
    }

    @Test
    void givenALibraryThatOnlyAnEarlierReleaseAccepted_whenItComesFromAFile_thenItsFunctionsRun(
            @TempDir Path dir) throws Exception {
        String library =
                """
                #!lua name=old
                redis.setresp(3) redis.set_repl(redis.REPL_ALL)
                local n = math.floor(7.5) + #redis.pcall('PING').err * 0
                redis.register_function('old', function() return n end)\
                """;
        Files.writeString(
                dir.resolve("appendonly.aof"), RespClient.request("FUNCTION", "LOAD", library));

        try (Node restarted = TestNodes.ready(dir, "appendonly", "yes")) {
            assertThat(TestNodes.ask(restarted, "FCALL", "old", "0")).isEqualTo(":7");
        }
    }
}
