// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import java.util.BitSet;

/// The keys of one workload in one slot. Clients share the newest key.
///
/// A key is retired after some steps or unknown outcomes, which keeps the checker's work linear in the length of the run. Thread: any.
final class KeySequence {
    private static final int FAILURES_MAX = 2;

    private final String prefix;
    private final int stepsPerKey;
    private final BitSet used = new BitSet();
    private int current;
    private int steps;
    private int failures;

    /// @param step how many steps have used the key before
    record Turn(int number, int step) {}

    KeySequence(String prefix, int stepsPerKey) {
        this.prefix = prefix;
        this.stepsPerKey = stepsPerKey;
    }

    synchronized Turn next() {
        if (steps >= stepsPerKey || failures >= FAILURES_MAX) {
            current++;
            steps = 0;
            failures = 0;
        }
        used.set(current);
        return new Turn(current, steps++);
    }

    /// Notes that an operation on this key may or may not have happened.
    synchronized void unknownOutcome(int number) {
        failures += number == current ? 1 : 0;
    }

    synchronized int[] used() {
        return used.stream().toArray();
    }

    String key(int number) {
        return prefix + number;
    }
}
