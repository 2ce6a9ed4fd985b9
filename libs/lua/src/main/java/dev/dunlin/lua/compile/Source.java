// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.Routine;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The text of a script, from which its functions are written for the interpreter when they are needed.
///
/// Thread: owned by the thread that runs the script.
final class Source {
    /// How many copies of a long literal the lexer holds at most.
    private static final int TEXT_COPIES = 5;

    final String name;
    private final byte[] text;
    private final LuaState state;

    /// Most compiled scripts never need them, so the script cache does not count them, and must not keep them.
    private WeakReference<Routine @Nullable []> written = new WeakReference<>(null);

    /// @param name the script's name in error messages
    Source(byte[] text, String name, LuaState state) {
        this.text = text;
        this.name = name;
        this.state = state;
    }

    int bytes() {
        return text.length;
    }

    /// Parses the script, and passes its functions to `work`. Their numbers and outer variables are the same each time.
    ///
    /// @throws LuaError when the text is not valid, or the heap has no room
    <T> T parse(Function<List<FunctionBody>, T> work) {
        state.allocate((long) TEXT_COPIES * text.length);
        try {
            return work.apply(Parser.parse(text, name, state));
        } catch (StackOverflowError _) {
            // The parser's limits suit the whole stack, of which a script may have used much.
            throw LuaError.inSyntax(name + ": chunk has too many syntax levels");
        }
    }

    /// {@return all functions for the interpreter}
    Routine[] routines() {
        Routine[] routines = written.get();
        if (routines == null) {
            routines = parse(this::write);
            written = new WeakReference<>(routines);
        }
        return routines;
    }

    /// {@return the parsed functions for the interpreter}
    Routine[] write(List<FunctionBody> functions) {
        Routine[] routines = new Routine[functions.size()];
        Arrays.setAll(
                routines, i -> new StatementInstructions(functions.get(i), state).write(name));
        return routines;
    }
}
