// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;

/// The elements of an intset: integers in ascending order, without duplicates.
///
/// ```
/// 0                       4           8
/// | u32 bytes per element | u32 count | element ...
/// ```
final class IntsetElements extends PackedElements {
    private static final int HEADER_BYTES = 8;

    private final int width;

    private IntsetElements(Blob blob, int width) {
        super(blob);
        this.width = width;
        cursor = HEADER_BYTES;
    }

    /// {@return the elements of a blob, after checking each of them}
    static IntsetElements of(Blob blob, RdbDecoder decoder) throws RdbFormatException {
        if (blob.bytes() < HEADER_BYTES) {
            throw decoder.corrupt("intset: too short");
        }
        long width = blob.view().getInt(0) & 0xffffffffL;
        if (width != 2 && width != 4 && width != 8) {
            throw decoder.corrupt("intset: elements of " + width + " bytes");
        }
        var elements = new IntsetElements(blob, (int) width);
        elements.check(decoder);
        return elements;
    }

    @Override
    public boolean next() {
        if (cursor == blob().bytes()) {
            return false;
        }
        setInteger(valueAt(cursor));
        cursor += width;
        return true;
    }

    private long valueAt(int index) {
        return switch (width) {
            case 2 -> i16(index);
            case 4 -> i32(index);
            default -> i64(index);
        };
    }

    private void check(RdbDecoder decoder) throws RdbFormatException {
        long count = u32(4);
        if (count == 0 || HEADER_BYTES + count * width != blob().bytes()) {
            throw decoder.corrupt(
                    "intset: " + count + " elements of " + width + " bytes in " + blob().bytes());
        }
        long lowest = valueAt(HEADER_BYTES);
        long highest = lowest;
        for (int i = 1; i < (int) count; i++) {
            int index = HEADER_BYTES + i * width;
            long value = valueAt(index);
            if (highest >= value) {
                throw decoder.corrupt("intset: not in ascending order, at " + index);
            }
            highest = value;
        }
        setCount(count);
        long halfWidthMax = (1L << (4 * width - 1)) - 1;
        setCanonical(width == Short.BYTES || lowest < ~halfWidthMax || highest > halfWidthMax);
    }
}
