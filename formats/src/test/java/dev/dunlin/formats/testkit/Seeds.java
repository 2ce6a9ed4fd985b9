// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.testkit;

import java.util.Random;

/// Seeded loops for tests that need a [Random]. A failure names its seed, and `-Dseed=N` repeats only that one.
public final class Seeds {
    private Seeds() {}

    /// What must be true for every seed.
    @FunctionalInterface
    public interface Property {
        void check(Random random) throws Exception;
    }

    /// Runs a property once for each of the seeds 1 to `count`.
    public static void forEach(int count, Property property) {
        dev.dunlin.clusterbus.testkit.Seeds.forEachSeed(
                count, seed -> property.check(new Random(seed)));
    }
}
