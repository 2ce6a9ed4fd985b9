// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedState;

/// How far one feed has been read.
///
/// @param history the replication id
/// @param offset the end of the last record
/// @param persistedOffset the end of the last record that files keep too; see [Feed]
/// @param database the one that is selected there
/// @param timeMs the newest time of a mark
/// @param claimed the slots that the log owns there
public record FeedPosition(
        String history,
        long offset,
        long persistedOffset,
        int database,
        long timeMs,
        SlotSet claimed) {
    /// {@return whether a log has all writes up to here}
    boolean isIn(FeedState log) {
        return log.endOf(history) >= persistedOffset;
    }

    static FeedPosition parse(String text) {
        String[] parts = Fields.split(text, ",", 6);
        return new FeedPosition(
                parts[0],
                Long.parseLong(parts[1]),
                Long.parseLong(parts[2]),
                Integer.parseInt(parts[3]),
                Long.parseLong(parts[4]),
                SlotSet.parse(parts[5]));
    }

    /// {@return the stored form} Release 1.3.0 reads it, so it cannot get another part.
    String encode() {
        return history
                + ","
                + offset
                + ","
                + persistedOffset
                + ","
                + database
                + ","
                + timeMs
                + ","
                + claimed;
    }
}
