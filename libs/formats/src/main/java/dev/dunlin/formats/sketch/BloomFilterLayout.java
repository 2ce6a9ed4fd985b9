// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.sketch;

import static dev.dunlin.formats.sketch.SketchType.BYTES_MAX;
import static dev.dunlin.formats.sketch.SketchType.FIRST;

import java.nio.ByteBuffer;

/// The fields of a Bloom filter, and the check of a value that comes from a file or a payload.
///
/// ```
/// | code | items | filters | options | growth | filter | filter | ...
/// filter: | capacity | error rate | hashes | bits per item | bits | log2 of bits or 0 | bytes | bytes... | items |
/// ```
///
/// The first constants are positions of fields after the code. See [SketchType].
///
/// Thread: stateless.
public final class BloomFilterLayout {
    public static final int ITEMS = 0;
    public static final int FILTERS = 1;
    public static final int OPTIONS = 2;
    public static final int GROWTH = 3;
    public static final int HEADER_BYTES = FIRST + 4 * 8;

    /// This and the following are offsets in a filter.
    public static final int CAPACITY = 0;

    public static final int ERROR_RATE = 8;
    public static final int HASHES = 16;
    public static final int BITS_PER_ITEM = 24;
    public static final int BITS = 32;
    public static final int BITS_LOG2 = 40;
    public static final int BYTES = 48;
    public static final int DATA = 56;

    /// The number of items comes after the data.
    public static final int FILTER_BYTES = DATA + 8;

    /// Options: sizes are not rounded to powers of two.
    public static final int EXACT_SIZE = 1;

    /// Hashes have 64 bits.
    public static final int LONG_HASHES = 4;

    public static final int NOT_SCALING = 8;
    private static final int OPTIONS_ALL = 15;

    /// The smallest error rate that a double can represent needs fewer.
    private static final int HASHES_MAX = 1100;

    private static final double LN_2 = 0.693147180559945;

    private BloomFilterLayout() {}

    /// {@return how many hash functions a filter uses}
    public static long hashes(double bitsPerItem) {
        return (long) Math.ceil(LN_2 * bitsPerItem);
    }

    /// {@return whether the fields of a value from an external source are consistent, so that no
    /// bit is outside of it}
    public static boolean isValid(ByteBuffer in) {
        long filters = in.getLong(FIRST + 8 * FILTERS);
        long options = in.getLong(FIRST + 8 * OPTIONS);
        if (filters < 1
                || in.limit() > BYTES_MAX
                || (options & LONG_HASHES) == 0
                || (options & ~OPTIONS_ALL) != 0) {
            return false;
        }
        long items = 0;
        int filter = HEADER_BYTES;
        for (long i = 0; i < filters; i++) {
            int data = (int) in.getLong(filter + BYTES);
            if (!isValidFilter(in, filter, data)) {
                return false;
            }
            items += in.getLong(filter + DATA + data);
            filter += FILTER_BYTES + data;
        }
        return items == in.getLong(FIRST + 8 * ITEMS);
    }

    private static boolean isValidFilter(ByteBuffer in, int filter, int data) {
        double errorRate = in.getDouble(filter + ERROR_RATE);
        long log2 = in.getLong(filter + BITS_LOG2);
        return data > 0
                && errorRate > 0
                && errorRate < 1
                && in.getLong(filter + BITS) == data * 8L
                && log2 >= 0
                && log2 < 63
                && 1L << log2 <= data * 8L
                && in.getLong(filter + HASHES) == hashes(in.getDouble(filter + BITS_PER_ITEM))
                && in.getLong(filter + HASHES) > 0
                && in.getLong(filter + HASHES) <= HASHES_MAX;
    }
}
