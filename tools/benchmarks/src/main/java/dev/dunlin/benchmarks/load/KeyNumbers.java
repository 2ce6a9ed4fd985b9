// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

/// Which key comes next: every key once in order, or random keys.
///
/// The random order is a xorshift sequence. For equal probabilities it has a fixed start, so that all servers see the same keys.
final class KeyNumbers {
    private static final long SEED = 0x9E3779B97F4A7C15L;

    private enum Order {
        ASCENDING,
        UNIFORM,
        ZIPF
    }

    private final long keys;
    private final double logKeys;
    private final Order order;
    private long state;

    private KeyNumbers(long keys, Order order, long state) {
        this.keys = keys;
        this.logKeys = Math.log1p((double) keys);
        this.order = order;
        this.state = state;
    }

    static KeyNumbers inOrder(long keys) {
        return new KeyNumbers(keys, Order.ASCENDING, 0);
    }

    static KeyNumbers random(long keys) {
        return new KeyNumbers(keys, Order.UNIFORM, SEED);
    }

    /// {@return keys of which the n-th has a share of about 1/n} Unlike [ZipfKeys] it needs no table, whose cache misses would slow the generator down.
    ///
    /// @param seed must differ between runs, or a cache would already hold the keys that a run writes
    static KeyNumbers zipf(long keys, long seed) {
        return new KeyNumbers(keys, Order.ZIPF, (seed * SEED) | 1);
    }

    /// {@return a number from 0 to keys-1}
    long next() {
        if (order == Order.ASCENDING) {
            long number = state;
            state = number + 1 == keys ? 0 : number + 1;
            return number;
        }
        long x = state;
        x ^= x << 13;
        x ^= x >>> 7;
        x ^= x << 17;
        state = x;
        if (order == Order.ZIPF) {
            return Math.min(keys, (long) Math.exp((x >>> 32) * 0x1p-32 * logKeys)) - 1;
        }
        // Scales 32 random bits to the range without a division; keys fit in 31 bits.
        return ((x >>> 32) * keys) >>> 32;
    }
}
