// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The latest [SyncFailure] of each receiver that has not caught up since, for INFO and `clusterctl check`.
///
/// Thread: the node's loop.
public final class DroppedReplicas {
    /// Longer than the next attempt takes, so that a sync that fails repeatedly is always listed.
    private static final long REMEMBERED_MS = 3_600_000;

    private static final int RECEIVERS_MAX = 16;

    public record Drop(String address, SyncFailure failure, long steadyMs) {}

    private final SequencedMap<String, Drop> drops = new LinkedHashMap<>();

    void add(ReplicaProgress replica, SyncFailure failure, long steadyMs) {
        drops.putLast(address(replica), new Drop(address(replica), failure, steadyMs));
        if (drops.size() > RECEIVERS_MAX) {
            drops.pollFirstEntry();
        }
    }

    void caughtUp(ReplicaProgress replica) {
        if (!drops.isEmpty()) {
            drops.remove(address(replica));
        }
    }

    List<Drop> recent(long steadyMs) {
        drops.values().removeIf(drop -> steadyMs - drop.steadyMs() > REMEMBERED_MS);
        return List.copyOf(drops.values());
    }

    private static String address(ReplicaProgress replica) {
        return replica.ip() + ":" + replica.port();
    }
}
