// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import java.time.Duration;

/// What the operator wants to keep. A backup stays if any of these keeps it, and the newest always does.
///
/// @param count how many of the newest stay
/// @param age those that are younger stay
/// @param daily the last backup of each day stays, for this many of the latest days that have one; `weekly` and `monthly` likewise
/// @param hold how long the last backup from before an incident stays; zero switches that off
public record Retention(
        int count, Duration age, int daily, int weekly, int monthly, Duration hold) {
    /// An incomplete backup that is younger may still be running.
    public static final Duration RUNNING_MAX = Duration.ofDays(1);

    public static final int HOLD_DAYS_DEFAULT = 30;

    /// {@return what `--keep` alone asks for}
    public static Retention newest(int count) {
        return new Retention(count, Duration.ZERO, 0, 0, 0, Duration.ofDays(HOLD_DAYS_DEFAULT));
    }

    int countOf(Period period) {
        return switch (period) {
            case DAY -> daily;
            case WEEK -> weekly;
            case MONTH -> monthly;
        };
    }
}
