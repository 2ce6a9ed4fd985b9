// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.Slot;

/// A short hash tag for each slot, so that clients send a text with this tag to the owner of the slot.
///
/// Each is the shortest text of digits and letters that has the slot, and the first of them in the order `0-9a-zA-Z`. These are
/// the tags that Valkey uses.
///
/// Thread: immutable; made once per process, at the first use, in a few milliseconds.
final class SlotTags {
    private static final byte[] LETTERS =
            "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ".getBytes(ISO_8859_1);

    /// Texts of this length reach every slot.
    private static final int LENGTH_MAX = 3;

    private static final String[] TAGS = new String[Slot.COUNT];

    static {
        for (int length = 1; length <= LENGTH_MAX; length++) {
            fill(new byte[length], 0);
        }
    }

    private SlotTags() {}

    static String of(int slot) {
        return TAGS[slot];
    }

    private static void fill(byte[] text, int from) {
        for (byte letter : LETTERS) {
            text[from] = letter;
            if (from + 1 < text.length) {
                fill(text, from + 1);
                continue;
            }
            int slot = Slot.ofKey(text);
            if (TAGS[slot] == null) {
                TAGS[slot] = new String(text, ISO_8859_1);
            }
        }
    }
}
