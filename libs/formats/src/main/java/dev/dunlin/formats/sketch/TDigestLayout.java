// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.sketch;

import static dev.dunlin.formats.sketch.SketchType.BYTES_MAX;
import static dev.dunlin.formats.sketch.SketchType.FIRST;

import java.nio.ByteBuffer;

/// The fields of a t-digest, and the check of a value that comes from a file or a payload.
///
/// ```
/// | code | compression | min | max | room | merged nodes | new nodes | merges | merged weight | new weight | mean... | weight... |
/// ```
///
/// The first constants are positions of fields after the code. See [SketchType].
///
/// Thread: stateless.
public final class TDigestLayout {
    public static final int COMPRESSION = 0;
    public static final int MIN = 1;
    public static final int MAX = 2;
    public static final int ROOM = 3;
    public static final int MERGED = 4;
    public static final int NEW = 5;
    public static final int MERGES = 6;
    public static final int MERGED_WEIGHT = 7;
    public static final int NEW_WEIGHT = 8;
    public static final int NODES = FIRST + 9 * 8;

    /// The share by which the stated weight may differ from the sum of the nodes. Sums above 2^53 are rounded.
    private static final double ROUNDING_MAX = 1e-4;

    private TDigestLayout() {}

    /// {@return how many nodes a digest has room for}
    public static long roomFor(long compression) {
        return 6 * compression + 10;
    }

    /// {@return how long a new value is; may be more than is allowed}
    public static long bytesFor(long compression) {
        return compression > BYTES_MAX ? Long.MAX_VALUE : NODES + 16 * roomFor(compression);
    }

    /// Adds the node of a single number, which RedisBloom leaves out of its files; it is the lowest and the highest.
    public static void addSingle(ByteBuffer in) {
        if (in.getLong(FIRST + 8 * MERGED) == 0
                && in.getLong(FIRST + 8 * NEW) == 1
                && in.getDouble(FIRST + 8 * NEW_WEIGHT) == 1
                && in.getLong(FIRST + 8 * ROOM) > 1) {
            in.putLong(FIRST + 8 * MERGED, 1).putDouble(FIRST + 8 * MERGED_WEIGHT, 1);
            in.putLong(FIRST + 8 * NEW, 0).putDouble(FIRST + 8 * NEW_WEIGHT, 0);
            in.putDouble(NODES, in.getDouble(FIRST + 8 * MIN));
            in.putDouble(NODES + 8 * (int) in.getLong(FIRST + 8 * ROOM), 1);
        }
    }

    /// {@return whether the fields of a value from elsewhere fit together, apart from what [#repair] corrects}
    public static boolean isValid(ByteBuffer in) {
        double compression = in.getDouble(FIRST + 8 * COMPRESSION);
        long room = in.getLong(FIRST + 8 * ROOM);
        long merged = in.getLong(FIRST + 8 * MERGED);
        double weight = in.getDouble(FIRST + 8 * MERGED_WEIGHT);
        if (in.limit() > BYTES_MAX
                || !(compression >= 1 && compression <= BYTES_MAX)
                || room != roomFor((long) compression)
                || in.getLong(FIRST + 8 * NEW) != 0
                || in.getLong(FIRST + 8 * NEW_WEIGHT) != 0
                || merged < 0
                || merged > room) {
            return false;
        }
        for (int i = 0; i < merged; i++) {
            if (!(weight(in, i) >= 1)) {
                return false;
            }
        }
        double sum = weightSum(in);
        return sum == weight || Math.abs(sum - weight) < ROUNDING_MAX * sum;
    }

    /// Corrects what rounding and overflow have done to a valid value in RedisBloom, or in releases up to 1.1.0.
    ///
    /// @return whether anything has changed
    public static boolean repair(ByteBuffer in) {
        boolean changed = replace(in, FIRST + 8 * MERGED_WEIGHT, weightSum(in));
        int merged = (int) in.getLong(FIRST + 8 * MERGED);
        double min = in.getDouble(FIRST + 8 * MIN);
        double max = in.getDouble(FIRST + 8 * MAX);
        double lowest = Double.MAX_VALUE;
        double highest = -Double.MAX_VALUE;
        double previous = Double.isFinite(min) ? min : 0;
        for (int i = 0; i < merged; i++) {
            // The true mean is lost. That of the previous node keeps the order.
            double mean = in.getDouble(NODES + 8 * i);
            previous = Double.isFinite(mean) ? mean : previous;
            changed |= replace(in, NODES + 8 * i, previous);
            lowest = Math.min(lowest, previous);
            highest = Math.max(highest, previous);
        }
        changed |= replace(in, FIRST + 8 * MIN, Double.isFinite(min) ? min : lowest);
        changed |= replace(in, FIRST + 8 * MAX, Double.isFinite(max) ? max : highest);
        return changed;
    }

    private static boolean replace(ByteBuffer in, int offset, double number) {
        boolean differs = in.getDouble(offset) != number;
        in.putDouble(offset, number);
        return differs;
    }

    private static double weight(ByteBuffer in, int node) {
        return in.getDouble(NODES + 8 * ((int) in.getLong(FIRST + 8 * ROOM) + node));
    }

    private static double weightSum(ByteBuffer in) {
        double sum = 0;
        for (int i = 0; i < in.getLong(FIRST + 8 * MERGED); i++) {
            sum += weight(in, i);
        }
        return sum;
    }
}
