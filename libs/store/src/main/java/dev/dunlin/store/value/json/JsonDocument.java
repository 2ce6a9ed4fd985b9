// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonLayout.ARRAY;
import static dev.dunlin.store.value.json.JsonLayout.LITERAL;
import static dev.dunlin.store.value.json.JsonLayout.MEMBER_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.NUMBER;
import static dev.dunlin.store.value.json.JsonLayout.OBJECT;
import static dev.dunlin.store.value.json.JsonLayout.SMALL_DECIMAL;
import static dev.dunlin.store.value.json.JsonLayout.SMALL_INTEGER;
import static dev.dunlin.store.value.json.JsonLayout.WORD_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.offset;
import static dev.dunlin.store.value.json.JsonLayout.tag;

import dev.dunlin.formats.memory.Memory;

/// Reads a document in native memory ([JsonLayout]).
///
/// A node is the offset of its word. It is valid until its parent gains or loses a child, or the document is compacted.
/// The caller asks for the [#kind] of a node before it asks for its content. [JsonBounds] checks each reference.
///
/// Thread: that of the memory's owner.
public final class JsonDocument {
    /// Means no node.
    public static final int NONE = -1;

    private long base;

    /// {@return this flyweight, which now reads the document at this address}
    public JsonDocument open(long address) {
        base = address;
        return this;
    }

    public int root() {
        return JsonLayout.ROOT;
    }

    public JsonKind kind(int node) {
        int word = word(node);
        return switch (tag(word)) {
            case LITERAL -> word == JsonLayout.NULL ? JsonKind.NULL : JsonKind.BOOLEAN;
            case SMALL_INTEGER -> JsonKind.INTEGER;
            case SMALL_DECIMAL -> JsonKind.DOUBLE;
            case NUMBER ->
                    switch (Memory.getByte(body(node))) {
                        case JsonLayout.SIGNED -> JsonKind.INTEGER;
                        case JsonLayout.UNSIGNED -> JsonKind.UNSIGNED;
                        default -> JsonKind.DOUBLE;
                    };
            case ARRAY -> JsonKind.ARRAY;
            case OBJECT -> JsonKind.OBJECT;
            default -> JsonKind.STRING;
        };
    }

    public boolean booleanValue(int node) {
        return word(node) == JsonLayout.TRUE;
    }

    /// {@return the 64 bits of a signed or unsigned integer}
    public long longValue(int node) {
        int word = word(node);
        return tag(word) == NUMBER ? Memory.getLong(body(node) + 1) : JsonLayout.smallInteger(word);
    }

    /// {@return the double that is nearest to a number of any kind}
    public double doubleValue(int node) {
        int word = word(node);
        if (tag(word) == SMALL_DECIMAL) {
            return JsonLayout.decimalDigits(word)
                    / JsonLayout.POWERS_OF_TEN[JsonLayout.decimalPlaces(word)];
        }
        long bits = longValue(node);
        return switch (kind(node)) {
            case INTEGER -> (double) bits;
            case UNSIGNED -> 2 * (double) (bits >>> 1 | (bits & 1));
            default -> Double.longBitsToDouble(bits);
        };
    }

    /// {@return where a string is, as valid UTF-8 without escapes}
    public long stringAddress(int node) {
        return JsonLayout.stringAddress(JsonBounds.string(base, word(node)));
    }

    public int stringBytes(int node) {
        return JsonLayout.stringBytes(JsonBounds.string(base, word(node)));
    }

    /// {@return how many elements or members a node has; 0 if it is no container}
    public int size(int node) {
        int word = word(node);
        return tag(word) >= ARRAY ? JsonLayout.size(JsonBounds.container(base, word)) : 0;
    }

    /// {@return an element of an array, or the value of a member of an object}
    public int child(int container, int position) {
        int word = word(container);
        JsonBounds.position(JsonBounds.container(base, word), position);
        return offset(word) + (position + 1) * JsonLayout.childBytes(tag(word));
    }

