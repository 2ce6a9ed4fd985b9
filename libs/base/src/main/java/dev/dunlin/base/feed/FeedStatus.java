// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Info;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/// What INFO and the metrics say about the standby and the archive of a node's shard.
///
/// @param lagMs how old the newest write of the source is that a standby is sure to have; -1 on another role, or without a complete slot
/// @param incompleteSlots how many slots of a standby lack keys
/// @param archiveLagMs the same as `lagMs` for the archive; -1 without one
/// @param standby what an active shard was told about its standby
public record FeedStatus(
        Pairing.Role role,
        long generation,
        long lagMs,
        int incompleteSlots,
        long archiveLagMs,
        FollowerNote standby) {
    public static final FeedStatus NONE =
            new FeedStatus(Pairing.Role.NONE, 0, -1, 0, -1, FollowerNote.NONE);

    private static final String ROLE = "standby_role";
    private static final String GENERATION = "standby_generation";
    private static final String LAG = "standby_lag_ms";
    private static final String INCOMPLETE = "standby_incomplete_slots";
    private static final String ARCHIVE_LAG = "archive_lag_ms";

    /// A shard without slots has no lag.
    public static FeedStatus of(FeedState state, StandbyPosition position, long unixMs) {
        boolean standby = state.pairing().role() == Pairing.Role.STANDBY;
        return new FeedStatus(
                state.pairing().role(),
                state.pairing().generation(),
                age(standby ? position.timeMs(state.owned()) : 0, unixMs),
                standby ? position.incomplete(state.owned()).count() : 0,
                age(state.owned().isEmpty() ? 0 : state.archivedMs(), unixMs),
                state.notes().standby());
    }

    private static long age(long timeMs, long unixMs) {
        return timeMs == 0 ? -1 : Math.max(0, unixMs - timeMs);
    }

    /// {@return the status that a node's INFO reports, without its [#standby]} See [FollowerNote#standbyOf].
    public static FeedStatus of(Map<String, String> info) {
        Pairing.Role role =
                Stream.of(Pairing.Role.values())
                        .filter(known -> known.word().equals(info.get(ROLE)))
                        .findAny()
                        .orElse(Pairing.Role.NONE);
        return new FeedStatus(
                role,
                Info.number(info, GENERATION, 0),
                Info.number(info, LAG, -1),
                (int) Info.number(info, INCOMPLETE, 0),
                Info.number(info, ARCHIVE_LAG, -1),
                FollowerNote.NONE);
    }

    /// {@return the fields of INFO; none without a standby and an archive}
    public Map<String, String> fields() {
        Map<String, String> fields = new LinkedHashMap<>();
        if (role != Pairing.Role.NONE) {
            fields.put(ROLE, role.word());
            fields.put(GENERATION, Long.toString(generation));
        }
        if (role == Pairing.Role.STANDBY) {
            fields.put(LAG, Long.toString(lagMs));
            fields.put(INCOMPLETE, Integer.toString(incompleteSlots));
        }
        if (archiveLagMs >= 0) {
            fields.put(ARCHIVE_LAG, Long.toString(archiveLagMs));
        }
        fields.putAll(standby.fields());
        return fields;
    }
}
