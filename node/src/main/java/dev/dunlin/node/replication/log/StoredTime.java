// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.log;

import java.util.regex.Pattern;

/// What data files say about the Unix time up to which they have their shard's writes (ADR 72). It is between the two bounds.
public record StoredTime(long fromMs, long untilMs) {
    /// The AUX field of an RDB file.
    public static final String AUX = "dunlin-data-time";

    /// An append-only file gets a new time only after this long, so its last write may be that much later.
    public static final long STEP_MS = 100;

    public static final StoredTime UNKNOWN = new StoredTime(0, Long.MAX_VALUE);

    private static final Pattern NUMBER = Pattern.compile("\\d{1,15}");

    /// @param text the milliseconds that a node has stored
    public static StoredTime parse(String text) {
        return NUMBER.matcher(text).matches()
                ? new StoredTime(Long.parseLong(text), Long.parseLong(text) + STEP_MS)
                : UNKNOWN;
    }

    /// @param text the `ctime` of an RDB file, in seconds. Every server writes it, however old its data is
    public static StoredTime ofCreation(String text) {
        return NUMBER.matcher(text).matches()
                ? new StoredTime(0, (Long.parseLong(text) + 1) * 1000)
                : UNKNOWN;
    }

    /// {@return the time of the data} The files' modification time counts only within the bounds, because a copy changes it.
    public long timeMs(long modifiedMs) {
        return Math.clamp(modifiedMs, fromMs, untilMs);
    }
}
