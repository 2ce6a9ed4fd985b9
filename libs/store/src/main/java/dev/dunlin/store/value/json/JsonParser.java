// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonLayout.ARRAY;
import static dev.dunlin.store.value.json.JsonLayout.ESCAPED_STRING;
import static dev.dunlin.store.value.json.JsonLayout.MEMBER_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.OBJECT;
import static dev.dunlin.store.value.json.JsonLayout.PLAIN_STRING;
import static dev.dunlin.store.value.json.JsonLayout.UNINDEXED_MEMBERS_MAX;
import static dev.dunlin.store.value.json.JsonLayout.WORD_BYTES;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.ScratchRegion;

/// Turns JSON text (RFC 8259) into a draft: a document outside the keyspace, which is valid until the next one.
/// Of members with the same name, the first gives the position and the last the value.
///
/// All methods throw a [JsonException] for text that is invalid or beyond the limits.
///
/// Thread: owned by the node's loop.
public final class JsonParser implements AutoCloseable {
    /// The document of a shorter text fits into a copy even if no name is shared.
    private static final int LONG_TEXT_BYTES = 32 << 20;

    private final ScratchRegion drafts = new ScratchRegion(JsonLimits.BLOCK.bytesMax());

    /// The words of the children of all containers that are not complete yet.
    private final ScratchRegion pending = new ScratchRegion(JsonLimits.BLOCK.bytesMax());

    /// For text that comes in an array.
    private final ScratchRegion texts = new ScratchRegion(1L << 31);

    private JsonLimits limits = JsonLimits.BLOCK;
    private final JsonDocument draft = new JsonDocument();
    private final BodyWriter writer = new BodyWriter(draft, bytes -> limits.requireBytes(bytes));
    private final JsonScanner text = new JsonScanner();
    private final NumberParser numbers = new NumberParser(text, writer);

    private boolean inUse;
    private long pendingAddress;
    private int pendingBytes;
    private int depth;
    private int nameHash;

    public JsonDocument parse(long address, int bytes, JsonLimits within) {
        begin(within);
        if (bytes > LONG_TEXT_BYTES) {
            writer.shareManyNames();
        }
        writer.put(draft.root(), whole(address, bytes));
        return draft;
    }

    /// Parses the text of a file.
    public JsonDocument parse(Blob source) {
        return source.isNative()
                ? parse(source.address(), source.bytes(), JsonLimits.BLOCK)
                : parse(source.array());
    }

    /// Parses the text of a file.
    public JsonDocument parse(byte[] source) {
        Memory.copyIn(source, 0, texts.address(), source.length);
        try {
            return parse(texts.address(), source.length, JsonLimits.BLOCK);
        } finally {
            texts.release(source.length);
        }
    }

    /// {@return a draft that is an array} The caller gives each of its elements to [#parseElement].
    public JsonDocument beginArray(int size, JsonLimits within) {
        begin(within);
        writer.put(draft.root(), writer.blankArray(size));
        return draft;
    }

    public void parseElement(int position, long address, int bytes) {
        writer.put(draft.child(draft.root(), position), whole(address, bytes));
    }

    /// {@return how many containers lie in each other in the texts of the draft}
    public int depth() {
        return depth;
    }

    /// Ends the use of the draft, so that a large one takes no memory any more.
    public void release() {
        if (inUse) {
            inUse = false;
            pending.release((long) draft.usedBytes() + pendingBytes);
            drafts.release(draft.usedBytes());
        }
    }

    @Override
    public void close() {
        inUse = false;
        drafts.close();
        pending.close();
        texts.close();
    }

    private void begin(JsonLimits within) {
        release();
        limits = within;
        writer.begin(drafts.address(), within.bytesMax());
        pendingAddress = pending.address();
        pendingBytes = 0;
        depth = 0;
        inUse = true;
    }

    private int whole(long address, int bytes) {
        text.open(address, bytes);
        int word = value(0);
        if (text.peekToken() != JsonScanner.END) {
            throw text.error("trailing characters");
        }
        return word;
    }

    /// @param level how many containers the value is in
    private int value(int level) {
        return switch (text.peekToken()) {
            case '"' -> string();
            case '{' -> object(enter(level));
            case '[' -> array(enter(level));
            case 't' -> literal("true", JsonLayout.TRUE);
            case 'f' -> literal("false", JsonLayout.FALSE);
            case 'n' -> literal("null", JsonLayout.NULL);
            case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> numbers.parse(limits);
            default -> throw text.error("expected value");
        };
    }

