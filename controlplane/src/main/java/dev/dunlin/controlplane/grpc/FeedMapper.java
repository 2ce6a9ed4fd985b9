// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.controlplane.health.FeedSummary;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.StandbyStatus;

/// Adds the standby and the archive to a status.
final class FeedMapper {
    private FeedMapper() {}

    static void addTo(ClusterStatus.Builder status, ClusterSnapshot snapshot) {
        FeedSummary feed = FeedSummary.of(snapshot);
        if (feed.generation() > 0) {
            StandbyStatus.Builder standby =
                    status.getStandbyBuilder()
                            .setRole(feed.role())
                            .setGeneration(feed.generation())
                            .setIncompleteSlots(feed.incompleteSlots());
            if (feed.lagMs() >= 0) {
                standby.setLagSeconds(feed.lagMs() / 1e3);
            }
        }
        if (feed.archiveLagMs() >= 0) {
            status.setArchiveLagSeconds(feed.archiveLagMs() / 1e3);
        }
    }
}
