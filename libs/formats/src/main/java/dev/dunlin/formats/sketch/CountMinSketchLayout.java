// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.sketch;

import static dev.dunlin.formats.sketch.SketchType.BYTES_MAX;
import static dev.dunlin.formats.sketch.SketchType.FIRST;

import java.nio.ByteBuffer;

/// The fields of a count-min sketch, and the check of a value that comes from a file or a payload.
///
/// ```
/// | code | width | depth | count of all items | bytes | row | row | ...
/// ```
///
/// The first constants are positions of fields after the code. See [SketchType].
///
/// Thread: stateless.
public final class CountMinSketchLayout {
    public static final int WIDTH = 0;
    public static final int DEPTH = 1;
    public static final int COUNT = 2;
    public static final int BYTES = 3;
    public static final int COUNTERS = FIRST + 4 * 8;

    private CountMinSketchLayout() {}

    /// {@return how long a new value of this shape is; may be more than is allowed}
    public static long bytesFor(long width, long depth) {
        long cells = Math.multiplyHigh(width, depth) == 0 ? width * depth : -1;
        return cells < 0 || cells > BYTES_MAX ? Long.MAX_VALUE : COUNTERS + cells * Integer.BYTES;
    }

    /// {@return whether the fields of a value from elsewhere fit together}
    public static boolean isValid(ByteBuffer in) {
        long width = in.getLong(FIRST + 8 * WIDTH);
        long depth = in.getLong(FIRST + 8 * DEPTH);
        return width > 0 && depth > 0 && bytesFor(width, depth) == in.limit();
    }
}