    private int enter(int level) {
        text.skip();
        if (level == depth) {
            limits.requireDepth(++depth);
        }
        return level + 1;
    }

    private int literal(String name, int word) {
        for (int i = 0; i < name.length(); i++) {
            if (!text.take(name.charAt(i))) {
                throw text.error("expected " + name);
            }
        }
        return word;
    }

    private int string() {
        text.skip();
        long from = text.address();
        int bytes = text.skipString();
        return hasEscapes(from, bytes)
                ? unescaped(from, bytes)
                : writer.string(PLAIN_STRING, from, bytes, bytes);
    }

    /// Reads a name with its colon, and sets `nameHash`.
    private int name() {
        expect('"', "expected the name of a member");
        long from = text.address();
        int bytes = text.skipString();
        int word;
        if (hasEscapes(from, bytes)) {
            word = unescaped(from, bytes);
            nameHash = BodyWriter.nameHash(JsonLayout.stringAddress(writer.body(word)), bytes);
        } else {
            nameHash = BodyWriter.nameHash(from, bytes);
            word = writer.name(PLAIN_STRING, from, bytes, nameHash);
        }
        expect(':', "expected ':'");
        return word;
    }

    private boolean hasEscapes(long from, int bytes) {
        return from + bytes + 1 != text.address();
    }

    private int unescaped(long from, int bytes) {
        int word = writer.blankString(ESCAPED_STRING, bytes, bytes);
        text.unescape(from, JsonLayout.stringAddress(writer.body(word)));
        return word;
    }

    private int array(int level) {
        int first = pendingBytes;
        if (!text.takeToken(']')) {
            do {
                push(value(level));
            } while (text.takeToken(','));
            expect(']', "expected ',' or ']'");
        }
        return complete(ARRAY, first);
    }

    private int object(int level) {
        int first = pendingBytes;
        boolean simple = true;
        if (!text.takeToken('}')) {
            // One bit for the hash of each name, so that most names are compared with no other.
            long seen = 0;
            do {
                int name = name();
                long bit = 1L << (nameHash >>> 26);
                simple =
                        simple
                                && pendingBytes - first < UNINDEXED_MEMBERS_MAX * MEMBER_BYTES
                                && ((seen & bit) == 0 || !isPending(name, first));
                seen |= bit;
                push(name);
                push(value(level));
            } while (text.takeToken(','));
            expect('}', "expected ',' or '}'");
        }
        return simple ? complete(OBJECT, first) : completeByName(first);
    }

    private boolean isPending(int name, int first) {
        long address = JsonLayout.stringAddress(writer.body(name));
        int bytes = JsonLayout.stringBytes(writer.body(name));
        for (int at = first; at < pendingBytes; at += MEMBER_BYTES) {
            if (JsonLayout.stringEquals(
                    writer.body(Memory.getInt(pendingAddress + at)), address, bytes)) {
                return true;
            }
        }
        return false;
    }

    /// {@return a container with the children that are pending from this offset on}
    private int complete(int tag, int first) {
        int size = (pendingBytes - first) / JsonLayout.childBytes(tag);
        int word = writer.container(tag, pendingAddress + first, size);
        pendingBytes = first;
        return word;
    }

    /// Same as [#complete], for an object that needs an index or has a name twice.
    private int completeByName(int first) {
        int capacity = JsonLayout.leastCapacity(OBJECT, (pendingBytes - first) / MEMBER_BYTES);
        int word = writer.emptyContainer(OBJECT, capacity);
        long object = writer.body(word);
        for (int at = first; at < pendingBytes; at += MEMBER_BYTES) {
            long member = Memory.getLong(pendingAddress + at);
            long name = writer.body((int) member);
            int size = JsonLayout.size(object);
            int known =
                    MemberIndex.find(
                            draft.base(),
                            object,
                            JsonLayout.stringAddress(name),
                            JsonLayout.stringBytes(name));
            Memory.putLong(
                    object + WORD_BYTES + (long) MEMBER_BYTES * (known < 0 ? size : known), member);
            if (known < 0) {
                JsonLayout.size(object, size + 1);
                MemberIndex.add(draft.base(), object, size);
            }
        }
        pendingBytes = first;
        return word;
    }

    private void push(int word) {
        limits.requireBytes((long) pendingBytes + WORD_BYTES);
        Memory.putInt(pendingAddress + pendingBytes, word);
        pendingBytes += WORD_BYTES;
    }

    private void expect(char token, String otherwise) {
        if (!text.takeToken(token)) {
            throw text.error(otherwise);
        }
    }
}
