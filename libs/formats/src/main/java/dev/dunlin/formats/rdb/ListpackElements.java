// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;

/// The elements of a listpack that was read into memory. For the layout see the node's `Listpack`.
public final class ListpackElements extends PackedElements {
    private static final int HEADER_BYTES = 6;
    private static final int COUNT_UNKNOWN = 0xffff;
    private static final int END = 0xff;

    private ListpackElements(Blob blob) {
        super(blob);
        cursor = HEADER_BYTES;
    }

    /// {@return the elements of a blob, after checking each of them}
    static ListpackElements of(Blob blob, RdbDecoder decoder) throws RdbFormatException {
        var elements = new ListpackElements(blob);
        elements.check(decoder);
        return elements;
    }

    /// Checks a listpack as if it came from a file. {@return the number of its elements}
    public static long checkedCount(byte[] listpack) throws RdbFormatException {
        var decoder = new RdbDecoder(new RdbInput(listpack, 0, 0), RdbLimits.DEFAULT);
        return of(Blob.of(listpack), decoder).count();
    }

    @Override
    public boolean next() {
        int lead = u8(cursor);
        if (lead < 0x80) {
            setInteger(lead);
            cursor += 2;
        } else if (lead < 0xc0) {
            setText(cursor + 1, lead - 0x80);
            cursor += lead - 0x7e;
        } else {
            return nextLonger(lead);
        }
        return true;
    }

    /// The rarer encodings are apart, so that the JIT can inline the usual ones.
    private boolean nextLonger(int lead) {
        if (lead == END) {
            return false;
        }
        int encoded = (int) encodedBytes(cursor, lead);
        if ((lead & 0xf0) == 0xe0) {
            setText(cursor + 2, encoded - 2);
        } else if (lead == 0xf0) {
            setText(cursor + 5, encoded - 5);
        } else {
            setInteger(integer(cursor, lead));
        }
        cursor += encoded + backlenBytes(encoded);
        return true;
    }

    private long integer(int index, int lead) {
        if (lead < 0x80) {
            return lead;
        }
        if (lead < 0xe0) {
            int signed = ((((lead & 0x1f) << 8) | u8(index + 1)) << 19) >> 19;
            return signed;
        }
        return switch (lead) {
            case 0xf1 -> i16(index + 1);
            case 0xf2 -> i24(index + 1);
            case 0xf3 -> i32(index + 1);
            default -> i64(index + 1);
        };
    }

    private long encodedBytes(int index, int lead) {
        if (lead < 0x80) {
            return 1;
        }
        if (lead < 0xc0) {
            return 1L + (lead & 0x3f);
        }
        if (lead < 0xe0) {
            return 2;
        }
        if (lead < 0xf0) {
            return 2L + (((lead & 0x0f) << 8) | u8(index + 1));
        }
        return switch (lead) {
            case 0xf0 -> 5 + u32(index + 1);
            case 0xf1 -> 3;
            case 0xf2 -> 4;
            case 0xf3 -> 5;
            default -> 9;
        };
    }

    /// {@return how many bytes the back length of an element with this much encoding and data takes}
    public static int backlenBytes(long encoded) {
        if (encoded <= 127) {
            return 1;
        }
        if (encoded < 16383) {
            return 2;
        }
        if (encoded < 2097151) {
            return 3;
        }
        return encoded < 268435455 ? 4 : 5;
    }

    private void check(RdbDecoder decoder) throws RdbFormatException {
        int end = blob().bytes() - 1;
        if (end < HEADER_BYTES || u32(0) != blob().bytes() || u8(end) != END) {
            throw decoder.corrupt("listpack: wrong size or no end mark");
        }
        int index = HEADER_BYTES;
        int elements = 0;
        boolean canonical = true;
        while (index < end) {
            int lead = u8(index);
            int shortBytes = lead - 0x7f;
            // Most elements are short strings, whose back length is one byte.
            if ((lead & 0xc0) == 0x80
                    && shortBytes < end - index
                    && u8(index + shortBytes) == shortBytes) {
                canonical &= !isIntegerText(index + 1, shortBytes - 1);
                index += shortBytes + 1;
                elements++;
                continue;
            }
            int size = shortIntegerBytes(lead);
            if (size > 0 && size < end - index && u8(index + size) == size) {
                canonical &= size == 1 || size == integerBytes(integer(index, lead));
                index += size + 1;
            } else {
                int encoded = checkedBytes(decoder, index, lead);
                canonical &= isShortest(index, lead, encoded);
                index += encoded + backlenBytes(encoded);
            }
            elements++;
        }
        int stated = i16(4) & 0xffff;
        if (stated != COUNT_UNKNOWN && stated != elements) {
            throw decoder.corrupt(
                    "listpack: " + stated + " elements stated, " + elements + " found");
        }
        setCount(elements);
        setCanonical(canonical && stated == Math.min(elements, COUNT_UNKNOWN));
    }

    /// {@return the size of an integer of up to 32 bits that begins with this byte, or 0 for another element}
    private static int shortIntegerBytes(int lead) {
        if (lead >= 0xf1) {
            return lead <= 0xf3 ? lead - 0xf1 + 3 : 0;
        }
        return lead < 0x80 ? 1 : (lead & 0xe0) == 0xc0 ? 2 : 0;
    }

    /// {@return how many bytes of encoding and data an element has, after checking that it is complete}
    private int checkedBytes(RdbDecoder decoder, int index, int lead) throws RdbFormatException {
        int left = blob().bytes() - 1 - index;
        if (lead > 0xf4) {
            throw corrupt(decoder, "byte " + lead + " is no encoding", index);
        }
        if (lead >= 0xe0 && lead <= 0xf0 && (lead < 0xf0 ? 2 : 5) > left) {
            throw corrupt(decoder, "element past the end", index);
        }
        long encoded = encodedBytes(index, lead);
        int back = backlenBytes(encoded);
        if (encoded + back > left) {
            throw corrupt(decoder, "element past the end", index);
        }
        if (!isBacklen(index + (int) encoded, back, encoded)) {
            throw corrupt(decoder, "wrong back length", index);
        }
        return (int) encoded;
    }

    private static RdbFormatException corrupt(RdbDecoder decoder, String what, int index) {
        return decoder.corrupt("listpack: " + what + ", at " + index);
    }

    /// {@return whether an integer or a long string has no shorter encoding}
    private boolean isShortest(int index, int lead, int encoded) {
        if ((lead & 0xf0) == 0xe0) {
            return encoded - 2 >= 64;
        }
        return lead == 0xf0 ? encoded - 5 >= 4096 : encoded == integerBytes(integer(index, lead));
    }

    /// {@return how many bytes the shortest encoding of an integer takes}
    public static int integerBytes(long value) {
        if (value >= 0 && value <= 127) {
            return 1;
        }
        if (value >= -4096 && value <= 4095) {
            return 2;
        }
        if (value == (short) value) {
            return 3;
        }
        if (value >= -(1 << 23) && value < 1 << 23) {
            return 4;
        }
        return value == (int) value ? 5 : 9;
    }

    private boolean isBacklen(int index, int bytes, long expected) {
        long value = u8(index);
        if (value > 0x7f) {
            return false;
        }
        for (int i = 1; i < bytes; i++) {
            int digit = u8(index + i);
            if (digit < 0x80) {
                return false;
            }
            value = (value << 7) | (digit & 0x7f);
        }
        return value == expected;
    }
}
