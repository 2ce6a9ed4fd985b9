// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

/// The random numbers of scripts: those of C's `lrand48`, so that a script gets the same ones as in Redis.
public final class LuaRandom {
    private static final long FACTOR = 0x5DEECE66DL;
    private static final long SUMMAND = 0xB;
    private static final long MASK = (1L << 48) - 1;
    private static final int SEED_END = 0x330E;

    /// The state before a seed is set.
    private long value = 0x1234_ABCD_330EL;

    public void seed(int seed) {
        value = (Integer.toUnsignedLong(seed) << 16) + SEED_END;
    }

    /// {@return the next number, from 0 to 2^31 - 1}
    public int next() {
        value = (value * FACTOR + SUMMAND) & MASK;
        return (int) (value >>> 17);
    }
}
