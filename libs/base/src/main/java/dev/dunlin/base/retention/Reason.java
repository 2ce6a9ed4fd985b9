// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

/// Why a backup stays.
public enum Reason {
    /// It is among the newest ones.
    NEWEST,
    /// It is younger than the age limit.
    RECENT,
    DAILY,
    WEEKLY,
    MONTHLY,
    /// It has a [Hold].
    HELD,
    /// It is incomplete, and may still be written.
    RUNNING,
    /// It is dated after the backup of this run, which it must not push out.
    FUTURE,
    /// After a rebuild, it may be the only copy of that cluster's data.
    OTHER_CLUSTER
}
