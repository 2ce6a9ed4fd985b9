// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

/// How many tests ended in each way. A class that fails outside its tests counts as one failed test.
record Counts(long passed, long failed, long skipped) {
    static final Counts NONE = new Counts(0, 0, 0);
    static final Counts ONE_FAILED = new Counts(0, 1, 0);

    Counts plus(Counts other) {
        return new Counts(passed + other.passed, failed + other.failed, skipped + other.skipped);
    }

    @Override
    public String toString() {
        return passed + " passed, " + failed + " failed, " + skipped + " skipped";
    }
}
