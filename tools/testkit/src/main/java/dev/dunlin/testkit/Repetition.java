// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.util.List;

/// What `bin/dev verify --long` adds to the usual run: more seeds and rounds, further variants of a test, and the slow tests of the
/// harnesses themselves. Every guarantee of the product keeps a test in the usual run.
public final class Repetition {
    /// The JUnit tag of tests that only the long run has. They are excluded from the usual run, not skipped.
    public static final String TAG = "repetition";

    private static final boolean LONG = Boolean.getBoolean("test.long");

    private Repetition() {}

    /// {@return the number that applies to this run}
    public static int of(int usual, int inLongRun) {
        return LONG ? inLongRun : usual;
    }

    /// {@return the arguments of a parameterized test: `usual`, and in the long run `further` too}
    public static <T> List<T> variants(T usual, T further) {
        return LONG ? List.of(usual, further) : List.of(usual);
    }

    /// {@return the value of a system property if it is set, otherwise the number that applies to this run}
    public static int of(String property, int usual, int inLongRun) {
        return Integer.getInteger(property, of(usual, inLongRun));
    }
}
