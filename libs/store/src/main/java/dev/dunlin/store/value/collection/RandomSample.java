// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.base.HeapBudget;
import java.util.BitSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Chooses `wanted` of `count` things, each with the same probability, while the caller goes through all of them once.
///
/// Thread: the one that created it.
final class RandomSample {
    private static final int DRAWN_BYTES = 64;

    /// Of so few things, the wanted ones are drawn at once, which takes one random number for each of them instead of one for each thing.
    private static final int DRAWN_AT_ONCE_MAX = 4096;

    private final int count;
    private final RandomGenerator random;
    private final @Nullable BitSet drawn;
    private int wanted;
    private int passed;

    /// @param wanted at most `count`
    RandomSample(int count, int wanted, RandomGenerator random) {
        this.count = count;
        this.wanted = wanted;
        this.random = random;
        this.drawn = count <= DRAWN_AT_ONCE_MAX ? draw(count, wanted, random) : null;
    }

    /// Floyd's algorithm.
    private static BitSet draw(int count, int wanted, RandomGenerator random) {
        var drawn = new BitSet(count);
        for (int last = count - wanted; last < count; last++) {
            int thing = random.nextInt(last + 1);
            drawn.set(drawn.get(thing) ? last : thing);
        }
        return drawn;
    }

    /// {@return whether the Java heap has room to draw so many one by one instead, which needs a set of those that were drawn}
    static boolean mayDraw(int wanted) {
        return HeapBudget.hasRoom((long) DRAWN_BYTES * wanted);
    }

    /// {@return whether the next one is taken}
    boolean takesNext() {
        int thing = passed++;
        if (drawn != null) {
            return drawn.get(thing);
        }
        boolean takes = random.nextInt(count - thing) < wanted;
        if (takes) {
            wanted--;
        }
        return takes;
    }

    /// {@return the index of the next one that is taken; there must be one}
    int nextTaken() {
        if (drawn != null) {
            passed = drawn.nextSetBit(passed);
        }
        while (true) {
            if (takesNext()) {
                return passed - 1;
            }
        }
    }
}
