// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.StandbyShards;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Asks the servers which nodes hold copies of each other now.
///
/// Thread: the caller's.
final class CopyPairs {
    /// A tool that syncs, such as an import, announces no port.
    private static final Pattern REPLICA = Pattern.compile("ip=([^,]+),port=([1-9]\\d{0,4}),");

    private CopyPairs() {}

    static List<CopyPair> ofClusters(Servers source, Servers copy, Progress progress)
            throws IOException {
        List<Shard> first = source.withRetries(progress, () -> completeShards(source));
        List<Shard> second = copy.withRetries(progress, () -> completeShards(copy));
        for (Shard shard : first) {
            if (!shard.runId().isEmpty()
                    && second.stream().anyMatch(other -> other.runId().equals(shard.runId()))) {
                throw new BackupException(
                        BackupException.Kind.USAGE,
                        "both sides have the server " + shard.address(),
                        "name another cluster with --from; without it, primaries are compared with their replicas");
            }
        }
        return List.of(
                new CopyPair("", SlotSet.ALL, first, second, "the standby is still copying them"));
    }

    private static List<Shard> completeShards(Servers servers) throws IOException {
        return StandbyShards.complete(servers, servers.shards(), true);
    }

    static List<CopyPair> ofReplicas(Servers servers, Progress progress) throws IOException {
        return servers.withRetries(progress, () -> ofReplicas(servers));
    }

    private static List<CopyPair> ofReplicas(Servers servers) throws IOException {
        List<CopyPair> pairs = new ArrayList<>();
        List<Shard> primaries = servers.shards();
        servers.requireNodes("a comparison of replicas reads every node");
        for (Shard primary : primaries) {
            ServerInfo info = servers.info(primary);
            List<CopyPair> found =
                    info.number("cluster_enabled") == 0
                            ? ofServer(primary, info)
                            : ofShard(
                                    primary,
                                    new Topology(servers.ask(primary.address(), Servers::nodes)));
            pairs.addAll(found);
            if (found.isEmpty()) {
                pairs.add(without(primary, primary.address() + " has no replica"));
            }
        }
        Shard first = primaries.getFirst();
        if (servers.info(first).number("cluster_enabled") != 0) {
            pairs.addAll(
                    ofFormerMembers(
                            primaries, new Topology(servers.ask(first.address(), Servers::nodes))));
        }
        return pairs;
    }

    /// A primary that was replaced after a failure belongs to no shard until it returns, and neither do its failed replicas.
    static List<CopyPair> ofFormerMembers(List<Shard> primaries, Topology topology) {
        return topology.nodes().stream()
                .filter(node -> !node.isUsable() && !node.flags().isHandshake())
                .filter(node ->
                        topology.node(node.primary() == null ? node.id() : node.primary())
                                .filter(owner -> !owner.slots().isEmpty())
                                .isEmpty())
                .map(node ->
                        new CopyPair(
                                node.name(),
                                SlotSet.ALL,
                                primaries,
                                List.of(),
                                node.name() + " is down, and may have a copy of some of them"))
                .toList();
    }

    private static List<CopyPair> ofServer(Shard primary, ServerInfo info) {
        List<CopyPair> pairs = new ArrayList<>();
        for (int i = 0; !info.text("slave" + i).isEmpty(); i++) {
            Matcher line = REPLICA.matcher(info.text("slave" + i));
            HostPort address =
                    line.lookingAt() ? HostPort.parse(line.group(1) + ":" + line.group(2)) : null;
            if (address != null) {
                pairs.add(with(primary, address));
            }
        }
        return pairs;
    }

    private static List<CopyPair> ofShard(Shard primary, Topology topology) {
        return topology.nodes().stream()
                .filter(node -> node.flags().isMyself())
                .flatMap(own -> topology.replicasOf(own.id()).stream())
                .map(replica -> of(primary, replica))
                .toList();
    }

    private static CopyPair of(Shard primary, ClusterNode replica) {
        HostPort address = replica.address();
        if (address != null && replica.isUsable()) {
            return with(primary, address);
        }
        return new CopyPair(
                replica.name(),
                primary.slots(),
                List.of(primary),
                List.of(),
                "the replica " + replica.name() + " is down");
    }

    /// The replica is not asked for its run id, because it may hang. A restart ends the scan's connection anyway.
    private static CopyPair with(Shard primary, HostPort replica) {
        return new CopyPair(
                replica.toString(),
                primary.slots(),
                List.of(primary),
                List.of(new Shard(replica, "", primary.slots())),
                "");
    }

    private static CopyPair without(Shard primary, String obstacle) {
        return new CopyPair(obstacle, primary.slots(), List.of(primary), List.of(), obstacle);
    }
}
