// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.base.HeapBudget;
import java.util.random.RandomGenerator;

/// Chooses `wanted` of `remaining` things, each with the same probability, while the caller goes through all of them once.
///
/// Thread: the one that created it.
final class RandomSample {
    private static final int DRAWN_BYTES = 64;

    private int remaining;
    private int wanted;
    private final RandomGenerator random;

    /// @param wanted at most `remaining`
    RandomSample(int remaining, int wanted, RandomGenerator random) {
        this.remaining = remaining;
        this.wanted = wanted;
        this.random = random;
    }

    /// {@return whether the Java heap has room to draw so many one by one instead, which needs a set of those that were drawn}
    static boolean mayDraw(int wanted) {
        return HeapBudget.hasRoom((long) DRAWN_BYTES * wanted);
    }

    /// {@return whether the next one is taken}
    boolean takesNext() {
        boolean takes = random.nextInt(remaining) < wanted;
        remaining--;
        if (takes) {
            wanted--;
        }
        return takes;
    }
}
