// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.Map;

/// How new a node's data is by the clock. Unlike a [DataPosition], this can be compared with a backup.
///
/// @param timeMs the Unix time up to which it has its shard's writes; 0 without data, and -1 if the node does not say
/// @param fromFiles whether it has neither served nor followed a primary since it started, so that its data is as old as its files
public record CopyAge(long timeMs, boolean fromFiles) {
    public static final String TIME_FIELD = "data_time_ms";
    public static final String FROM_FILES_FIELD = "data_from_files";

    /// The field that says that the files do not state their time, so that the data may be much older than [#timeMs].
    public static final String ESTIMATED_FIELD = "data_time_estimated";

    /// {@return the Unix time up to which a copy may be newer than the node with this INFO, although [#timeMs] does not show it; 0 if it would}
    ///
    /// A primary that reports no age has all writes since its start, but may have started from old files.
    public static long doubtUntilMs(Map<String, String> info, boolean primary) {
        if (info.containsKey(TIME_FIELD)) {
            return Info.number(info, ESTIMATED_FIELD, 0) == 1 ? Long.MAX_VALUE : 0;
        }
        long nowMs = Info.number(info, "server_time_usec", 0) / 1000;
        return primary && nowMs > 0
                ? nowMs - Info.number(info, "uptime_in_seconds", 0) * 1000
                : Long.MAX_VALUE;
    }

    /// {@return whether the node with this INFO has no data, because its files are damaged}
    public static boolean awaitsRepair(Map<String, String> info) {
        return Info.number(info, "file_awaiting_repair", 0) > 0;
    }

    /// {@return the age that a node's INFO reports} Other servers tell only whether a replica has ever had a link.
    public static CopyAge of(Map<String, String> info) {
        return new CopyAge(
                Info.number(info, TIME_FIELD, -1),
                info.containsKey(FROM_FILES_FIELD)
                        ? Info.number(info, FROM_FILES_FIELD, 0) == 1
                        : Info.number(info, "master_link_down_since_seconds", 0) < 0);
    }
}
