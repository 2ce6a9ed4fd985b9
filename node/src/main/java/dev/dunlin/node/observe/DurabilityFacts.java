// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The state of lossless mode in this node's shard, for INFO, CLUSTER DURABILITY STATUS and the metrics.
///
/// @param record null in an asynchronous shard
/// @param onDisk whether this node acknowledges only what it has synced
/// @param inSync whether this node, with its present data, is in the in-sync set
/// @param commitWaitMs for how long writes have waited without any commit
/// @param commitNanoseconds the sum over `commitSamples` measured commits
/// @param commitP99Microseconds of the last one to two minutes; 0 without a commit
/// @param readWaits how many reads had to wait for a commit
public record DurabilityFacts(
        @Nullable ShardRecord record,
        State state,
        boolean onDisk,
        boolean inSync,
        long uncommittedBytes,
        long commitWaitMs,
        long commitSamples,
        long commitNanoseconds,
        long commitP99Microseconds,
        Waits waits,
        long readWaits) {

    /// What commits wait for: the id of a replica, `disk` for the primary's own, or `copies` for more members.
    ///
    /// @param now the cause at the last tick; empty if nothing waited
    /// @param slowCommits how many commits of the last minute took half a second or more
    /// @param slowMs their sum
    /// @param slowFor the cause of most of that; empty without any
    /// @param totalsMs the sum of all slow commits, by cause
    public record Waits(
            String now, int slowCommits, long slowMs, String slowFor, Map<String, Long> totalsMs) {}

    /// What a primary waits for before it serves.
    public enum State {
        OK,
        WAITING_FOR_MEMBER,
        WAITING_FOR_KEEPERS,
        WAITING_FOR_COPIES,
        WAITING_FOR_DISK
    }

    public boolean isLossless() {
        return record != null && record.lossless();
    }

    /// {@return the fields of INFO, in order}
    public Map<String, String> fields() {
        var fields = new LinkedHashMap<String, String>();
        fields.put(
                "durability_mode",
                record == null ? "async" : record.lossless() ? "lossless" : "switching");
        if (record == null) {
            return fields;
        }
        fields.put("durability_state", state.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        fields.put("durability_strength", onDisk ? "disk" : "memory");
        fields.put("durability_in_sync", inSync ? "1" : "0");
        fields.put("durability_term", Long.toString(record.term()));
        fields.put("durability_version", Long.toString(record.version()));
        fields.put("durability_primary", record.primary().value());
        fields.put(
                "durability_members", join(record.members().stream().map(Member::node).toList()));
        fields.put("durability_keepers", join(record.keepers()));
        fields.put("durability_next_keepers", join(record.nextKeepers()));
        fields.put("durability_min_copies", Integer.toString(record.copiesMin()));
        fields.put("durability_migrations", Integer.toString(record.transfers().size()));
        fields.put("durability_losses_accepted", Long.toString(record.lossesAccepted()));
        fields.put("durability_uncommitted_bytes", Long.toString(uncommittedBytes));
        fields.put("durability_commit_wait_ms", Long.toString(commitWaitMs));
        fields.put("durability_commit_samples", Long.toString(commitSamples));
        fields.put(
                "durability_commit_microseconds",
                Long.toString(TimeUnit.NANOSECONDS.toMicros(commitNanoseconds)));
        fields.put("durability_commit_p99_microseconds", Long.toString(commitP99Microseconds));
        fields.put("durability_commit_waits_for", commitWaitMs > 0 ? waits.now() : "");
        fields.put("durability_slow_commits", Integer.toString(waits.slowCommits()));
        fields.put("durability_slow_commits_ms", Long.toString(waits.slowMs()));
        fields.put("durability_slow_commits_for", waits.slowFor());
        fields.put("durability_read_waits", Long.toString(readWaits));
        return fields;
    }

    private static String join(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(","));
    }
}
