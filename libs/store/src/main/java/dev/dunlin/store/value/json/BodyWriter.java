// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonLayout.ARRAY;
import static dev.dunlin.store.value.json.JsonLayout.LITERAL;
import static dev.dunlin.store.value.json.JsonLayout.NUMBER;
import static dev.dunlin.store.value.json.JsonLayout.OBJECT;
import static dev.dunlin.store.value.json.JsonLayout.PLAIN_STRING;
import static dev.dunlin.store.value.json.JsonLayout.SMALL_DECIMAL;
import static dev.dunlin.store.value.json.JsonLayout.SMALL_INTEGER;
import static dev.dunlin.store.value.json.JsonLayout.WORD_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.offset;
import static dev.dunlin.store.value.json.JsonLayout.tag;
import static dev.dunlin.store.value.json.JsonLayout.word;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.KeyHash;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.function.LongConsumer;

/// Adds bodies at the end of a document, and returns their words. Adding may move the document, so callers keep
/// offsets and no addresses. What is copied must lie outside the document.
///
/// Thread: that of the document's owner.
final class BodyWriter {
    /// Longer names are not shared, or a small document could have a very long text.
    private static final int SHARED_NAME_BYTES_MAX = 32;

    private static final int NAMES = 256;
    private static final int MANY_NAMES = 1 << 20;
    private static final long SEED = new SecureRandom().nextLong();

    private final JsonDocument document;
    private final LongConsumer grow;

    /// The words of recent names, two for each hash; 0 for none.
    private int[] names = new int[NAMES];

    private boolean hasNames;
    private int capacityBytes;

    /// @param grow gets the bytes that the document needs, and calls [#moved] or throws
    BodyWriter(JsonDocument document, LongConsumer grow) {
        this.document = document;
        this.grow = grow;
    }

    /// Continues the document at this address, which has room for so many bytes in all.
    void open(long address, int bytes) {
        moved(address, bytes);
        if (names.length > NAMES) {
            names = new int[NAMES];
        } else if (hasNames) {
            Arrays.fill(names, 0);
            hasNames = false;
        }
    }

    /// Same as [#open], for a new document whose root is null.
    void begin(long address, int bytes) {
        open(address, bytes);
        put(JsonLayout.ROOT, JsonLayout.NULL);
        putHeader(JsonLayout.USED, JsonLayout.HEADER_BYTES);
        putHeader(JsonLayout.GARBAGE, 0);
    }

    /// Shares nearly all short names until the next [#open], whatever their order. Commands can share names that would
    /// displace each other in a text, so a large document could otherwise outgrow its block when it is loaded.
    void shareManyNames() {
        names = new int[MANY_NAMES];
    }

    void moved(long address, int bytes) {
        document.open(address);
        capacityBytes = bytes;
    }

    void put(int node, int word) {
        Memory.putInt(JsonBounds.node(document.base(), node), word);
    }

    void putHeader(int field, int value) {
        Memory.putInt(document.base() + field, value);
    }

    /// {@return the address of a word's body}
    long body(int word) {
        return document.base() + offset(word);
    }

    private int allocate(int tag, long bytes) {
        int at = document.usedBytes();
        if (at + bytes > capacityBytes) {
            grow.accept(at + bytes);
        }
        putHeader(JsonLayout.USED, (int) (at + bytes));
        return word(tag, at);
    }

    int integer(long value) {
        return JsonLayout.isSmall(value)
                ? word(SMALL_INTEGER, (int) value)
                : number(JsonLayout.SIGNED, value);
    }

    int decimal(double value) {
        int small = JsonLayout.smallDecimal(value);
        return small != JsonLayout.NULL
                ? small
                : number(JsonLayout.DOUBLE, Double.doubleToRawLongBits(value));
    }

    int number(byte kind, long bits) {
        int word = allocate(NUMBER, JsonLayout.NUMBER_BYTES);
        Memory.putByte(body(word), kind);
        Memory.putLong(body(word) + 1, bits);
        return word;
    }

    /// {@return a string whose bytes the caller fills in} Only a long string can have more capacity than bytes.
    int blankString(int tag, int bytes, int capacity) {
        int word = allocate(tag, JsonLayout.stringBodyBytes(capacity));
        long body = body(word);
        if (capacity < JsonLayout.LONG_STRING) {
            Memory.putByte(body, (byte) bytes);
        } else {
            Memory.putByte(body, (byte) JsonLayout.LONG_STRING);
            Memory.putInt(body + 1, bytes);
            Memory.putInt(body + 5, capacity);
        }
        return word;
    }

