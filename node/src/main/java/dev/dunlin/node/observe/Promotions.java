// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.cluster.NodeId;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Remembers why and when this node was last promoted, so that a control plane can record the failover afterwards.
///
/// Thread: owned by the node's loop.
public final class Promotions {
    /// A failover that was requested is given up after five seconds. The keepers of a lossless shard may take some more.
    private static final long REQUEST_LASTS_MS = 10_000;

    /// Why a replica was promoted.
    public enum Cause {
        /// Its primary failed.
        FAILURE,
        /// An operator or a primary that shuts down requested it, and the replica had all writes.
        PLANNED,
        /// CLUSTER FAILOVER with FORCE or TAKEOVER.
        FORCED
    }

    /// What is known of the acknowledged writes of the former primary.
    public enum Loss {
        /// The node had all: it was a member of the in-sync set, or the failover was planned.
        NONE,
        POSSIBLE,
        /// An operator has told the node to lead its lossless shard, whatever it lacks.
        ACCEPTED
    }

    private @Nullable Cause requested;
    private long requestedMs;

    private long count;
    private Cause cause = Cause.FAILURE;
    private String replaced = "";
    private long promotedMs;
    private long durationMs;
    private Loss loss = Loss.POSSIBLE;
    private long dataMs;
    private long missedBytes;

    /// Notes a CLUSTER FAILOVER.
    public void requested(Cause kind, long steadyMs) {
        requested = kind;
        requestedMs = steadyMs;
    }

    /// Notes that this replica has become a primary.
    ///
    /// @param primaryFailed whether the cluster counts the former primary as failed
    /// @param contactMs when the former primary was last heard; negative if never
    /// @param byRecord what follows from the record of the shard
    /// @param dataMs the Unix time up to which it has its shard's writes
    /// @param missedBytes how far it is behind the offset that the former primary has last announced
    /// @return why it has
    public Cause promoted(
            NodeId former,
            boolean primaryFailed,
            long contactMs,
            Loss byRecord,
            long dataMs,
            long missedBytes,
            long steadyMs) {
        Cause wanted =
                requested != null && steadyMs - requestedMs <= REQUEST_LASTS_MS
                        ? requested
                        : Cause.FAILURE;
        // A planned failover ends when the primary fails, and an election takes its place.
        cause = wanted == Cause.PLANNED && primaryFailed ? Cause.FAILURE : wanted;
        long sinceMs = cause == Cause.FAILURE || primaryFailed ? contactMs : requestedMs;
        durationMs = sinceMs < 0 ? -1 : steadyMs - sinceMs;
        loss = cause == Cause.PLANNED && byRecord == Loss.POSSIBLE ? Loss.NONE : byRecord;
        this.dataMs = dataMs;
        this.missedBytes = loss == Loss.NONE ? 0 : Math.max(0, missedBytes);
        replaced = former.value();
        promotedMs = steadyMs;
        requested = null;
        count++;
        return cause;
    }

    /// {@return the fields of INFO; none before the first promotion}
    public Map<String, String> fields(long steadyMs) {
        var fields = new LinkedHashMap<String, String>();
        if (count > 0) {
            fields.put("promotions", Long.toString(count));
            fields.put("promotion_cause", cause.name().toLowerCase(Locale.ROOT));
            fields.put("promotion_replaced", replaced);
            fields.put("promotion_ms_ago", Long.toString(steadyMs - promotedMs));
            fields.put("promotion_duration_ms", Long.toString(durationMs));
            fields.put("promotion_loss", loss.name().toLowerCase(Locale.ROOT));
            fields.put("promotion_data_time_ms", Long.toString(dataMs));
            fields.put("promotion_missed_bytes", Long.toString(missedBytes));
        }
        return fields;
    }
}
