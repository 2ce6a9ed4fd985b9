// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.Info;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;

/// What is known of a shard's acknowledged writes after a node has begun to lead it (ADR 72).
///
/// @param dataMs the Unix time up to which that node had the writes; 0 if it had no data, and -1 if that is not known
/// @param missedBytes how much of the former primary's log it is known to lack
record WriteLoss(Kind kind, long dataMs, long missedBytes) {
    static final WriteLoss UNKNOWN = new WriteLoss(Kind.UNKNOWN, -1);

    WriteLoss(Kind kind, long dataMs) {
        this(kind, dataMs, 0);
    }

    enum Kind {
        NONE,
        POSSIBLE,
        ACCEPTED,
        UNKNOWN
    }

    /// @param info of a node that reports a promotion
    static WriteLoss ofPromotion(Map<String, String> info) {
        Kind kind =
                switch (info.getOrDefault("promotion_loss", "")) {
                    case "none" -> Kind.NONE;
                    case "possible" -> Kind.POSSIBLE;
                    case "accepted" -> Kind.ACCEPTED;
                    default -> Kind.UNKNOWN;
                };
        return new WriteLoss(
                kind,
                Info.number(info, "promotion_data_time_ms", -1),
                Info.number(info, "promotion_missed_bytes", 0));
    }

    String text() {
        return switch (kind) {
            case NONE -> "no acknowledged write was lost";
            case POSSIBLE ->
                    "any writes that it had not received are lost"
                            + (missedBytes > 0
                                    ? ": at least "
                                            + missedBytes
                                            + " bytes of the old primary's log"
                                    : "")
                            + (dataMs < 0 ? "" : ". " + data());
            case ACCEPTED ->
                    "a loss was accepted. "
                            + data()
                            + ". Any writes that it lacked are lost, unless a backup or an archive restores them";
            case UNKNOWN -> "it is not known whether writes were lost";
        };
    }

    private String data() {
        if (dataMs <= 0) {
            return dataMs == 0
                    ? "It had no data of these slots"
                    : "The age of its data is not known";
        }
        return "It had the writes up to about "
                + Instant.ofEpochMilli(dataMs).truncatedTo(ChronoUnit.SECONDS);
    }

    Map<String, String> details() {
        var details = new HashMap<String, String>();
        details.put("possibleLoss", Boolean.toString(kind != Kind.NONE));
        if (kind == Kind.ACCEPTED) {
            details.put("lossAccepted", "true");
        }
        if (kind != Kind.NONE && dataMs >= 0) {
            details.put("dataTimeMs", Long.toString(dataMs));
        }
        if (missedBytes > 0) {
            details.put("missedBytes", Long.toString(missedBytes));
        }
        return details;
    }
}