    int string(int tag, long address, int bytes, int capacity) {
        int word = blankString(tag, bytes, capacity);
        Memory.copy(address, JsonLayout.stringAddress(body(word)), bytes);
        return word;
    }

    /// {@return the hash that [#name] takes} Collisions cost only the sharing, so it needs no secret.
    static int nameHash(long address, int bytes) {
        return (int) KeyHash.hash(address, bytes, 0);
    }

    /// {@return the name of a member, which shares its body with an equal recent name}
    int name(int tag, long address, int bytes, int hash) {
        if (tag != PLAIN_STRING || bytes > SHARED_NAME_BYTES_MAX) {
            return string(tag, address, bytes, bytes);
        }
        int first =
                (names.length > NAMES ? (int) KeyHash.hash(address, bytes, SEED) : hash)
                        & (names.length - 2);
        for (int i = first; i < first + 2 && names[i] != 0; i++) {
            if (JsonLayout.stringEquals(body(names[i]), address, bytes)) {
                return names[i];
            }
        }
        hasNames = true;
        names[first + 1] = names[first];
        names[first] = string(tag, address, bytes, bytes);
        return names[first];
    }

    /// {@return an array whose elements the caller fills in}
    int blankArray(int size) {
        return blankContainer(ARRAY, size, size);
    }

    int emptyContainer(int tag, int capacity) {
        return indexed(blankContainer(tag, 0, capacity));
    }

    /// {@return a container with the children whose words are at this address}
    int container(int tag, long children, int size) {
        return filled(blankContainer(tag, size, JsonLayout.leastCapacity(tag, size)), children);
    }

    /// {@return a container with the children of another of this document, and with this capacity}
    int enlarged(int word, int capacity) {
        int larger = blankContainer(tag(word), JsonLayout.size(body(word)), capacity);
        return filled(larger, body(word) + WORD_BYTES);
    }

    private int filled(int word, long children) {
        long bytes = (long) JsonLayout.size(body(word)) * JsonLayout.childBytes(tag(word));
        Memory.copy(children, body(word) + WORD_BYTES, bytes);
        return indexed(word);
    }

    private int indexed(int word) {
        if (tag(word) == OBJECT) {
            MemberIndex.build(document.base(), body(word));
        }
        return word;
    }

    /// Private, so that no object leaves this class without its [MemberIndex].
    private int blankContainer(int tag, int size, int capacity) {
        int word = allocate(tag, JsonLayout.containerBodyBytes(tag, capacity));
        JsonLayout.shape(body(word), size, capacity);
        return word;
    }

    /// {@return a copy of a node of another document} What has grown keeps room to grow, or repeated appends and
    /// compactions would cause each other.
    int copy(JsonDocument from, int node) {
        int word = from.word(node);
        return switch (tag(word)) {
            case LITERAL, SMALL_INTEGER, SMALL_DECIMAL -> word;
            case NUMBER -> number(Memory.getByte(from.body(node)), from.longValue(node));
            case ARRAY, OBJECT -> copyContainer(from, node, tag(word));
            default ->
                    string(
                            tag(word),
                            from.stringAddress(node),
                            from.stringBytes(node),
                            JsonLayout.stringCapacity(from.body(node)));
        };
    }

    int copyName(JsonDocument from, int name) {
        long address = from.stringAddress(name);
        int bytes = from.stringBytes(name);
        return name(tag(from.word(name)), address, bytes, nameHash(address, bytes));
    }

    private int copyContainer(JsonDocument from, int node, int tag) {
        int size = from.size(node);
        int capacity =
                Math.min(JsonLayout.capacity(from.body(node)), JsonLayout.grownCapacity(size));
        int word = blankContainer(tag, size, capacity);
        for (int i = 0; i < size; i++) {
            int child = offset(word) + (i + 1) * JsonLayout.childBytes(tag);
            if (tag == OBJECT) {
                put(child - WORD_BYTES, copyName(from, from.name(node, i)));
            }
            put(child, copy(from, from.child(node, i)));
        }
        return indexed(word);
    }
}
