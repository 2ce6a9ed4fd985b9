// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import java.time.Duration;

/// Which backups stay. A complete one stays if either limit keeps it, and the newest always does.
///
/// @param count how many of the newest stay
/// @param age those that are younger stay
public record Retention(int count, Duration age) {
    /// An incomplete backup that is younger may still be running.
    public static final Duration RUNNING_MAX = Duration.ofDays(1);

    /// @param newer how many backups with data are newer
    boolean keeps(boolean complete, int newer, Duration itsAge) {
        return complete
                ? newer < Math.max(1, count) || itsAge.compareTo(age) < 0
                : itsAge.compareTo(RUNNING_MAX) < 0;
    }
}
