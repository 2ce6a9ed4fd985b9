// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.base.cluster.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The attached replicas of this node, and how many of them meet a condition: for WAIT, WAITAOF,
/// `min-replicas-to-write` and `repl-timeout`.
///
/// In a cluster only its nodes are replicas, because nothing else can be elected. Backups, sync tools and other servers are only
/// [#connections].
///
/// Thread: the node's loop.
public final class ReplicaAcks {
    private final List<ReplicaProgress> connections = new ArrayList<>();
    private final List<ReplicaProgress> replicas = new ArrayList<>();
    private final List<ReplicaProgress> followers = new ArrayList<>();

    /// A replica attached.
    public void add(ReplicaProgress replica) {
        connections.add(replica);
        replicas.add(replica);
    }

    /// A reader of the change feed has attached. It is neither among the [#connections] nor among the [#replicas].
    void addFollower(ReplicaProgress follower) {
        followers.add(follower);
    }

    public int followers() {
        return followers.size();
    }

    /// {@return the connections and the followers}
    public List<ReplicaProgress> readers() {
        List<ReplicaProgress> all = new ArrayList<>(connections);
        all.addAll(followers);
        return all;
    }

    /// A replica has disconnected.
    public void remove(ReplicaProgress replica) {
        connections.remove(replica);
        replicas.remove(replica);
        followers.remove(replica);
    }

    /// Lets only the connections with a [ReplicaProgress#node] count.
    void countOnlyMembers() {
        replicas.clear();
        for (ReplicaProgress connection : connections) {
            if (connection.node() != null) {
                replicas.add(connection);
            }
        }
    }

    /// {@return everything that reads the log or a snapshot, in the order they attached}
    public List<ReplicaProgress> connections() {
        return Collections.unmodifiableList(connections);
    }

    /// {@return whether every online replica has acknowledged `offset`}
    public boolean allOnlineHave(long offset) {
        return replicas.stream()
                .allMatch(replica ->
                        replica.state() != ReplicaState.ONLINE || replica.ackOffset() >= offset);
    }

    /// {@return whether this node of the cluster is online, and has acknowledged `offset`}
    public boolean hasAcked(NodeId node, long offset) {
        return replicas.stream()
                .anyMatch(replica ->
                        node.equals(replica.node())
                                && replica.state() == ReplicaState.ONLINE
                                && replica.ackOffset() >= offset);
    }

    /// {@return the connections that count as copies of the data, in the order they attached}
    public List<ReplicaProgress> replicas() {
        return Collections.unmodifiableList(replicas);
    }

    /// {@return how many online replicas acknowledged `offset`} This is the reply to WAIT.
    public int countAcked(long offset) {
        int count = 0;
        for (ReplicaProgress replica : replicas) {
            if (replica.state() == ReplicaState.ONLINE && replica.ackOffset() >= offset) {
                count++;
            }
        }
        return count;
    }

    /// {@return how many online replicas have `offset` on disk} Part of the reply to WAITAOF.
    public int countFsynced(long offset) {
        int count = 0;
        for (ReplicaProgress replica : replicas) {
            if (replica.state() == ReplicaState.ONLINE && replica.fsyncedOffset() >= offset) {
                count++;
            }
        }
        return count;
    }

    /// {@return how many online replicas were last heard from at most `maxLagSeconds` ago} The lag is counted in whole seconds, as
    /// in Redis.
    public int countGood(int maxLagSeconds, long steadyMs) {
        long maxLagMs = maxLagSeconds * 1000L + 999;
        int count = 0;
        for (ReplicaProgress replica : replicas) {
            if (replica.state() == ReplicaState.ONLINE && replica.lagMs(steadyMs) <= maxLagMs) {
                count++;
            }
        }
        return count;
    }

    /// {@return whether `min-replicas-to-write` and `min-replicas-max-lag` allow writes} Setting either to 0 disables the rule.
    public boolean enoughForWrite(int minReplicas, int maxLagSeconds, long steadyMs) {
        return minReplicas == 0
                || maxLagSeconds == 0
                || countGood(maxLagSeconds, steadyMs) >= minReplicas;
    }
}
