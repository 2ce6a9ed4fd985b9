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
/// @param partnerId the id of the pair's other cluster; empty if it is not known
/// @param answer [PartnerAnswer#CLEAR] unless the shard has no role, and must ask its partner
public record FeedStatus(
        Pairing.Role role,
        long generation,
        long lagMs,
        int incompleteSlots,
        long archiveLagMs,
        FollowerNote standby,
        String partnerId,
        PartnerAnswer answer) {
    public static final FeedStatus NONE =
            new FeedStatus(
                    Pairing.Role.NONE, 0, -1, 0, -1, FollowerNote.NONE, "", PartnerAnswer.CLEAR);

    private static final String ROLE = "standby_role";
    private static final String GENERATION = "standby_generation";
    private static final String LAG = "standby_lag_ms";
    private static final String INCOMPLETE = "standby_incomplete_slots";
    private static final String ARCHIVE_LAG = "archive_lag_ms";
    private static final String PARTNER = "standby_partner_id";
    private static final String ANSWER = "standby_partner_answer";

    /// A shard without slots has no lag.
    ///
    /// @param asksPartner `standby-ask-partner`
    public static FeedStatus of(
            FeedState state, StandbyPosition position, long unixMs, boolean asksPartner) {
        boolean standby = state.pairing().role() == Pairing.Role.STANDBY;
        return new FeedStatus(
                state.pairing().role(),
                state.pairing().generation(),
                age(standby ? position.timeMs(state.owned()) : 0, unixMs),
                standby ? position.incomplete(state.owned()).count() : 0,
                age(state.owned().isEmpty() ? 0 : state.archivedMs(), unixMs),
                state.notes().standby(),
                state.notes().partner().clusterId(),
                answerOf(state, asksPartner));
    }

    /// {@return the answer that counts for `/active`}
    public static PartnerAnswer answerOf(FeedState state, boolean asksPartner) {
        return asksPartner && state.pairing().equals(Pairing.NONE)
                ? state.notes().answer()
                : PartnerAnswer.CLEAR;
    }

    /// {@return the same for a standby without any of its slots}
    public FeedStatus lacking(int slots) {
        return new FeedStatus(
                role, generation, -1, slots, archiveLagMs, standby, partnerId, answer);
    }

    public boolean isFenced() {
        return role == Pairing.FENCED.role() && generation == Pairing.FENCED.generation();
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
                FollowerNote.NONE,
                info.getOrDefault(PARTNER, ""),
                PartnerAnswer.parse(info.getOrDefault(ANSWER, "")).orElse(PartnerAnswer.CLEAR));
    }

    /// {@return whether a primary's INFO says that `standby-require-role` keeps clients from writing}
    public static boolean awaitsRole(Map<String, String> info) {
        // Only a shard without a role has another answer.
        return of(info).answer != PartnerAnswer.CLEAR
                && "READONLY".equals(info.get("write_refusal"));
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
        if (!partnerId.isEmpty()) {
            fields.put(PARTNER, partnerId);
        }
        if (answer != PartnerAnswer.CLEAR) {
            fields.put(ANSWER, answer.encode());
        }
        fields.putAll(standby.fields());
        return fields;
    }
}
