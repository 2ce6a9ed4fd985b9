// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Runs the same scripts here and on Redis 8.8, and compares what comes back to the last byte: values, the order of tables, the texts
/// of errors and the lines that they name.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@CheckedNodes
class ScriptDifferentialTest {
    private static final int PROGRAMS = Repetition.of("scripts", 600, 3000);
    private static final int PROGRAMS_AT_ONCE = 50;
    private static final int SHOWN_CHARS_MAX = 20_000;

    /// Writes everything that a program returns as one text. The program begins in line 2.
    private static final String FRAME =
            "local function show(v,d) local t=type(v) if t=='table' then if d>4 then return '...' end local o={}"
                    + " for k,x in pairs(v) do o[#o+1]=show(k,d+1)..'='..show(x,d+1) end return"
                    + " '{'..table.concat(o,',')..'}' elseif t=='string' then return string.format('%%q',v) elseif"
                    + " t=='function' or t=='thread' then return t else return tostring(v) end end"
                    + " local function all(...) local o={} for i=1,select('#',...) do o[i]=show((select(i,...)),0)"
                    + " end return table.concat(o,' | ') end return all(pcall(function(...)\n%s\nend))";

    /// The same for the interpreter.
    private static final String COROUTINE_FRAME =
            FRAME.replace("all(pcall(function", "all(coroutine.resume(coroutine.create(function")
                    + ")";

    /// With these in front, a script has more lines than a class file can name, so all of it is interpreted.
    private static final String EMPTY_LINES = "\n".repeat(70_000);

    @AutoClose private NodeAndRedis both;
    private boolean besideValkey;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        both = NodeAndRedis.startNewest(folder);
        besideValkey = Peer.of(both.theirs).isValkey();
    }

    private static List<String> scripts(String file) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(
                        ScriptDifferentialTest.class.getResourceAsStream("/lua/" + file))) {
            return List.of(new String(in.readAllBytes(), UTF_8).strip().split("\n---\n", -1));
        }
    }

    private void compare(List<String> scripts) throws IOException {
        List<List<String>> commands =
                scripts.stream().map(script -> List.of("EVAL", script, "0")).toList();
        both.ours.sendAll(commands);
        both.theirs.sendAll(commands);
        List<String> differences = new ArrayList<>();
        for (String script : scripts) {
            String ours = both.ours.read().toString();
            String theirs = both.theirs.read().toString();
            boolean known =
                    besideValkey && sorted(ours).equals(sorted(ThroughScripts.inRedis(theirs)));
            if (!ours.equals(theirs) && !known) {
                String shown = script.strip();
                differences.add(
                        shown.substring(0, Math.min(shown.length(), SHOWN_CHARS_MAX))
                                + "\n  ours:   "
                                + ours
                                + "\n  theirs: "
                                + theirs);
            }
        }
        assertThat(differences).isEmpty();
    }

    /// Since 8.1 Valkey hashes the strings of Lua in another way than Redis and Dunlin, and so goes through a table in another order.
    private static String sorted(String reply) {
        char[] characters = reply.toCharArray();
        Arrays.sort(characters);
        return new String(characters);
    }

    @Test
    void givenProgramsForEachPartOfTheLanguage_whenRun_thenTheyReturnWhatTheyReturnInRedis()
            throws IOException {
        compare(scripts("programs.lua").stream().map(FRAME::formatted).toList());
    }

    @Test
    void givenTheSamePrograms_whenInterpreted_thenTheyReturnWhatTheyReturnInRedis()
            throws IOException {
        compare(
                scripts("programs.lua").stream()
                        .map(program -> EMPTY_LINES + FRAME.formatted(program))
                        .toList());
    }

    @Test
    void givenCoroutines_whenRun_thenTheyReturnWhatTheyReturnInRedis() throws IOException {
        compare(scripts("coroutines.lua").stream().map(FRAME::formatted).toList());
    }

    private static String lines(int count, String line) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> line.replace("@", Integer.toString(i)))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void givenScriptsThatAreTooLongForAClass_whenRun_thenTheyReturnWhatTheyReturnInRedis()
            throws IOException {
        String calls =
                lines(
                        5000,
                        "if redis.call('SET', 'k', @) then n = n + redis.call('INCR', 'k') end");
        compare(
                List.of(
                        "local n = 0 " + calls + " return n",
                        "local n = 0 local function f() " + calls + " return n.x end return f()",
                        "local t = {"
                                + lines(20_000, "{id = @, name = 'n' .. @, tags = {@}},")
                                + "} return {#t, t[19999].name}",
                        "local t = {"
                                + lines(20_000, "k@ = -#'@',")
                                + "} return {t.k20000, next(t)}",
                        "local t = {} "
                                + lines(7000, "t[@] = function() return @ end")
                                + " return t[6999]()",
                        "local x = 9999 if x == 0 then "
                                + lines(10_000, "elseif x == @ then return 'v@'")
                                + " end",
                        "local x = 1 return x" + lines(20_000, "+ x")));
    }

    @Test
    void givenTextsThatAreNotValid_whenCompiled_thenTheErrorIsThatOfRedis() throws IOException {
        compare(scripts("invalid.lua"));
    }

    @Test
    void givenRandomPrograms_whenRun_thenTheyReturnWhatTheyReturnInRedis() throws IOException {
        assumeFalse(besideValkey, "what a program finds first in a table is not the same there");
        long seed = Seeds.LONG_RUN;
        var generator = new LuaGenerator(new Random(seed));
        try {
            for (int i = 0; i < PROGRAMS; i += PROGRAMS_AT_ONCE) {
                compare(
                        Stream.generate(generator::program)
                                .limit(PROGRAMS_AT_ONCE)
                                .flatMap(program ->
                                        Stream.of(
                                                FRAME.formatted(program),
                                                COROUTINE_FRAME.formatted(program)))
                                .toList());
            }
        } catch (AssertionError e) {
            throw new AssertionError("-Dseed=" + seed, e);
        }
    }
}
