// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

/// Estimates from the registers of a HyperLogLog how many elements were added to it. This is the improved raw estimator of Otmar
/// Ertl, "New cardinality estimation algorithms for HyperLogLog sketches" (arXiv:1702.01284), section 3, which needs no bias
/// correction and no switch to linear counting.
///
/// Thread: stateless.
final class CardinalityEstimate {
    /// 0.5 / ln 2: the limit of alpha as the number of registers grows.
    private static final double ALPHA = 0.7213475204444817;

    private static final double REGISTERS = HyperLogLog.REGISTERS;

    /// The highest value that has a [#weight].
    private static final int WEIGHED_MAX = 32;

    /// From this bit on, a sum of weights counts the registers that are zero.
    private static final int ZEROS_SHIFT = 48;

    private CardinalityEstimate() {}

    /// {@return what a register adds to the argument of [#ofWeights]: 2 to the power of minus its value, in fixed point}
    static long weight(int value) {
        return value == 0 ? 1L << ZEROS_SHIFT : (1L << WEIGHED_MAX) >>> value;
    }

    /// Same as [#ofHistogram] if no register is above 32, because neither of them has to round its sum then.
    ///
    /// @param weights the sum of the weights of all registers
    static long ofWeights(long weights) {
        double powers = (double) (weights & (1L << ZEROS_SHIFT) - 1) / (1L << WEIGHED_MAX);
        return of(powers, (int) (weights >>> ZEROS_SHIFT));
    }

    /// {@return the estimate, or [Long#MIN_VALUE] when it does not fit into a long}
    ///
    /// @param histogram how many registers have each value
    static long ofHistogram(int[] histogram) {
        double powers =
                REGISTERS * tau((REGISTERS - histogram[HyperLogLog.HASH_BITS + 1]) / REGISTERS);
        for (int value = HyperLogLog.HASH_BITS; value >= 1; value--) {
            powers = 0.5 * (powers + histogram[value]);
        }
        return of(powers, histogram[0]);
    }

    private static long of(double powers, int zeros) {
        double estimate =
                ALPHA * REGISTERS * REGISTERS / (powers + REGISTERS * sigma(zeros / REGISTERS));
        return estimate < 0x1p63 ? Math.round(estimate) : Long.MIN_VALUE;
    }

    private static double sigma(double x) {
        if (x == 1) {
            return Double.POSITIVE_INFINITY;
        }
        double power = x;
        double factor = 1;
        double sum = x;
        double before;
        do {
            power *= power;
            before = sum;
            sum += power * factor;
            factor += factor;
        } while (before != sum);
        return sum;
    }

    private static double tau(double x) {
        if (x == 0 || x == 1) {
            return 0;
        }
        double root = x;
        double factor = 1;
        double sum = 1 - x;
        double before;
        do {
            root = Math.sqrt(root);
            before = sum;
            factor *= 0.5;
            sum -= (1 - root) * (1 - root) * factor;
        } while (before != sum);
        return sum / 3;
    }
}
