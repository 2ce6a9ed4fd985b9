// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.lua.InterpretedClosure;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.compile.Chunk;
import dev.dunlin.lua.compile.Compiler;
import dev.dunlin.lua.compile.Compiler.When;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScriptCodeTest {
    private final LuaState state = new LuaState(() -> {});
    private final ScriptCode code = new ScriptCode(1 << 20);
    private final List<When> made = new ArrayList<>();

    private ScriptCode.Maker real(String text) {
        return compiles -> Compiler.prepare(text.getBytes(UTF_8), "test", state, compiles);
    }

    /// {@return a maker that only counts}
    private ScriptCode.Maker counting(long bytes) {
        Chunk any = real("return 1").make(When.NEVER);
        return compiles -> {
            made.add(compiles);
            return new Chunk(any.code(), bytes, compiles == When.ALWAYS);
        };
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    return redis.call('GET', KEYS[1])                                | true
                    for i = 1, #KEYS do x = KEYS[i] end for k in pairs(t) do end     | true
                    if a then elseif b then for i = 10, 1, -1 do end end             | true
                    for i = 1, 10000 do end                                          | false
                    for i = 1, ARGV[1] do end                                        | false
                    for k in pairs(t) do if k then for i = 1, #t do end end end      | false
                    if a then elseif b then else do while true do end end end        | false
                    repeat until x                                                   | false
                    local function f() return f() end                                | false
                    """)
    void givenANewScript_whenAdded_thenItIsInterpretedUnlessOneRunMayBeLong(
            String text, boolean interpreted) {
        code.add("a", real(text));
        assertThat(code.of("a", real(text)).function() instanceof InterpretedClosure)
                .isEqualTo(interpreted);
    }

    @Test
    void givenAScriptThatLoops_whenItHasRunMuch_thenItIsCompiledAndReturnsTheSame() {
        var maker = real("local n = 0 for i = 1, 100 do n = n + i end return n");
        code.add("a", maker);
        int interpretedRuns = 0;
        for (int i = 0; i < 1000; i++) {
            ScriptCode.Entry entry = code.of("a", maker);
            long before = state.takenSteps();
            assertThat(entry.function().call0()).isEqualTo(5050.0);
            entry.countRun(state.takenSteps() - before);
            interpretedRuns += entry.function() instanceof InterpretedClosure ? 1 : 0;
        }
        assertThat(interpretedRuns).isBetween(100, ScriptCode.HOT_STEPS / 100);
    }

    @Test
    void givenMoreHotScriptsThanStayCompiled_whenTheyTakeTurns_thenFewRunsCompile() {
        var maker = counting(100);
        int scripts = 3 * ScriptCode.COMPILED_MAX;
        int rounds = 250;
        for (int i = 0; i < scripts * rounds; i++) {
            code.of("" + i % scripts, maker).countRun(ScriptCode.HOT_STEPS / 100);
        }
        assertThat(Collections.frequency(made, When.ALWAYS))
                .isBetween(scripts, scripts * rounds / 90);
    }

    @Test
    void givenAHotScript_whenNewTextsFillTheCache_thenItStaysCompiledAndTheOldestGo() {
        var maker = counting(10_000);
        code.of("hot", maker).countRun(ScriptCode.HOT_STEPS);
        code.of("hot", maker);
        for (int i = 0; i < 2 * ScriptCode.COMPILED_MAX; i++) {
            code.add("" + i, maker);
        }
        made.clear();

        code.of("hot", maker);
        assertThat(made).isEmpty();
        code.of("0", maker);
        assertThat(made).containsExactly(When.NEVER);
    }

    @Test
    void givenNoRoomToCompile_whenAScriptGetsHot_thenItIsStillInterpreted() {
        ScriptCode.Entry entry = code.of("a", real("return 1"));
        entry.countRun(ScriptCode.HOT_STEPS);
        ScriptCode.Maker failing =
                compiles -> {
                    made.add(compiles);
                    throw LuaError.noMemory();
                };

        assertThat(code.of("a", failing)).isSameAs(entry);
        assertThat(code.of("a", failing)).isSameAs(entry);
        assertThat(made).containsExactly(When.ALWAYS);
    }
}
