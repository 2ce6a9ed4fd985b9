// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;

/// Works out what changes do to the size of a document, before they are made.
///
/// Thread: one object for each command.
public final class JsonGrowth {
    /// An object that gains members is copied, and may get an index. The copies take less than this many times the
    /// bodies of the object and its patch.
    private static final int OBJECT_COPIES = 6;

    private final JsonDocument document;
    private long freedBytes;
    private long copiedBytes;

    public JsonGrowth(JsonDocument document) {
        this.document = document;
    }

    /// {@return the most that so many new numbers or empty containers take}
    public static long ofScalars(long count) {
        return count * JsonLayout.NUMBER_BYTES;
    }

    /// {@return what the copies of strings take, when so many bytes are appended to each}
    ///
    /// @param strings in ascending order, with their repetitions
    public static long ofAppends(JsonDocument document, int[] strings, int suffixBytes) {
        long sum = 0;
        long bytes = 0;
        long capacity = 0;
        for (int i = 0; i < strings.length; i++) {
            if (i == 0 || strings[i] != strings[i - 1]) {
                bytes = document.stringBytes(strings[i]);
                capacity = JsonLayout.stringCapacity(document.body(strings[i]));
            }
            bytes += suffixBytes;
            if (bytes > capacity) {
                capacity = JsonLayout.grownStringCapacity(bytes);
                sum += JsonLayout.stringBodyBytes(capacity);
            }
        }
        return sum;
    }

    /// Counts [JsonEditor#set].
    public void set(int node) {
        freedBytes += document.treeBytes(node);
    }

    /// Counts [JsonEditor#merge].
    ///
    /// @param node [JsonDocument#NONE] for a new member
    public void merge(int node, JsonDocument draft, int patch) {
        boolean patches = draft.kind(patch) == JsonKind.OBJECT;
        boolean stays = patches && node != NONE && document.kind(node) == JsonKind.OBJECT;
        if (!stays && node != NONE) {
            set(node);
        }
        if (!patches) {
            return;
        }
        copiedBytes +=
                OBJECT_COPIES * (draft.bodyBytes(patch) + (stays ? document.bodyBytes(node) : 0));
        for (int i = 0; i < draft.size(patch); i++) {
            int name = draft.name(patch, i);
            merge(
                    stays
                            ? document.member(
                                    node, draft.stringAddress(name), draft.stringBytes(name))
                            : NONE,
                    draft,
                    draft.child(patch, i));
        }
    }

    /// {@return the bytes of the nodes that are replaced}
    public long freedBytes() {
        return freedBytes;
    }

    /// {@return at least the bytes of the larger bodies that objects get}
    public long copiedBytes() {
        return copiedBytes;
    }
}
