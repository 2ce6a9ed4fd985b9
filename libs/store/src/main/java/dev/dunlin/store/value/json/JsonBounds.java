// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonLayout.WORD_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.offset;
import static dev.dunlin.store.value.json.JsonLayout.tag;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;

/// Turns the references of a document into addresses. Each reference is checked, in production too, so a wrong one
/// stops the node before it reaches another key. `base` is the address of the document.
///
/// Thread: stateless.
final class JsonBounds {
    private static final String OUTSIDE = "a JSON reference leaves its document";

    private JsonBounds() {}

    /// {@return the address of a node's word}
    static long node(long base, int node) {
        return node == JsonLayout.ROOT ? base : range(base, node, WORD_BYTES);
    }

    // The following return the address of a word's body.

    static long number(long base, int word) {
        Invariant.check(tag(word) == JsonLayout.NUMBER, "a JSON node is no number");
        return range(base, offset(word), JsonLayout.NUMBER_BYTES);
    }

    static long string(long base, int word) {
        Invariant.check(
                tag(word) == JsonLayout.PLAIN_STRING || tag(word) == JsonLayout.ESCAPED_STRING,
                "a JSON node is no string");
        return string(base, end(base), word);
    }

    /// Same for a name, or a word whose tag is known.
    static long string(long base, long end, int word) {
        long body = before(end, base + offset(word), 1);
        int bytes = Memory.getByte(body) & 0xFF;
        return bytes == JsonLayout.LONG_STRING
                ? longString(base, word)
                : before(end, body, 1L + bytes);
    }

    private static long longString(long base, int word) {
        long body = range(base, offset(word), JsonLayout.LONG_STRING_HEADER_BYTES);
        long capacity = Integer.toUnsignedLong(JsonLayout.stringCapacity(body));
        Invariant.check(
                Integer.toUnsignedLong(JsonLayout.stringBytes(body)) <= capacity,
                "a JSON string exceeds its capacity");
        return range(base, offset(word), JsonLayout.LONG_STRING_HEADER_BYTES + capacity);
    }

    static long container(long base, int word) {
        Invariant.check(tag(word) >= JsonLayout.ARRAY, "a JSON node is no container");
        long body = range(base, offset(word), WORD_BYTES);
        int capacity = JsonLayout.capacity(body);
        Invariant.check(JsonLayout.size(body) <= capacity, "a JSON container exceeds its capacity");
        return range(base, offset(word), JsonLayout.containerBodyBytes(tag(word), capacity));
    }

    static long object(long base, int word) {
        Invariant.check(tag(word) == JsonLayout.OBJECT, "a JSON node is no object");
        return container(base, word);
    }

    /// {@return the address after the document's last body}
    static long end(long base) {
        return base + Memory.getInt(base + JsonLayout.USED);
    }

    /// For loops that keep the document's [#end]. No offset is negative, so a body cannot begin before the document.
    ///
    /// @return the address
    static long before(long end, long address, long bytes) {
        Invariant.check(bytes >= 0 && address + bytes <= end, OUTSIDE);
        return address;
    }

    /// {@return the position, which must be that of a child of the container with this body}
    static int position(long body, int position) {
        Invariant.check(
                position >= 0 && position < JsonLayout.size(body),
                "a JSON container has no such child");
        return position;
    }

    private static long range(long base, int offset, long bytes) {
        Invariant.check(
                offset >= JsonLayout.HEADER_BYTES
                        && offset + bytes <= Memory.getInt(base + JsonLayout.USED),
                OUTSIDE);
        return base + offset;
    }
}
