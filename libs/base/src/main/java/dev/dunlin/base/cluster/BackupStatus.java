// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.Map;

/// What `clusterctl backup` has last told a node. Times are Unix times in seconds, by the clock of `clusterctl`; 0 for never.
///
/// @param place where the last whole backup is; empty if that is not known
public record BackupStatus(long madeSeconds, long failedSeconds, String place) {
    public static final BackupStatus NONE = new BackupStatus(0, 0, "");

    /// The options of REPLCONF that carry it. A user who may make a backup may use that command.
    public static final String MADE_OPTION = "dunlin-backup-made";

    public static final String FAILED_OPTION = "dunlin-backup-failed";

    public static final String MADE_FIELD = "backup_last_success_time";
    public static final String FAILED_FIELD = "backup_last_failure_time";
    public static final String PLACE_FIELD = "backup_place";
    public static final String AGE_MAX_FIELD = "backup_max_age";

    /// The place becomes a line of INFO and a word of a command, so any other than a plain path or URL is left out.
    public BackupStatus {
        place = place.matches("(/|s3://)[ -~]{1,500}") ? place : "";
    }

    /// {@return the status that a node's INFO reports}
    public static BackupStatus of(Map<String, String> info) {
        return new BackupStatus(
                Info.number(info, MADE_FIELD, 0),
                Info.number(info, FAILED_FIELD, 0),
                info.getOrDefault(PLACE_FIELD, ""));
    }

    /// {@return the later success and the later failure of both}
    public BackupStatus merge(BackupStatus other) {
        BackupStatus later = other.madeSeconds > madeSeconds ? other : this;
        return new BackupStatus(
                later.madeSeconds, Math.max(failedSeconds, other.failedSeconds), later.place);
    }
}
