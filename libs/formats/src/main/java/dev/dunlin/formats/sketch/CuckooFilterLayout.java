// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.sketch;

import static dev.dunlin.formats.sketch.SketchType.BYTES_MAX;
import static dev.dunlin.formats.sketch.SketchType.FIRST;

import java.nio.ByteBuffer;

/// The fields of a cuckoo filter, and the check of a value that comes from a file or a payload.
///
/// ```
/// | code | filters | buckets | items | deleted | bucket size | iterations | expansion | filter | filter | ...
/// filter: | buckets | bytes | bucket | bucket | ...
/// ```
///
/// The first constants are positions of fields after the code. See [SketchType].
///
/// Thread: stateless.
public final class CuckooFilterLayout {
    public static final int BUCKET_SIZE_MAX = 255;
    public static final int U16_MAX = 65535;
    public static final int EXPANSION_MAX = 32768;

    /// What [#repair] corrects.
    public static final String ODD_EXPANSION = "a cuckoo filter whose expansion is no power of two";

    public static final int FILTERS = 0;
    public static final int BUCKETS = 1;
    public static final int ITEMS = 2;
    public static final int DELETED = 3;
    public static final int BUCKET_SIZE = 4;
    public static final int ITERATIONS = 5;
    public static final int EXPANSION = 6;
    public static final int HEADER_BYTES = FIRST + 7 * 8;

    /// Offset of the buckets in a filter.
    public static final int DATA = 16;

    private CuckooFilterLayout() {}

    /// {@return whether the fields of a value from elsewhere fit together, so that no bucket is outside of it}
    public static boolean isValid(ByteBuffer in) {
        long filters = in.getLong(FIRST + 8 * FILTERS);
        long bucketSize = in.getLong(FIRST + 8 * BUCKET_SIZE);
        long iterations = in.getLong(FIRST + 8 * ITERATIONS);
        long expansion = in.getLong(FIRST + 8 * EXPANSION);
        if (in.limit() > BYTES_MAX
                || filters < 1
                || filters > U16_MAX
                || bucketSize < 1
                || bucketSize > BUCKET_SIZE_MAX
                || iterations < 1
                || iterations > U16_MAX
                || expansion < 0
                || expansion > U16_MAX
                || !isPowerOfTwo(in.getLong(FIRST + 8 * BUCKETS))) {
            return false;
        }
        int filter = HEADER_BYTES;
        for (long i = 0; i < filters; i++) {
            long buckets = in.getLong(filter);
            long bytes = in.getLong(filter + 8);
            // With an odd expansion, releases up to 1.1.0 added filters of any size.
            if (buckets < 1 || buckets > bytes || buckets * bucketSize != bytes) {
                return false;
            }
            filter += DATA + (int) bytes;
        }
        return true;
    }

    /// Rounds the expansion of a valid value up to a power of two, as CF.RESERVE does.
    ///
    /// @return whether it has changed
    public static boolean repair(ByteBuffer in) {
        long expansion = in.getLong(FIRST + 8 * EXPANSION);
        if (expansion == 0 || isPowerOfTwo(expansion)) {
            return false;
        }
        in.putLong(
                FIRST + 8 * EXPANSION, Math.min(EXPANSION_MAX, 2 * Long.highestOneBit(expansion)));
        return true;
    }

    private static boolean isPowerOfTwo(long number) {
        return number > 0 && Long.bitCount(number) == 1;
    }
}
