// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;
import static dev.dunlin.store.value.json.JsonLayout.ESCAPED_STRING;
import static dev.dunlin.store.value.json.JsonLayout.MEMBER_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.NUMBER;
import static dev.dunlin.store.value.json.JsonLayout.OBJECT;
import static dev.dunlin.store.value.json.JsonLayout.PLAIN_STRING;
import static dev.dunlin.store.value.json.JsonLayout.WORD_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.offset;
import static dev.dunlin.store.value.json.JsonLayout.tag;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;

/// Changes the nodes of a document. New content comes from a draft of the [JsonParser]. The caller has checked kinds,
/// positions and [JsonLimits], so no change fails.
///
/// Thread: owned by the node's loop.
public final class JsonEditor {
    private final JsonDocument document;
    private final BodyWriter writer;

    JsonEditor(JsonDocument document, BodyWriter writer) {
        this.document = document;
        this.writer = writer;
    }

    public void set(int node, JsonDocument draft, int value) {
        replace(node, writer.copy(draft, value));
    }

    public void setBoolean(int node, boolean value) {
        replace(node, value ? JsonLayout.TRUE : JsonLayout.FALSE);
    }

    public void setInteger(int node, long value) {
        if (!overwriteNumber(node, JsonLayout.SIGNED, value)) {
            replace(node, writer.integer(value));
        }
    }

    public void setDouble(int node, double value) {
        if (!overwriteNumber(node, JsonLayout.DOUBLE, Double.doubleToRawLongBits(value))) {
            replace(node, writer.decimal(value));
        }
    }

    /// Removes all children.
    public void clear(int container) {
        replace(container, writer.emptyContainer(tag(document.word(container)), 0));
    }

    public void append(int string, JsonDocument draft, int suffix) {
        int before = document.stringBytes(string);
        int bytes = before + draft.stringBytes(suffix);
        int tag =
                tag(draft.word(suffix)) == PLAIN_STRING
                        ? tag(document.word(string))
                        : ESCAPED_STRING;
        if (bytes > JsonLayout.stringCapacity(document.body(string))) {
            int longer =
                    writer.blankString(tag, bytes, (int) JsonLayout.grownStringCapacity(bytes));
            Memory.copy(
                    document.stringAddress(string),
                    JsonLayout.stringAddress(writer.body(longer)),
                    before);
            replace(string, longer);
        } else if (bytes > before) {
            Memory.putInt(document.body(string) + 1, bytes);
            writer.put(string, JsonLayout.word(tag, offset(document.word(string))));
        }
        Memory.copy(
                draft.stringAddress(suffix),
                document.stringAddress(string) + before,
                bytes - before);
    }

    /// Inserts all elements of a draft's array before this position.
    public void insert(int array, int position, JsonDocument draft, int elements) {
        int size = document.size(array);
        int count = draft.size(elements);
        enlarge(array, size + count);
        moveElements(array, position, position + count, size - position);
        for (int i = 0; i < count; i++) {
            writer.put(
                    document.child(array, position + i),
                    writer.copy(draft, draft.child(elements, i)));
        }
    }

    /// Removes the elements from one position up to another, which stays.
    public void removeRange(int array, int from, int to) {
        int size = document.size(array);
        for (int i = from; i < to; i++) {
            discard(WORD_BYTES + document.treeBytes(document.child(array, i)));
        }
        moveElements(array, to, from, size - to);
        JsonLayout.size(document.body(array), size - (to - from));
    }

    /// Removes an element.
    ///
    /// @return a node with its value, which is valid until the array grows or the document is compacted
    public int pop(int array, int position) {
        int word = document.word(document.child(array, position));
        int vacated = document.child(array, document.size(array) - 1);
        removeRange(array, position, position + 1);
        writer.put(vacated, word);
        return vacated;
    }

    /// Removes several elements, and moves each of the others at most once.
    ///
    /// @param elements distinct nodes in ascending order
    void removeElements(int array, int[] elements) {
        int size = document.size(array);
        for (int i = 0; i < elements.length; i++) {
            discard(WORD_BYTES + document.treeBytes(elements[i]));
            int position = document.position(array, elements[i]);
            int next = i + 1 < elements.length ? document.position(array, elements[i + 1]) : size;
            moveElements(array, position + 1, position - i, next - position - 1);
        }
        JsonLayout.size(document.body(array), size - elements.length);
    }

