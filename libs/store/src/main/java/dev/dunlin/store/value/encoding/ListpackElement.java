// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.formats.rdb.ListpackElements;

/// Text to put into a listpack or to look for in one. It is examined once, and can then be used several times.
///
/// A flyweight: set it with one of the `of...` methods, use it, set it again; nothing is allocated. It only refers to its
/// bytes, which must stay in place and unchanged until the last use, and must not lie in the listpack that is changed.
///
/// Thread: belongs to one thread.
public final class ListpackElement {
    private static final byte[] NO_BYTES = {};

    private final byte[] digits = new byte[IntegerText.TEXT_BYTES_MAX];

    private boolean integer;
    private long value;
    private byte[] array = NO_BYTES;
    private int arrayIndex;

    /// 0 when the bytes are in `array`.
    private long address;

    /// Negative for an integer whose text has not been needed yet.
    private int textBytes;

    private int encodedBytes;

    /// Refers to `bytes` bytes of native memory.
    public ListpackElement ofMemory(long source, int bytes) {
        array = NO_BYTES;
        address = source;
        textBytes = bytes;
        integer =
                bytes > 0 && mayBeDecimal(Memory.getByte(source)) && Decimal.isLong(source, bytes);
        if (integer) {
            value = Decimal.parseLong(source, bytes);
        }
        encodedBytes =
                integer
                        ? ListpackEncoding.integerBytes(value)
                        : ListpackEncoding.stringBytes(bytes);
        return this;
    }

    /// Refers to `bytes` bytes of an array.
    public ListpackElement ofBytes(byte[] source, int index, int bytes) {
        array = source;
        arrayIndex = index;
        address = 0;
        textBytes = bytes;
        integer = false;
        if (bytes > 0 && mayBeDecimal(source[index])) {
            detectInteger(source, index);
        }
        encodedBytes =
                integer
                        ? ListpackEncoding.integerBytes(value)
                        : ListpackEncoding.stringBytes(bytes);
        return this;
    }

    /// Refers to a whole array.
    public ListpackElement ofBytes(byte[] source) {
        return ofBytes(source, 0, source.length);
    }

    /// Refers to bytes that were read from a file or a payload.
    public ListpackElement of(Blob source) {
        return source.isNative()
                ? ofMemory(source.address(), source.bytes())
                : ofBytes(source.array());
    }

    /// Stands for the decimal text of an integer.
    public ListpackElement ofInteger(long number) {
        textBytes = -1;
        address = 0;
        integer = true;
        value = number;
        encodedBytes = ListpackEncoding.integerBytes(number);
        return this;
    }

    /// {@return how many bytes this takes in a listpack, including encoding and back length}
    public int entryBytes() {
        return encodedBytes + ListpackElements.backlenBytes(encodedBytes);
    }

    /// {@return how many bytes this takes in a [Pack]}
    public int encodedBytes() {
        return encodedBytes;
    }

    /// {@return the size of the text, even if it is stored as an integer}
    public int textBytes() {
        if (textBytes < 0) {
            textBytes = IntegerText.write(value, digits, 0);
            array = digits;
            arrayIndex = 0;
        }
        return textBytes;
    }

    /// {@return whether the text is a canonical integer, and so is stored as one}
    public boolean isInteger() {
        return integer;
    }

    /// {@return the integer, when [#isInteger]}
    public long integer() {
        return value;
    }

    /// {@return the address of the bytes when they are in native memory, otherwise 0}
    public long address() {
        return address;
    }

    /// Copies the text into native memory.
    public void copyText(long target) {
        int bytes = textBytes();
        if (address != 0) {
            Memory.copy(address, target, bytes);
        } else {
            Memory.copyIn(array, arrayIndex, target, bytes);
        }
    }

    /// Two bytes of the encoded element tell it from most others: the last two of a string, or the lowest two of an integer.
    ///
    /// @return where they are in the encoded element
    int probeOffset() {
        return integer ? (encodedBytes > 2 ? 1 : 0) : Math.max(0, encodedBytes - 2);
    }

    /// {@return which bits of the two bytes at [#probeOffset] belong to the element}
    int probeMask() {
        return encodedBytes == 1 ? 0xff : 0xffff;
    }

    /// {@return the bytes at [#probeOffset], little-endian; only one if the encoded element has no more}
    int probe() {
        if (integer) {
            int low = (int) value & 0xffff;
            return encodedBytes == 2 ? 0xc0 | (low >> 8 & 0x1f) | (low & 0xff) << 8 : low;
        }
        return switch (textBytes) {
            case 0 -> 0x80;
            case 1 -> 0x81 | textByte(0) << 8;
            default -> textByte(textBytes - 2) | textByte(textBytes - 1) << 8;
        };
    }

    private int textByte(int index) {
        return (address != 0 ? Memory.getByte(address + index) : array[arrayIndex + index]) & 0xff;
    }

    private static boolean mayBeDecimal(byte first) {
        return first == '-' || (first >= '0' && first <= '9');
    }

    private void detectInteger(byte[] text, int index) {
        integer = IntegerText.isCanonical(text, index, textBytes);
        if (integer) {
            value = IntegerText.parse(text, index, textBytes);
        }
    }

    public boolean textEquals(long other, int bytes) {
        if (bytes != textBytes()) {
            return false;
        }
        if (address != 0) {
            return Memory.equal(address, other, bytes);
        }
        for (int i = 0; i < bytes; i++) {
            if (array[arrayIndex + i] != Memory.getByte(other + i)) {
                return false;
            }
        }
        return true;
    }

    /// Writes the whole entry: encoding, data, back length.
    void writeTo(long target) {
        ListpackEncoding.writeBacklen(encodeTo(target), encodedBytes);
    }

    /// Writes encoding and data, and returns the address after them.
    public long encodeTo(long target) {
        if (integer) {
            ListpackEncoding.writeInteger(target, value);
        } else {
            copyText(ListpackEncoding.writeStringHeader(target, textBytes));
        }
        return target + encodedBytes;
    }
}
