// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.sketch;

import static dev.dunlin.formats.sketch.SketchType.BYTES_MAX;
import static dev.dunlin.formats.sketch.SketchType.FIRST;

import java.nio.ByteBuffer;

/// The fields of a top-k list, and the check of a value that comes from a file or a payload.
///
/// ```
/// | code | k | width | depth | decay | bytes | cell... | bytes | leader... | bytes, name, 0 | bytes, name, 0 | ...
/// cell:   | fingerprint u32 | count u32 |
/// leader: | fingerprint u32 | name's length u32 | random u64 | count u32 | unused u32 |
/// ```
///
/// The first constants are positions of fields after the code. See [SketchType].
///
/// Thread: stateless.
public final class TopKLayout {
    public static final int K = 0;
    public static final int WIDTH = 1;
    public static final int DEPTH = 2;
    public static final int DECAY = 3;
    public static final int CELLS_BYTES = 4;
    public static final int CELLS = FIRST + 5 * 8;
    public static final int CELL_BYTES = 8;
    public static final int LEADER_BYTES = 24;
    public static final int NAME_BYTES = 4;
    public static final int RANDOM = 8;
    public static final int COUNT = 16;

    /// Offset of the count in a cell.
    public static final int CELL_COUNT = 4;

    private TopKLayout() {}

    /// {@return how long a new value of this shape is; may be more than is allowed}
    public static long bytesFor(long k, long width, long depth) {
        double bytes =
                CELLS + (double) width * depth * CELL_BYTES + 8 + (double) k * (LEADER_BYTES + 9);
        return bytes > BYTES_MAX ? Long.MAX_VALUE : (long) bytes;
    }

    /// {@return whether the fields of a value from elsewhere fit together}
    public static boolean isValid(ByteBuffer in) {
        long k = in.getLong(FIRST + 8 * K);
        long width = in.getLong(FIRST + 8 * WIDTH);
        long depth = in.getLong(FIRST + 8 * DEPTH);
        double decay = in.getDouble(FIRST + 8 * DECAY);
        if (k < 1
                || width < 1
                || depth < 1
                || !(decay > 0 && decay <= 1)
                || bytesFor(k, width, depth) > BYTES_MAX
                || in.getLong(FIRST + 8 * CELLS_BYTES) != width * depth * CELL_BYTES) {
            return false;
        }
        int leaders = CELLS + (int) (width * depth * CELL_BYTES);
        if (in.getLong(leaders) != k * LEADER_BYTES) {
            return false;
        }
        int name = leaders + 8 + (int) k * LEADER_BYTES;
        for (long i = 0; i < k; i++) {
            int bytes = (int) in.getLong(name);
            if (bytes < 1) {
                return false;
            }
            name += 8 + bytes;
        }
        return true;
    }
}
