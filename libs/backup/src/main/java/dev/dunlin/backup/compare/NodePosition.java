// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;

/// Which writes a node has at one moment, as far as INFO shows that.
///
/// @param timeMs the Unix time of the node; 0 before Redis 6.2
/// @param standbyLagMs see [FeedStatus#lagMs]
record NodePosition(Role role, String replicationId, long offset, long timeMs, long standbyLagMs) {
    enum Role {
        PRIMARY,
        REPLICA,
        DISCONNECTED_REPLICA,
        STANDBY
    }

    static NodePosition of(ServerInfo info) {
        FeedStatus feed = FeedStatus.of(info.fields());
        Role role = feed.role() == Pairing.Role.STANDBY ? Role.STANDBY : Role.PRIMARY;
        if (info.text("role").equals("slave")) {
            role =
                    info.text("master_link_status").equals("up")
                            ? Role.REPLICA
                            : Role.DISCONNECTED_REPLICA;
        }
        return new NodePosition(
                role,
                info.text("master_replid"),
                info.offset(),
                info.number("server_time_usec") / 1000,
                feed.lagMs());
    }

    /// {@return false if this node may lack writes that the other node had} The target of an import shows no lag.
    boolean hasReached(NodePosition other) {
        boolean sameLog = replicationId.equals(other.replicationId);
        return switch (role) {
            case PRIMARY -> true;
            case REPLICA -> !sameLog || offset >= other.offset;
            case DISCONNECTED_REPLICA -> sameLog && offset >= other.offset;
            // The lag counts from a time of the source's clock, so the standby's own clock cancels
            // out.
            case STANDBY -> sameLog || (standbyLagMs >= 0 && timeMs - standbyLagMs >= other.timeMs);
        };
    }
}
