// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Keeps the slots that a standby has not finished copying out of a backup.
///
/// Thread: the caller's.
public final class StandbyShards {
    private StandbyShards() {}

    /// {@return the shards with only their complete slots} Those of another cluster than a standby stay as they are.
    ///
    /// @param partial whether slots may be left out; else it throws for them
    public static List<Shard> complete(Servers servers, List<Shard> shards, boolean partial)
            throws IOException {
        Map<Shard, FeedStatus> statuses = new LinkedHashMap<>();
        for (Shard shard : shards) {
            statuses.put(shard, FeedStatus.of(servers.info(shard).fields()));
        }
        if (statuses.values().stream().noneMatch(status -> status.role() == Pairing.Role.STANDBY)) {
            return shards;
        }
        List<Shard> complete = new ArrayList<>();
        SlotSet lacking = SlotSet.EMPTY;
        for (var entry : statuses.entrySet()) {
            Shard shard = entry.getKey();
            lacking = lacking.union(incomplete(servers, shard, entry.getValue()));
            if (!lacking.containsAll(shard.slots())) {
                complete.add(
                        new Shard(shard.address(), shard.runId(), shard.slots().minus(lacking)));
            }
        }
        if (!lacking.isEmpty() && (!partial || complete.isEmpty())) {
            throw refusal(lacking, !complete.isEmpty());
        }
        return complete;
    }

    /// A shard without a role is new or emptied. A user who may not ask for the exact slots loses the whole shard.
    private static SlotSet incomplete(Servers servers, Shard shard, FeedStatus status)
            throws IOException {
        if (status.role() == Pairing.Role.NONE) {
            return shard.slots();
        }
        if (status.incompleteSlots() == 0) {
            return SlotSet.EMPTY;
        }
        Object reply = servers.ask(shard.address(), link -> link.attempt("CHANGEFEED", "STATE"));
        try {
            return reply instanceof String report
                    ? FeedReport.parse(report).position().incomplete(shard.slots())
                    : shard.slots();
        } catch (IllegalArgumentException e) {
            throw Snapshot.unreadable(shard, e);
        }
    }

    /// @param othersComplete whether a partial backup may be possible
    static BackupException refusal(SlotSet slots, boolean othersComplete) {
        return new BackupException(
                BackupException.Kind.UNSETTLED,
                "the standby has not finished copying the slots " + slots,
                Advice.of(
                        "wait for its follower, or use the active cluster; ",
                        (othersComplete
                                ? "a backup with --partial saves the other slots"
                                : Advice.of(
                                        "if that is lost, run ",
                                        clusterctl("standby promote --accept-incomplete"),
                                        " first"))));
    }
}
