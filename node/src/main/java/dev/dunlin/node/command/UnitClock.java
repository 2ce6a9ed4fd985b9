// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

/// What TIME returns in a transaction or script: one moment, in the millisecond from which its TTLs count.
///
/// Each unit gets another microsecond, because rate limiters use it as the name of a request.
///
/// Thread: owned by the node's loop.
final class UnitClock {
    /// A longer way back means that the machine's clock was set.
    private static final long REPEATED_MICROS_MAX = 100_000;

    private long micros;
    private boolean frozen;

    /// {@return Unix time in microseconds}
    ///
    /// @param unixMs the time from which the unit's TTLs count
    long micros(long unixMs, long exactMicros) {
        if (!frozen) {
            long wanted = exactMicros / 1000 == unixMs ? exactMicros : unixMs * 1000;
            boolean repeated = wanted <= micros && micros - wanted < REPEATED_MICROS_MAX;
            micros = repeated ? micros + 1 : wanted;
            frozen = true;
        }
        return micros;
    }

    void unitEnded() {
        frozen = false;
    }
}
