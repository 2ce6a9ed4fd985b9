// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/// A clock that is ahead of another by as much as the test says.
///
/// Thread: any.
final class TestClock implements InstantSource {
    /// Well within the 46 bits that Redis allows for the time of a hash field.
    private static final Instant LATEST = Instant.ofEpochSecond(64_060_588_800L);

    private final InstantSource base;
    private volatile Duration ahead = Duration.ZERO;

    TestClock(InstantSource base) {
        this.base = base;
    }

    synchronized void advance(Duration duration) {
        if (duration.isNegative() || duration.compareTo(Duration.between(instant(), LATEST)) > 0) {
            throw new IllegalArgumentException(
                    "time can only be turned forward, up to " + LATEST + "; got " + duration);
        }
        ahead = ahead.plus(duration);
    }

    @Override
    public Instant instant() {
        return base.instant().plus(ahead);
    }
}
