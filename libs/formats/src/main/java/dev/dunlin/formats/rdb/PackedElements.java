// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.formats.memory.Blob;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Elements packed in one blob. All of it is checked when this object is created, so reading the elements cannot fail.
///
/// A subclass says where the current element is: text in the blob, or an integer.
abstract class PackedElements implements Elements {
    private static final VarHandle I16 =
            MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle I32 =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle I64 =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final Blob blob;

    /// Empty if the blob is in native memory.
    private final byte[] array;

    /// Only for a blob in native memory, because a buffer is much slower than an array.
    private final @Nullable ByteBuffer view;

    /// Where the next element starts.
    int cursor;

    private long count;
    private boolean storable;
    private boolean integer;
    private long value;
    private int textIndex;
    private int textBytes;

    PackedElements(Blob blob) {
        this.blob = blob;
        this.array = (blob.isNative() ? Blob.EMPTY : blob).array();
        this.view = blob.isNative() ? blob.view() : null;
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

    /// {@return where the current element is in the blob, unless it [#isInteger]}
    final int textIndex() {
        return textIndex;
    }

    final int textBytes() {
        return textBytes;
    }

    /// {@return whether the blob is on the Java heap, has elements, and encodes them exactly as a node would}
    final boolean isStorable() {
        return storable;
    }

    /// Call this after [#setCount].
    final void setCanonical(boolean canonical) {
        storable = canonical && count > 0 && !blob.isNative();
    }

    /// {@return a hash of the current element's text; only for a blob on the heap}
    final long hash() {
        if (integer) {
            return mix(value);
        }
        if (isIntegerText(textIndex, textBytes)) {
            return mix(IntegerText.parse(array, textIndex, textBytes));
        }
        int end = textIndex + textBytes;
        long hash = (long) textBytes << 56;
        if (textBytes < Long.BYTES) {
            for (int i = 0; i < textBytes; i++) {
                hash |= (long) u8(textIndex + i) << (8 * i);
            }
            return mix(hash);
        }
        for (int at = textIndex; at < end - Long.BYTES; at += Long.BYTES) {
            hash = mix(hash ^ i64(at));
        }
        return mix(hash ^ i64(end - Long.BYTES));
    }

    private static long mix(long bits) {
        long product = (bits ^ (bits >>> 32)) * 0x9e3779b97f4a7c15L;
        return product ^ (product >>> 29);
    }

    /// {@return whether a text in the blob could be stored as an integer; false if the blob is not on the heap}
    final boolean isIntegerText(int index, int bytes) {
        return view == null && array[index] <= '9' && IntegerText.isCanonical(array, index, bytes);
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
        return (view == null ? array[index] : view.get(index)) & 0xff;
    }

    final int i16(int index) {
        return view == null ? (short) I16.get(array, index) : view.getShort(index);
    }

    final int i24(int index) {
        return (i16(index) & 0xffff) | ((byte) u8(index + 2) << 16);
    }

    final int i32(int index) {
        return view == null ? (int) I32.get(array, index) : view.getInt(index);
    }

    final long u32(int index) {
        return i32(index) & 0xffffffffL;
    }

    final long i64(int index) {
        return view == null ? (long) I64.get(array, index) : view.getLong(index);
    }
}
