// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// What the primaries with slots say about the standby and the archive. Each number is the worst of them.
///
/// @param roles empty if none answers
/// @param lagMs -1 unless it is a standby with a complete slot
/// @param archiveLagMs -1 without an archive
public record FeedSummary(
        Set<Pairing.Role> roles,
        long generation,
        long lagMs,
        int incompleteSlots,
        long archiveLagMs) {
    public static FeedSummary of(ClusterSnapshot snapshot) {
        List<FeedStatus> shards =
                snapshot.topology().primaries().stream()
                        .filter(node ->
                                !node.slots().isEmpty() && snapshot.answerOf(node).isPresent())
                        .map(node -> FeedStatus.of(snapshot.infoOf(node)))
                        .toList();
        return new FeedSummary(
                shards.stream().map(FeedStatus::role).collect(Collectors.toSet()),
                shards.stream().mapToLong(FeedStatus::generation).max().orElse(0),
                shards.stream().mapToLong(FeedStatus::lagMs).max().orElse(-1),
                shards.stream().mapToInt(FeedStatus::incompleteSlots).sum(),
                shards.stream().mapToLong(FeedStatus::archiveLagMs).max().orElse(-1));
    }

    public String role() {
        return roles.size() == 1 ? roles.iterator().next().word() : "mixed";
    }
}
