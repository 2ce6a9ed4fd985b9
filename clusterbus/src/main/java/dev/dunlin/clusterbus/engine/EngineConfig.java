// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.NodeAddress;
import org.jspecify.annotations.Nullable;

/// The settings the rules depend on. Names are those of redis.conf without `cluster-`.
///
/// @param announced how other nodes reach us; if the ip is empty, we learn it from the first
///     connections
/// @param humanNodename human-readable name to announce, null for none
/// @param location the zone and the machine, over which keepers are spread
/// @param endpoints the further ports to announce
/// @param nodeTimeoutMs `cluster-node-timeout`
/// @param leaseMs how long an answered ping of a primary lets it serve, 0 for a third of the node
///     timeout; all nodes of a cluster must agree on it
/// @param fastFailover whether a dead process may count as failed before a node timeout has passed;
///     see `FailureDetection`
/// @param voterSet `cluster-voters`
/// @param replicaValidityFactor 0 lets a replica with data of any age fail over
/// @param replicaPingPeriodSeconds `repl-ping-replica-period`
/// @param migrationBarrier how many replicas a primary must keep when one moves to a primary that
///     has none
/// @param pingIntervalMs longest time between pings to any node, 0 for half the node timeout
/// @param blacklistTtlSeconds how long a forgotten node is not taken back from gossip
/// @param manualFailoverTimeoutMs how long CLUSTER FAILOVER may take
/// @param writableDelayMs how long a restarted primary waits for cluster updates before it serves
public record EngineConfig(
        NodeAddress announced,
        @Nullable String humanNodename,
        Location location,
        ClientEndpoints endpoints,
        long nodeTimeoutMs,
        long leaseMs,
        boolean fastFailover,
        VoterSet voterSet,
        int replicaValidityFactor,
        int replicaPingPeriodSeconds,
        int migrationBarrier,
        boolean allowReplicaMigration,
        boolean requireFullCoverage,
        boolean replicaNoFailover,
        long pingIntervalMs,
        long blacklistTtlSeconds,
        long manualFailoverTimeoutMs,
        long writableDelayMs) {
    private static final long TICK_MS_MIN = 10;
    private static final long TICK_MS_MAX = 100;
    private static final long HANDSHAKE_MS_MIN = 10_000;

    /// A lease outlasts three heartbeats, unless that is more than half a node timeout.
    private static final long LEASE_MS_MIN = 333;

    /// Fills in what is derived from the node timeout.
    public EngineConfig {
        if (nodeTimeoutMs <= 0) {
            throw new IllegalArgumentException("node timeout must be positive: " + nodeTimeoutMs);
        }
        leaseMs =
                leaseMs == 0
                        ? Math.clamp(
                                LEASE_MS_MIN,
                                Math.max(1, nodeTimeoutMs / 3),
                                Math.max(1, nodeTimeoutMs / 2))
                        : leaseMs;
        pingIntervalMs = pingIntervalMs == 0 ? Math.max(1, nodeTimeoutMs / 2) : pingIntervalMs;
        if (leaseMs < 0 || leaseMs > nodeTimeoutMs) {
            throw new IllegalArgumentException(
                    "lease must not exceed the node timeout: " + leaseMs);
        }
    }

    /// {@return the defaults of redis.conf}
    public static EngineConfig defaults(NodeAddress announced) {
        return new EngineConfig(
                announced,
                null,
                Location.UNKNOWN,
                ClientEndpoints.NONE,
                15_000,
                0,
                true,
                VoterSet.PRIMARIES,
                10,
                10,
                1,
                true,
                true,
                false,
                0,
                60,
                5000,
                2000);
    }

    /// How often the engine has to be ticked: every 100 ms, as in Redis, or more often when the
    /// node timeout is so short that this matters.
    public long tickIntervalMs() {
        return Math.clamp(nodeTimeoutMs / 40, TICK_MS_MIN, TICK_MS_MAX);
    }

    /// How often primaries ping each other, and a replica its primary: often enough that a lease
    /// survives a few lost answers.
    public long heartbeatIntervalMs() {
        return Math.min(pingIntervalMs, Math.max(100, nodeTimeoutMs / 10));
    }

    /// How long another primary may serve on an answer of ours. Redis and Valkey announce no
    /// lease, so half a node timeout is assumed for them.
    public long leaseMsOf(boolean shortLease) {
        return shortLease ? leaseMs : Math.max(leaseMs, nodeTimeoutMs / 2);
    }

    /// How long an answered ping lets a primary serve if it has no replica: until the silent nodes
    /// count as failed. No node can replace it, so nothing that it acknowledges is lost.
    public long aloneMs() {
        return nodeTimeoutMs + pingIntervalMs;
    }

    /// How long a member of an in-sync set may hold up a commit without progress. It is shorter than a lease, because the data node
    /// measures it only ten times a second.
    public long lagMs() {
        return Math.max(1, leaseMs * 3 / 4);
    }

    /// How long a handshake may take. Redis allows at least a second, but six nodes that start at
    /// once on a small machine can be busy for longer than that. If only one side finishes the
    /// handshake, nothing introduces the two nodes to each other again.
    public long handshakeTimeoutMs() {
        return Math.max(nodeTimeoutMs, HANDSHAKE_MS_MIN);
    }

    /// How long an election may collect votes (Redis: `auth_timeout`).
    public long electionTimeoutMs() {
        return Math.max(2 * nodeTimeoutMs, 2000);
    }

    public EngineConfig withNodeTimeoutMs(long newNodeTimeoutMs) {
        return with(announced, location, newNodeTimeoutMs, 0);
    }

    /// {@return the same settings for a node with another address or location}
    public EngineConfig at(NodeAddress newAnnounced, Location newLocation) {
        return with(newAnnounced, newLocation, nodeTimeoutMs, leaseMs);
    }

    private EngineConfig with(
            NodeAddress address, Location place, long timeoutMs, long newLeaseMs) {
        return new EngineConfig(
                address,
                humanNodename,
                place,
                endpoints,
                timeoutMs,
                newLeaseMs,
                fastFailover,
                voterSet,
                replicaValidityFactor,
                replicaPingPeriodSeconds,
                migrationBarrier,
                allowReplicaMigration,
                requireFullCoverage,
                replicaNoFailover,
                pingIntervalMs,
                blacklistTtlSeconds,
                manualFailoverTimeoutMs,
                writableDelayMs);
    }
}
