// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The scripts that a node knows, by their SHA-1.
///
/// Scripts from EVAL are evicted when there are too many or their texts take too much memory,
/// because some clients send a new text with each call. Scripts from SCRIPT LOAD stay until SCRIPT
/// FLUSH. Their code is in [ScriptCode].
///
/// Thread: owned by the node's loop.
final class ScriptCache {
    /// How many scripts of EVAL are kept, as in Redis.
    private static final int EVAL_SCRIPTS_MAX = 500;

    /// The texts of scripts are on the Java heap, which must not fill up.
    private static final long TEXT_BYTES_MAX = HeapBudget.queueBytesMax();

    /// What a script takes besides its text: its SHA-1, and entries in maps.
    private static final int SCRIPT_BYTES = 256;

    /// The first line is split into words, which take many times its memory.
    static final int FIRST_LINE_BYTES_MAX = 64 * 1024;

    private static final RespError NO_ROOM =
            RespError.of(
                    "ERR no memory for more scripts; use SCRIPT FLUSH, or start the node with a larger"
                            + " DUNLIN_HEAP");

    private static final RespError TOO_LONG =
            RespError.of(
                    "ERR the script is longer than an eighth of the Java heap; send values as arguments, or raise DUNLIN_HEAP");

    /// A script and what it declares.
    ///
    /// @param text its text, which must not be changed
    record Script(String sha1, byte[] text, ScriptFlags flags) {}

    private final Map<String, Script> scripts = new HashMap<>();

    /// Scripts that came with EVAL, the one that was used last at the end.
    private final Map<String, Script> fromEval = new LinkedHashMap<>(16, 0.75f, true);

    private final ScriptCode code = new ScriptCode(TEXT_BYTES_MAX / 2);
    private long evalBytes;
    private long textBytes;
    private long evicted;

    /// {@return a known script, null when there is none}
    @Nullable Script find(String sha1) {
        fromEval.get(sha1);
        return scripts.get(sha1);
    }

    /// Same as [#find], but it does not count as a use.
    @Nullable Script peek(String sha1) {
        return scripts.get(sha1);
    }

    /// Adds a script if it is not known yet.
    ///
    /// @param keep whether it stays until SCRIPT FLUSH
    /// @throws CommandException when it is not valid, or is to be kept and there is no room
    Script add(byte[] text, boolean keep, Function<Script, ScriptCode.Maker> makers) {
        String sha1 = RedisLibrary.sha1(text);
        Script known = find(sha1);
        if (known != null && (!keep || !fromEval.containsKey(sha1))) {
            return known;
        }
        if (keep) {
            long keptBytes = textBytes + (long) SCRIPT_BYTES * scripts.size() - evalBytes;
            CommandException.check(keptBytes + bytesOf(text) <= TEXT_BYTES_MAX, NO_ROOM);
        }
        if (known != null) {
            fromEval.remove(sha1);
            evalBytes -= bytesOf(text);
            return known;
        }
        var script = new Script(sha1, text, flags(text));
        code.add(sha1, makers.apply(script));
        scripts.put(sha1, script);
        textBytes += text.length;
        if (!keep) {
            fromEval.put(sha1, script);
            evalBytes += bytesOf(text);
        }
        // The last script of EVAL always stays, so that EVAL works even if SCRIPT LOAD has taken
        // all the room.
        while (fromEval.size() > (keep ? 0 : 1) && isOverLimit()) {
            evictOldest();
        }
        return script;
    }

    /// @throws CommandException when no cache could hold a text of this length
    static void requireLength(int bytes) {
        CommandException.check(bytes <= TEXT_BYTES_MAX, TOO_LONG);
    }

    private static long bytesOf(byte[] text) {
        return (long) SCRIPT_BYTES + text.length;
    }

    private boolean isOverLimit() {
        return fromEval.size() > EVAL_SCRIPTS_MAX
                || textBytes + (long) SCRIPT_BYTES * scripts.size() > TEXT_BYTES_MAX;
    }

    private void evictOldest() {
        Iterator<Script> oldest = fromEval.values().iterator();
        Script script = oldest.next();
        oldest.remove();
        scripts.remove(script.sha1);
        code.remove(script.sha1);
        textBytes -= script.text.length;
        evalBytes -= bytesOf(script.text);
        evicted++;
    }

    /// {@return the flags in the first line of a script}
    ///
    /// @param text the script, or its start up to the end of that line
    /// @throws CommandException when the line is not valid
    static ScriptFlags flags(byte[] text) {
        if (text.length < 2 || text[0] != '#' || text[1] != '!') {
            return ScriptFlags.NONE;
        }
        int end = 0;
        while (end < text.length && text[end] != '\n') {
            end++;
        }
        if (end == text.length || end > FIRST_LINE_BYTES_MAX) {
            throw new CommandException(RespError.of("ERR Invalid script shebang"));
        }
        return ScriptFlags.parse(new String(text, 0, end, ISO_8859_1));
    }

    /// {@return the code for the next run of a script}
    ScriptCode.Entry code(Script script, ScriptCode.Maker maker) {
        return code.of(script.sha1, maker);
    }

    void clear() {
        scripts.clear();
        fromEval.clear();
        code.clear();
        textBytes = 0;
        evalBytes = 0;
    }

    int size() {
        return scripts.size();
    }

    long textBytes() {
        return textBytes;
    }

    /// {@return how many scripts were evicted since the last call}
    long takeEvicted() {
        long count = evicted;
        evicted = 0;
        return count;
    }
}
