// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Finds what would make the next failover of a shard fail, although all its nodes run. `check` and the plan of a restart both report it.
public final class FailoverObstacles {
    private static final int MARGIN_PART = 32;

    /// What is in the way.
    public enum Kind {
        NO_MASTERAUTH,
        WRONG_MASTERAUTH,
        NO_CANDIDATE,
        SMALL_REPLICA,
        UNWRITABLE_REPLICA
    }

    /// @param node the one to change
    /// @param text a sentence that begins with "it", which is that node
    public record Obstacle(Kind kind, ClusterNode node, String text, String advice) {}

    private FailoverObstacles() {}

    public static List<Obstacle> of(ClusterSnapshot snapshot, ClusterNode primary) {
        List<ClusterNode> replicas =
                snapshot.topology().replicasOf(primary.id()).stream()
                        .filter(replica -> snapshot.answerOf(replica).isPresent())
                        .toList();
        List<Obstacle> found = new ArrayList<>();
        if (replicas.isEmpty() || snapshot.answerOf(primary).isEmpty()) {
            return found;
        }
        logins(snapshot, primary, replicas, found);
        List<ClusterNode> candidates =
                replicas.stream().filter(node -> !node.flags().has(NodeFlags.NO_FAILOVER)).toList();
        if (candidates.isEmpty() && !primary.slots().isEmpty()) {
            found.add(
                    new Obstacle(
                            Kind.NO_CANDIDATE,
                            primary,
                            "it has no replica that would take over by itself",
                            "set cluster-replica-no-failover to no on a replica, and its replica-priority above 0"));
        }
        long limitBytes = NodeMemory.of(snapshot.infoOf(primary)).limitBytes();
        candidates.forEach(
                replica -> successor(replica, snapshot.infoOf(replica), limitBytes, found));
        return found;
    }

    /// A replica that wants a password and logs in with one shows that the nodes use passwords, and not their certificates.
    private static void logins(
            ClusterSnapshot snapshot,
            ClusterNode primary,
            List<ClusterNode> replicas,
            List<Obstacle> found) {
        Map<String, String> own = snapshot.infoOf(primary);
        List<Map<String, String>> strict =
                replicas.stream()
                        .map(snapshot::infoOf)
                        .filter(info ->
                                Info.requiresLogin(info) && "1".equals(info.get("masterauth_set")))
                        .toList();
        String advice =
                "give it the masterauth of its replicas, with CONFIG SET and in its configuration file";
        if ("0".equals(own.get("masterauth_set")) && !strict.isEmpty()) {
            found.add(
                    new Obstacle(
                            Kind.NO_MASTERAUTH,
                            primary,
                            "it has no masterauth, so it cannot replicate from the new primary after a failover",
                            advice));
        } else if ("0".equals(own.get("masterauth_accepted"))
                // That replica accepts the password that it sends here, so both have the same.
                && strict.stream().anyMatch(info -> "1".equals(info.get("masterauth_accepted")))) {
            found.add(
                    new Obstacle(
                            Kind.WRONG_MASTERAUTH,
                            primary,
                            "it has a wrong masteruser or masterauth, so it cannot replicate from the new primary after a failover",
                            advice));
        }
    }

    /// A replica ignores both limits until it is a primary.
    private static void successor(
            ClusterNode replica,
            Map<String, String> info,
            long primaryLimitBytes,
            List<Obstacle> found) {
        NodeMemory memory = NodeMemory.of(info);
        // The same data takes a little more or less memory on another node.
        if (memory.limitBytes() < primaryLimitBytes
                && memory.dataBytes() - memory.dataBytes() / MARGIN_PART > memory.limitBytes()) {
            found.add(
                    new Obstacle(
                            Kind.SMALL_REPLICA,
                            replica,
                            "it has more data than its maxmemory, so after a failover it would evict keys or refuse writes",
                            "raise its maxmemory to that of its primary"));
        }
        if ("err".equals(info.get("aof_last_write_status"))
                || "MISCONF".equals(info.get("write_refusal"))) {
            found.add(
                    new Obstacle(
                            Kind.UNWRITABLE_REPLICA,
                            replica,
                            "it cannot write its files, so after a failover it would refuse writes",
                            "free or repair its disk; its log names the file"));
        }
    }
}
