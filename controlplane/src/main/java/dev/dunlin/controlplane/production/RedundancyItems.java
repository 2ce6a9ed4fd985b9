// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.PlaceChecks;
import dev.dunlin.controlplane.health.PlaceChecks.Loss;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.production.Inspection.Member;
import java.util.List;
import java.util.Optional;

/// The items about the loss of a node, a machine or a zone.
final class RedundancyItems {
    private RedundancyItems() {}

    static void failover(Inspection check) {
        ClusterSnapshot snapshot = check.snapshot();
        // Of one or two shards, the voters are known only from the directives.
        List<Member> members =
                new Voting(snapshot).owners().size() < Voting.VOTERS_MIN
                        ? check.withSettings()
                        : check.members();
        if (members.size() < snapshot.topology().nodes().size() || lacksSlots(check)) {
            return;
        }
        List<ShardDurability> shards =
                ShardDurability.all(snapshot).stream().filter(ShardDurability::hasSlots).toList();
        shards.forEach(shard -> copies(check, shard));
        if (!shards.stream().allMatch(ShardDurability::isLossless)) {
            check.note(
                    "ASYNC_REPLICATION",
                    "cluster",
                    "a failover can lose the last acknowledged writes",
                    check.orInChart(
                                    Remedy.clusterctl("durability lossless"),
                                    "cluster.durability=lossless",
                                    "")
                            .noting("if no write may be lost; docs/lossless.md has the cost"));
        }
    }

    private static void copies(Inspection check, ShardDurability shard) {
        String object = "shard of " + shard.primary().name();
        int needed =
                shard.isLossless()
                        ? DurabilityStatus.of(check.snapshot(), shard.primary()).copiesMin()
                        : 1;
        if (shard.nodes().size() > needed || isReported(check, object)) {
            return;
        }
        int replicas = Math.max(needed, new Voting(check.snapshot()).owners().size() == 1 ? 2 : 1);
        check.fail(
                "TOO_FEW_REPLICAS",
                object,
                needed == 1
                        ? "it has no replica"
                        : "it needs " + needed + " copies, so it refuses writes if one node fails",
                check.orInChart(
                        Remedy.clusterctl(
                                        "add-node --replica --primary",
                                        shard.primary().name(),
                                        "HOST:PORT")
                                .noting("HOST:PORT is an empty node on another machine"),
                        "cluster.replicas=" + replicas,
                        ""));
    }

    static void placement(Inspection check) {
        int nodes = check.snapshot().topology().nodes().size();
        if (check.members().size() < nodes || lacksSlots(check)) {
            return;
        }
        List<Loss> losses = PlaceChecks.losses(check.snapshot());
        for (Loss loss : losses) {
            String object = loss.kind() + " " + loss.name();
            if (loss.kind().equals("zone") && loss.nodes().size() == nodes) {
                check.note(
                        "ONE_ZONE",
                        object,
                        "all nodes are in it",
                        Remedy.NONE.noting("to survive its loss, use three zones or a standby"));
            } else if (!isReported(check, object)) {
                danger(check.snapshot(), loss)
                        .ifPresent(evidence ->
                                check.fail(
                                        Finding.Check.SINGLE_POINT_OF_FAILURE.name(),
                                        object,
                                        evidence,
                                        spread(check, loss)));
            }
        }
    }

    private static Optional<String> danger(ClusterSnapshot snapshot, Loss loss) {
        if (!loss.stops().isEmpty()) {
            return Optional.of("its loss would stop the cluster: " + loss.stops());
        }
        if (loss.afterFailover()) {
            return Optional.of(
                    "after a failover it may have most primaries, and its loss would then stop the cluster");
        }
        return ShardDurability.all(snapshot).stream()
                .filter(shard -> shard.hasSlots() && shard.isLossless())
                .filter(shard ->
                        shard.nodes().stream().filter(node -> !loss.nodes().contains(node)).count()
                                < DurabilityStatus.of(snapshot, shard.primary()).copiesMin())
                .findFirst()
                .map(shard ->
                        "without it, the shard of "
                                + shard.primary().name()
                                + " has too few copies for writes");
    }

    private static Remedy spread(Inspection check, Loss loss) {
        var voting = new Voting(check.snapshot());
        int nodes = check.snapshot().topology().nodes().size();
        if (loss.stops().isEmpty()
                && loss.afterFailover()
                && 2 * loss.nodes().size() < nodes
                && Voting.suitsAll(voting.owners().size(), nodes)) {
            return check.setting("cluster-voters=all");
        }
        if (loss.nodes().size() == 1) {
            return Remedy.NONE.noting("add replicas on other machines; see the item failover");
        }
        String spread = "spread the nodes evenly over at least three " + loss.kind() + "s";
        return check.orInChart(
                Remedy.clusterctl("replace-node", loss.nodes().getLast().name(), "HOST:PORT")
                        .noting(spread + "; HOST:PORT is an empty node elsewhere"),
                loss.kind().equals("zone")
                        ? "topology.zoneSpread=required"
                        : "topology.hostAntiAffinity=required",
                spread + "; a pod moves only if its volume can");
    }

    private static boolean lacksSlots(Inspection check) {
        boolean none = check.snapshot().topology().assigned().isEmpty();
        if (none) {
            check.unknown(
                    "cluster", "no node has slots", Remedy.NONE.noting("create the cluster first"));
        }
        return none;
    }

    private static boolean isReported(Inspection check, String object) {
        return check.remarks().stream()
                .anyMatch(remark -> remark.fails() && remark.object().equals(object));
    }
}
