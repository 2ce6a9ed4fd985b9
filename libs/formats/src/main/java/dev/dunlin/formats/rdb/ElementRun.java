// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.formats.memory.Blob;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Consecutive elements of a collection, packed into one array. That costs much less than an object for each of them.
///
/// ```
/// | bytes i32 | string or number | the next ...
/// | LONG i32  | the next ...                         stands for the next of the long strings, which are not copied
/// ```
///
/// Integers are little-endian, and a number has eight bytes.
///
/// Thread: filled by the thread that reads the value, then handed over and not changed any more.
public final class ElementRun {
    public static final int HEADER_BYTES = Integer.BYTES;
    public static final int LONG = -1;

    private static final VarHandle I32 =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle I64 =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final List<Blob> longStrings = new ArrayList<>();
    private byte[] packed;
    private int bytes;
    private int count;
    private int longest;
    private long contentBytes;

    /// @param bytesExpected roughly how many bytes will be packed
    public ElementRun(int bytesExpected) {
        packed = new byte[bytesExpected];
    }

    public void add(Blob string) {
        if (string.isNative() || string.bytes() >= Blob.LONG_BYTES) {
            addUncopied(string);
        } else {
            add(string.array(), 0, string.bytes());
        }
    }

    /// Adds a string as a long one, whatever its length.
    void addUncopied(Blob string) {
        int at = append(0);
        I32.set(packed, at - HEADER_BYTES, LONG);
        longStrings.add(string);
        contentBytes += string.bytes();
        longest = Math.max(longest, string.bytes());
    }

    void add(byte[] source, int index, int length) {
        int at = append(length);
        System.arraycopy(source, index, packed, at, length);
        longest = Math.max(longest, length);
    }

    /// Adds the decimal text of an integer.
    void addText(long integer) {
        int length = IntegerText.textBytes(integer);
        int at = append(length);
        IntegerText.write(integer, packed, at);
        longest = Math.max(longest, length);
    }

    public void addNumber(long number) {
        int at = append(Long.BYTES);
        I64.set(packed, at, number);
    }

    /// {@return where the content of a new element goes}
    private int append(int length) {
        int at = bytes + HEADER_BYTES;
        if (length > packed.length - at) {
            packed = Arrays.copyOf(packed, Math.max(packed.length * 2, at + length));
        }
        I32.set(packed, bytes, length);
        bytes = at + length;
        contentBytes += length;
        count++;
        return at;
    }

    /// {@return the array, of which [#bytes] are used; it must not be changed}
    public byte[] packed() {
        return packed;
    }

    public int bytes() {
        return bytes;
    }

    public List<Blob> longStrings() {
        return longStrings;
    }

    /// {@return how many strings and numbers there are}
    public int count() {
        return count;
    }

    /// {@return the length of the longest string}
    public int longest() {
        return longest;
    }

    /// {@return the length of all strings and numbers}
    long contentBytes() {
        return contentBytes;
    }

    /// {@return an object for each string and number}
    public List<Blob> toList() {
        List<Blob> all = new ArrayList<>(count);
        var longOnes = longStrings.iterator();
        for (int at = HEADER_BYTES; at <= bytes; at += HEADER_BYTES) {
            int length = (int) I32.get(packed, at - HEADER_BYTES);
            if (length == LONG) {
                all.add(longOnes.next());
            } else {
                all.add(Blob.of(Arrays.copyOfRange(packed, at, at + length)));
                at += length;
            }
        }
        return all;
    }
}
