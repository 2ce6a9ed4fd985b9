// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonException;
import dev.dunlin.store.value.json.JsonMatches;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import org.jspecify.annotations.Nullable;

/// Parses and evaluates the paths of commands. A repeated path of names and indexes allocates nothing.
///
/// Errors are a [JsonException]. `limited` is false for a command that a primary has accepted already.
///
/// Thread: the node's loop.
public final class JsonPaths {
    static final int PATH_BYTES_MAX = 128 << 10;

    private static final int CACHED_BYTES_MAX = 128;
    private static final int CACHE_BITS = 9;

    /// What a parsed path takes of the Java heap at most, for each of its bytes.
    private static final long HEAP_PER_BYTE = 64;

    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    private record Cached(byte[] text, JsonPath path) {
        boolean isFor(long address, int bytes) {
            boolean equal = bytes == text.length;
            for (int i = 0; i < bytes && equal; i++) {
                equal = text[i] == Memory.getByte(address + i);
            }
            return equal;
        }
    }

    private final @Nullable Cached[] cache = new Cached[1 << CACHE_BITS];
    private final WorkBudget budget = new WorkBudget();
    private final Ambiguity ambiguity = new Ambiguity();
    private final PathEvaluator evaluator = new PathEvaluator(budget, ambiguity);

    public Ambiguity ambiguity() {
        return ambiguity;
    }

    /// Says whether later selections note the containers that they pass, as writes need for their routes.
    public void notePassed(boolean on) {
        evaluator.notePassed(on);
    }

    /// Begins a command. All its paths share one limit of work.
    public void begin(boolean limited) {
        budget.begin(limited);
    }

    public JsonPath parse(long address, int bytes, boolean limited) {
        if (limited && bytes > PATH_BYTES_MAX) {
            throw new JsonException(
                    "ERR the JSON path is longer than " + PATH_BYTES_MAX + " bytes");
        }
        if (bytes > CACHED_BYTES_MAX) {
            budget.requireHeap(HEAP_PER_BYTE * bytes);
            return read(address, bytes).path;
        }
        int hash = 0;
        for (int i = 0; i < bytes; i++) {
            hash = (hash + Memory.getByte(address + i)) * 0x9e3779b1;
        }
        int index = hash >>> (Integer.SIZE - CACHE_BITS);
        Cached cached = cache[index];
        if (cached == null || !cached.isFor(address, bytes)) {
            cached = read(address, bytes);
            cache[index] = cached;
        }
        return cached.path;
    }

    private static Cached read(long address, int bytes) {
        byte[] text = new byte[bytes];
        Memory.copyOut(address, text, 0, bytes);
        try {
            return new Cached(
                    text,
                    PathParser.parse(UTF_8.newDecoder().decode(ByteBuffer.wrap(text)).toString()));
        } catch (CharacterCodingException _) {
            throw new JsonException("ERR invalid JSON path: expected UTF-8");
        }
    }

    /// Replaces the matches with the nodes of a path. A node that is selected twice is there twice.
    public void select(JsonPath path, JsonDocument document, JsonMatches into) {
        evaluator.select(path, path.steps().size(), document, into);
    }

    /// Same for the path without its last selector. It must have one.
    public void selectParents(JsonPath path, JsonDocument document, JsonMatches into) {
        evaluator.select(path, path.steps().size() - 1, document, into);
    }
}
