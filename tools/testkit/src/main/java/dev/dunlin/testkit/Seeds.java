// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.util.Random;

/// Seeds of random tests. They are the same in every build, so that a build fails only because of what was changed; `bin/dev fuzz` tries
/// others. A failure names its seed, and `-Dseed=N` repeats only that one.
public final class Seeds {
    /// The seed of a test that makes one long random run instead of many short ones.
    public static final long LONG_RUN = Long.getLong("seed", 20_261_126L);

    private Seeds() {}

    /// What is checked for one seed.
    @FunctionalInterface
    public interface Property {
        void check(Random random) throws Exception;
    }

    /// What is checked with a seed itself.
    @FunctionalInterface
    public interface SeedProperty {
        void check(long seed) throws Exception;
    }

    /// Runs `property` with seeds 1 to `runs`, or with the one seed named by the system property `seed`.
    public static void forEach(int runs, Property property) {
        forEachSeed(runs, seed -> property.check(new Random(seed)));
    }

    /// Same as [#forEach], but passes on the seed itself instead of a generator.
    public static void forEachSeed(int runs, SeedProperty property) {
        Long only = Long.getLong("seed");
        long first = only != null ? only : 1;
        long last = only != null ? only : runs;
        for (long seed = first; seed <= last; seed++) {
            try {
                property.check(seed);
            } catch (Exception | AssertionError failure) {
                throw new AssertionError(
                        "failed with -Dseed=" + seed + ": " + failure.getMessage(), failure);
            }
        }
    }
}
