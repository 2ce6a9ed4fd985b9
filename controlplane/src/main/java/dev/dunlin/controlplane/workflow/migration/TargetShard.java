// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The shard that keys migrate to, and whether it can keep them: all its nodes need room, and its
/// replicas must be in sync. The source deletes its copies, so a key that the target evicts, or
/// that a promoted replica lacks, is lost.
///
/// @param replicas those that have not failed, as they were at the last snapshot
/// @param lossless whether the shard is; then a replica that is not in sync cannot be promoted
public record TargetShard(HostPort primary, List<Replica> replicas, boolean lossless) {
    /// A replica acknowledges once a second.
    private static final Pattern IN_SYNC = Pattern.compile("state=online,.*lag=[0-2](,|$)");

    private static final Pattern ADDRESS = Pattern.compile("ip=([^,]*),port=(\\d+),");

    /// @param linkUp whether it answered, and said that it is connected to its primary
    public record Replica(String name, long limitBytes, boolean linkUp) {}

    /// The node of the shard that has the lowest limit, and what it would use.
    public record Demand(String node, long bytes, long limitBytes) {
        public boolean fits() {
            return NodeMemory.fits(bytes, limitBytes);
        }

        public boolean isTight() {
            return NodeMemory.isTight(bytes, limitBytes);
        }

        public String text() {
            return NodeMemory.comparison(node, bytes, limitBytes);
        }
    }

    public static TargetShard of(ClusterSnapshot snapshot, NodeId id, HostPort address) {
        var replicas = new ArrayList<Replica>();
        for (ClusterNode node : snapshot.topology().replicasOf(id)) {
            if (node.isUsable()) {
                Map<String, String> info =
                        snapshot.answerOf(node)
                                .map(ClusterSnapshot.Report.Answered::info)
                                .orElse(Map.of());
                replicas.add(
                        new Replica(
                                node.name(),
                                NodeMemory.of(info).limitBytes(),
                                "up".equals(info.get("master_link_status"))));
            }
        }
        boolean lossless =
                snapshot.answered(address)
                        .filter(answer -> DurabilityStatus.of(answer.info()).isLossless())
                        .isPresent();
        return new TargetShard(address, replicas, lossless);
    }

    /// Throws unless all replicas are in sync. `info` is the primary's.
    public void requireReplicasInSync(Map<String, String> info) throws NodeException {
        if (lossless) {
            return;
        }
        for (Replica replica : replicas) {
            if (!replica.linkUp()) {
                throw new NodeException(
                        primary,
                        Reason.REPLICA_NOT_IN_SYNC,
                        "its replica " + replica.name() + " is not in sync");
            }
        }
        long inSync =
                info.entrySet().stream()
                        .filter(field ->
                                field.getKey().startsWith("slave")
                                        && IN_SYNC.matcher(field.getValue()).find()
                                        && !isOutsider(field.getValue(), info))
                        .count();
        if (inSync < replicas.size()) {
            throw new NodeException(
                    primary,
                    Reason.REPLICA_NOT_IN_SYNC,
                    "only " + inSync + " of its " + replicas.size() + " replicas are in sync");
        }
    }

    /// {@return whether a replica's line of INFO is that of a tool, or of a server outside the cluster}
    private static boolean isOutsider(String line, Map<String, String> info) {
        Matcher address = ADDRESS.matcher(line);
        return address.lookingAt()
                && (address.group(2).equals("0")
                        || List.of(info.getOrDefault("replicas_outside_cluster", "").split(",", -1))
                                .contains(address.group(1) + ":" + address.group(2)));
    }

    /// `memory` is the primary's.
    public Demand demand(NodeMemory memory, long incomingBytes) {
        var demand =
                new Demand(
                        primary.toString(),
                        memory.usedBytesWith(incomingBytes),
                        memory.limitBytes());
        for (Replica replica : replicas) {
            if (replica.limitBytes() < demand.limitBytes()) {
                demand =
                        new Demand(
                                "the replica " + replica.name(),
                                demand.bytes(),
                                replica.limitBytes());
            }
        }
        return demand;
    }

    /// {@return an estimate of the memory that these slots take at `source`}
    public static long measure(NodeClient client, HostPort source, SlotSet slots)
            throws NodeException {
        try {
            return client.measureKeys(source, slots);
        } catch (NodeException e) {
            if (e.reason() == Reason.UNREACHABLE || e.reason() == Reason.TIMEOUT) {
                throw e;
            }
            // MEMORY USAGE is not allowed, or was redirected: assume keys of average size.
            Map<String, String> info = client.info(source);
            long keys = Info.keys(info);
            return NodeMemory.of(info).dataBytes()
                    / Math.max(1, keys)
                    * client.countKeys(source, slots);
        }
    }
}
