// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotSet;

/// Says from where a log has got some slots.
///
/// @param stamp higher than that of each earlier arrival in the same log. Stamps of different logs are not compared
/// @param source the feed that has handed them over, a result of [#byKeyFrom], or [#NOWHERE]
/// @param history the replication id under which they have come
public record SlotArrival(SlotSet slots, long stamp, String source, String history) {
    /// The slots have come without a migration.
    public static final String NOWHERE = "!";

    private static final String BY_KEY = "@";

    /// {@return the source of a key-by-key migration} Its target knows only the shard, and not the feed.
    public static String byKeyFrom(String shardId) {
        return BY_KEY + shardId;
    }

    public boolean isByKey() {
        return source.startsWith(BY_KEY);
    }

    /// {@return whether the slots have come from this log}
    public boolean isFrom(FeedState log) {
        return source.equals(isByKey() ? byKeyFrom(log.notes().arrivals().shardId()) : log.id());
    }

    static SlotArrival parse(String text) {
        String[] parts = Fields.split(text, ",", 4);
        return new SlotArrival(
                SlotSet.parse(parts[0]), Long.parseLong(parts[1]), parts[2], parts[3]);
    }

    /// {@return the text that is stored and sent}
    String encode() {
        return slots + "," + stamp + "," + source + "," + history;
    }
}