    /// {@return the position that [#child] takes for this child}
    public int position(int container, int child) {
        int word = word(container);
        return JsonBounds.position(
                JsonBounds.container(base, word),
                (child - offset(word)) / JsonLayout.childBytes(tag(word)) - 1);
    }

    /// {@return the name of a member, as a node that is a string}
    public int name(int object, int position) {
        int word = word(object);
        JsonBounds.position(JsonBounds.object(base, word), position);
        return offset(word) + WORD_BYTES + position * MEMBER_BYTES;
    }

    /// {@return the value of the member with this name, or [#NONE]}
    public int member(int object, long name, int bytes) {
        int position = MemberIndex.find(base, JsonBounds.object(base, word(object)), name, bytes);
        return position < 0 ? NONE : child(object, position);
    }

    /// {@return the value of the member with this name, or [#NONE]}
    public int member(int object, byte[] name) {
        int position = MemberIndex.find(base, JsonBounds.object(base, word(object)), name);
        return position < 0 ? NONE : child(object, position);
    }

    /// {@return whether two nodes are equal} The order of members does not count. An integer equals no double.
    public boolean same(int node, JsonDocument other, int otherNode) {
        JsonKind kind = kind(node);
        if (kind != other.kind(otherNode) || size(node) != other.size(otherNode)) {
            return false;
        }
        return switch (kind) {
            case NULL, BOOLEAN -> word(node) == other.word(otherNode);
            case INTEGER, UNSIGNED -> longValue(node) == other.longValue(otherNode);
            case DOUBLE -> doubleValue(node) == other.doubleValue(otherNode);
            case STRING ->
                    JsonLayout.stringEquals(
                            body(node),
                            other.stringAddress(otherNode),
                            other.stringBytes(otherNode));
            case ARRAY, OBJECT -> sameChildren(node, other, otherNode);
        };
    }

    private boolean sameChildren(int node, JsonDocument other, int otherNode) {
        boolean array = tag(word(node)) == ARRAY;
        for (int i = 0; i < size(node); i++) {
            int counterpart =
                    array
                            ? other.child(otherNode, i)
                            : other.member(
                                    otherNode,
                                    stringAddress(name(node, i)),
                                    stringBytes(name(node, i)));
            if (counterpart == NONE || !same(child(node, i), other, counterpart)) {
                return false;
            }
        }
        return true;
    }

    /// {@return the bytes of all bodies in and below a node} A shared name counts for each member that has it.
    public long treeBytes(int node) {
        long bytes = bodyBytes(node);
        boolean object = tag(word(node)) == OBJECT;
        for (int i = size(node) - 1; i >= 0; i--) {
            bytes += treeBytes(child(node, i)) + (object ? bodyBytes(name(node, i)) : 0);
        }
        return bytes;
    }

    /// {@return the bytes from the document's start to the end of its last body}
    public int usedBytes() {
        return Memory.getInt(base + JsonLayout.USED);
    }

    /// Copies all [#usedBytes] to an address.
    public void copyTo(long target) {
        Memory.copy(base, target, usedBytes());
    }

    /// {@return at least as many bytes as belong to no node any more}
    int garbageBytes() {
        return Memory.getInt(base + JsonLayout.GARBAGE);
    }

    long bodyBytes(int node) {
        int tag = tag(word(node));
        return switch (tag) {
            case LITERAL, SMALL_INTEGER, SMALL_DECIMAL -> 0;
            case NUMBER -> JsonLayout.NUMBER_BYTES;
            case ARRAY, OBJECT ->
                    JsonLayout.containerBodyBytes(tag, JsonLayout.capacity(body(node)));
            default -> JsonLayout.stringBodyBytes(JsonLayout.stringCapacity(body(node)));
        };
    }

    long base() {
        return base;
    }

    int word(int node) {
        return Memory.getInt(JsonBounds.node(base, node));
    }

    /// {@return the address of a node's body}
    long body(int node) {
        int word = word(node);
        return switch (tag(word)) {
            case NUMBER -> JsonBounds.number(base, word);
            case ARRAY, OBJECT -> JsonBounds.container(base, word);
            default -> JsonBounds.string(base, word);
        };
    }
}
