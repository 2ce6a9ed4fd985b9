// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.compile.Chunk;
import dev.dunlin.lua.compile.Compiler.When;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The code of the most recently used scripts, by their SHA-1, and the choice of which ones are compiled (ADR 19).
///
/// A script is compiled when the interpreter has spent several times as long on it as compiling takes. It starts from zero when it loses its
/// class, so compiling stays a small part of the work however many scripts take turns.
///
/// Thread: owned by the node's loop.
final class ScriptCode {
    /// Each class also takes native memory, and the JIT's time.
    static final int COMPILED_MAX = 1000;

    /// What a run counts as besides its own steps, because code without loops and calls takes none.
    private static final int RUN_STEPS = 50;

    /// Some 700 runs of a short script.
    static final int HOT_STEPS = 50_000;

    /// What a script takes here besides its code.
    private static final int ENTRY_BYTES = 160;

    /// Makes code of one script's text.
    @FunctionalInterface
    interface Maker {
        /// @throws LuaError when the text is not valid, or the heap has no room
        Chunk make(When compiles);
    }

    /// The code of one script.
    static final class Entry {
        private final Chunk chunk;
        private long steps;

        private Entry(Chunk chunk) {
            this.chunk = chunk;
        }

        LuaFunction function() {
            return chunk.code();
        }

        void countRun(long runSteps) {
            steps += RUN_STEPS + runSteps;
        }

        private long bytes() {
            return ENTRY_BYTES + chunk.bytes();
        }
    }

    /// The scripts of one kind, the one that was used last at the end. Each kind has its own limit, so that new texts cannot displace hot scripts.
    private static final class Tier {
        final SequencedMap<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
        private final int countMax;
        private final long bytesMax;
        private long bytes;

        Tier(int countMax, long bytesMax) {
            this.countMax = countMax;
            this.bytesMax = bytesMax;
        }

        /// The newest entry stays even if it is over the limit alone.
        void add(String sha1, Entry entry) {
            bytes += entry.bytes();
            while (!entries.isEmpty() && (entries.size() >= countMax || bytes > bytesMax)) {
                bytes -= entries.pollFirstEntry().getValue().bytes();
            }
            entries.put(sha1, entry);
        }

        void remove(String sha1) {
            Entry entry = entries.remove(sha1);
            bytes -= entry == null ? 0 : entry.bytes();
        }

        void clear() {
            entries.clear();
            bytes = 0;
        }
    }

    private final Tier compiled;
    private final Tier interpreted;

    /// @param bytesMax the limit of the compiled scripts, and also that of the others
    ScriptCode(long bytesMax) {
        compiled = new Tier(COMPILED_MAX, bytesMax);
        interpreted = new Tier(Integer.MAX_VALUE, bytesMax);
    }

    /// Makes the code of a new script, which also checks its syntax.
    void add(String sha1, Maker maker) {
        keep(sha1, maker.make(When.MAY_RUN_LONG));
    }

    /// {@return the code for the next run of a script}
    Entry of(String sha1, Maker maker) {
        Entry entry = compiled.entries.get(sha1);
        if (entry != null) {
            return entry;
        }
        entry = interpreted.entries.get(sha1);
        if (entry == null) {
            return keep(sha1, maker.make(When.NEVER));
        }
        if (entry.steps < HOT_STEPS) {
            return entry;
        }
        // If compiling fails or is stopped, the next runs are interpreted again.
        entry.steps = 0;
        try {
            return keep(sha1, maker.make(When.ALWAYS));
        } catch (LuaError noRoom) {
            return entry;
        }
    }

    private Entry keep(String sha1, Chunk chunk) {
        var entry = new Entry(chunk);
        remove(sha1);
        (chunk.isFinal() ? compiled : interpreted).add(sha1, entry);
        return entry;
    }

    void remove(String sha1) {
        compiled.remove(sha1);
        interpreted.remove(sha1);
    }

    void clear() {
        compiled.clear();
        interpreted.clear();
    }
}