    /// Adds a member with the value null, whose name must be new.
    ///
    /// @return the value's node
    public int addMember(int object, byte[] name) {
        int tag = PLAIN_STRING;
        for (byte next : name) {
            tag = JsonPrinter.needsEscape(next & 0xFF) ? ESCAPED_STRING : tag;
        }
        int word = writer.blankString(tag, name.length, name.length);
        Memory.copyIn(name, 0, JsonLayout.stringAddress(writer.body(word)), name.length);
        return addMember(object, word);
    }

    private int addMember(int object, int nameWord) {
        int position = document.size(object);
        enlarge(object, position + 1);
        writer.put(document.name(object, position), nameWord);
        writer.put(document.child(object, position), JsonLayout.NULL);
        MemberIndex.add(document.base(), document.body(object), position);
        return document.child(object, position);
    }

    /// Removes the member whose value is this node. As in Redis, the last member takes its place.
    void removeMember(int object, int value) {
        long base = document.base();
        long body = document.body(object);
        int position = document.position(object, value);
        int last = document.size(object) - 1;
        discard(
                MEMBER_BYTES
                        + document.bodyBytes(document.name(object, position))
                        + document.treeBytes(value));
        MemberIndex.remove(base, body, position);
        if (position != last) {
            MemberIndex.remove(base, body, last);
            Memory.copy(
                    base + document.name(object, last),
                    base + document.name(object, position),
                    MEMBER_BYTES);
            MemberIndex.add(base, body, position);
        }
        JsonLayout.size(body, last);
    }

    /// Applies a merge patch (RFC 7396).
    public void merge(int node, JsonDocument draft, int patch) {
        if (draft.kind(patch) != JsonKind.OBJECT) {
            set(node, draft, patch);
            return;
        }
        if (document.kind(node) != JsonKind.OBJECT) {
            replace(
                    node,
                    writer.emptyContainer(OBJECT, JsonLayout.grownCapacity(draft.size(patch))));
        }
        for (int i = 0; i < draft.size(patch); i++) {
            int name = draft.name(patch, i);
            int change = draft.child(patch, i);
            int member = document.member(node, draft.stringAddress(name), draft.stringBytes(name));
            if (draft.kind(change) != JsonKind.NULL) {
                merge(
                        member != NONE ? member : addMember(node, writer.copyName(draft, name)),
                        draft,
                        change);
            } else if (member != NONE) {
                removeMember(node, member);
            }
        }
    }

    private boolean overwriteNumber(int node, byte kind, long bits) {
        if (tag(document.word(node)) != NUMBER) {
            return false;
        }
        Memory.putByte(document.body(node), kind);
        Memory.putLong(document.body(node) + 1, bits);
        return true;
    }

    /// Raises the size of a container. The caller fills in the new children.
    private void enlarge(int container, int size) {
        if (size > JsonLayout.capacity(document.body(container))) {
            int larger = writer.enlarged(document.word(container), JsonLayout.grownCapacity(size));
            discard(document.bodyBytes(container));
            writer.put(container, larger);
        }
        JsonLayout.size(document.body(container), size);
    }

    private void moveElements(int array, int from, int to, long count) {
        Invariant.check(
                Math.min(from, to) >= 0
                        && count >= 0
                        && Math.max(from, to) + count <= document.size(array),
                "moved elements leave their JSON array");
        long first = document.body(array) + WORD_BYTES;
        Memory.copy(
                first + (long) from * WORD_BYTES,
                first + (long) to * WORD_BYTES,
                count * WORD_BYTES);
    }

    private void replace(int node, int word) {
        discard(document.treeBytes(node));
        writer.put(node, word);
    }

    private void discard(long bytes) {
        writer.putHeader(
                JsonLayout.GARBAGE,
                (int) Math.min(document.usedBytes(), document.garbageBytes() + bytes));
    }
}
