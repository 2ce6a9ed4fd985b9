// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.formats.memory.Blob;
import java.nio.ByteBuffer;

/// Elements packed in one blob. All of it is checked when this object is created, so reading the elements cannot fail.
///
/// A subclass says where the current element is: text in the blob, or an integer.
abstract class PackedElements implements Elements {
    private final Blob blob;
    private final ByteBuffer view;

    /// Where the next element starts.
    int cursor;

    private final byte[] digits = new byte[IntegerText.TEXT_BYTES_MAX];
    private long count;
    private boolean integer;
    private long value;
    private int textIndex;
    private int textBytes;

    PackedElements(Blob blob) {
        this.blob = blob;
        this.view = blob.view();
    }

    @Override
    public final long count() {
        return count;
    }

    @Override
    public abstract boolean next();

    @Override
    public final Blob element() {
        if (!integer) {
            return blob.slice(textIndex, textBytes);
        }
        byte[] text = new byte[IntegerText.textBytes(value)];
        IntegerText.write(value, text, 0);
        return Blob.of(text);
    }

    /// {@return whether the current element is stored as an integer}
    final boolean isInteger() {
        return integer;
    }

    /// {@return the current element, when [#isInteger]}
    final long integer() {
        return value;
    }

    final Blob blob() {
        return blob;
    }

    /// {@return a hash of the current element's text; only for a blob on the heap}
    final long hash() {
        if (!integer) {
            return hash(blob.array(), textIndex, textBytes);
        }
        return hash(digits, 0, IntegerText.write(value, digits, 0));
    }

    private static long hash(byte[] text, int index, int bytes) {
        long hash = bytes;
        for (int i = index; i < index + bytes; i++) {
            hash = (hash ^ text[i]) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }

    final void setCount(long elements) {
        count = elements;
    }

    final void setInteger(long number) {
        integer = true;
        value = number;
    }

    final void setText(int index, int bytes) {
        integer = false;
        textIndex = index;
        textBytes = bytes;
    }

    final int u8(int index) {
        return view.get(index) & 0xff;
    }

    final int i16(int index) {
        return view.getShort(index);
    }

    final int i24(int index) {
        return (i16(index) & 0xffff) | (view.get(index + 2) << 16);
    }

    final int i32(int index) {
        return view.getInt(index);
    }

    final long u32(int index) {
        return i32(index) & 0xffffffffL;
    }

    final long i64(int index) {
        return view.getLong(index);
    }
}
