// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import io.netty.buffer.ByteBuf;

/// The pattern of a BY or GET: `weight_*` names a string, `object_*->field` a field of a hash, `#` is the element itself.
///
/// The first star is replaced by the element. An arrow counts only after the star and with a field name after it;
/// otherwise it is part of the key's name.
final class SortPattern {
    private final byte[] text;
    private final int star;
    private final int nameEnd;

    SortPattern(byte[] text) {
        this.text = text;
        // Redis treats it as a C string, which ends at a zero byte.
        int end = indexOf((byte) 0, 0);
        int limit = end < 0 ? text.length : end;
        int found = indexOf((byte) '*', 0);
        this.star = found >= limit ? -1 : found;
        int arrow = -1;
        for (int i = star + 1; star >= 0 && i + 2 < limit && arrow < 0; i++) {
            arrow = text[i] == '-' && text[i + 1] == '>' ? i : -1;
        }
        this.nameEnd = arrow < 0 ? text.length : arrow;
    }

    private int indexOf(byte wanted, int from) {
        for (int i = from; i < text.length; i++) {
            if (text[i] == wanted) {
                return i;
            }
        }
        return -1;
    }

    boolean hasStar() {
        return star >= 0;
    }

    boolean isElement() {
        return text.length > 0 && text[0] == '#' && (text.length == 1 || text[1] == 0);
    }

    /// Writes the name of the key for an element; only for a pattern with a star.
    void writeName(byte[] element, ByteBuf to) {
        to.writeBytes(text, 0, star).writeBytes(element);
        if (star + 1 < nameEnd) {
            to.writeBytes(text, star + 1, nameEnd - star - 1);
        }
    }

    /// {@return whether the key holds a hash, and not a string}
    boolean hasField() {
        return nameEnd < text.length;
    }

    void writeField(ByteBuf to) {
        to.writeBytes(text, nameEnd + 2, text.length - nameEnd - 2);
    }
}
