// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.health.DefaultChecks;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.PlaceChecks;
import dev.dunlin.controlplane.health.PlaceChecks.Loss;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.production.Inspection.Member;
import dev.dunlin.controlplane.workflow.plan.SwitchDurability;
import java.util.List;
import java.util.Optional;

/// The items about the loss of a node, a machine or a zone.
final class RedundancyItems {
    /// Four times the default.
    private static final long NODE_TIMEOUT_MS_MAX = 60_000;

    private RedundancyItems() {}

    /// An open link outlasts its password. A node that accepts its own masterauth shows that the nodes share one.
    private static void replicaLogins(Inspection check) {
        var strict =
                check.members().stream()
                        .filter(node ->
                                Info.requiresLogin(node.info())
                                        && "1".equals(node.info().get("masterauth_set")))
                        .toList();
        if (strict.stream().anyMatch(node -> "1".equals(node.info().get("masterauth_accepted")))) {
            check.failIf(
                    strict,
                    node ->
                            !node.node().isPrimary()
                                    && "0".equals(node.info().get("masterauth_accepted")),
                    "WRONG_MASTERAUTH",
                    "a replica with a wrong masteruser or masterauth cannot replicate from the new primary after a failover",
                    Remedy.NONE.noting(
                            "give it the masterauth of the other nodes, with CONFIG SET and in its configuration file"));
        }
    }

    static void failover(Inspection check) {
        replicaLogins(check);
        ClusterSnapshot snapshot = check.snapshot();
        List<Member> members = check.withSettings();
        check.failIf(
                members,
                node -> node.number("cluster-node-timeout") > NODE_TIMEOUT_MS_MAX,
                "SLOW_FAILOVER",
                "cluster-node-timeout is over a minute, and the shard of a lost machine is down for that long",
                check.orInChart(
                        Remedy.clusterctl("config set cluster-node-timeout=5000"),
                        "cluster.nodeTimeoutMs=5000",
                        ""));
        if (members.size() < snapshot.topology().nodes().size() || lacksSlots(check)) {
            return;
        }
        List<ShardDurability> shards =
                ShardDurability.all(snapshot).stream().filter(ShardDurability::hasSlots).toList();
        shards.forEach(shard -> copies(check, shard));
        shards.forEach(shard -> settings(check, shard, members));
        if (!shards.stream().allMatch(ShardDurability::isLossless)) {
            async(check);
        }
    }

    /// A cluster with a node that cannot show the choice, such as a Redis, is given the benefit of the doubt.
    private static void async(Inspection check) {
        String evidence = "a failover can lose the last acknowledged writes";
        Remedy lossless =
                check.orInChart(
                        Remedy.clusterctl("durability lossless"),
                        "cluster.durability=lossless",
                        "");
        Remedy confirm =
                check.orInChart(
                        Remedy.clusterctl("durability async"), "cluster.durability=async", "");
        ClusterSnapshot snapshot = check.snapshot();
        if (snapshot.declares(Declaration.ASYNC_CHOSEN)
                || !snapshot.allShow(Declaration.ASYNC_CHOSEN)) {
            check.note(
                    "ASYNC_REPLICATION",
                    "cluster",
                    evidence,
                    lossless.noting(
                            "if no write may be lost; docs/concepts/durability.md compares the modes"));
        } else {
            check.fail(
                    "ASYNC_NOT_CHOSEN",
                    "cluster",
                    DefaultChecks.ASYNC_NOT_CHOSEN,
                    suitsAsync(check)
                            ? confirm.noting("this confirms the mode")
                            : lossless.noting(
                                    "or choose async, if your application can lose writes"));
        }
    }

    /// {@return whether the cluster is a cache, or too small for lossless mode}
    private static boolean suitsAsync(Inspection check) {
        return check.members().size() < SwitchDurability.KEEPERS
                || check.withSettings().stream()
                        .anyMatch(node -> node.setting("maxmemory-policy").startsWith("allkeys-"));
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

    private static void settings(Inspection check, ShardDurability shard, List<Member> members) {
        String object = "shard of " + shard.primary().name();
        if (!isReported(check, object)) {
            shard.nodes().stream()
                    .flatMap(node -> obstacle(check, shard, members, List.of(node)).stream())
                    .findFirst()
                    .ifPresent(found ->
                            check.fail(
                                    found.id(),
                                    object,
                                    "after the loss of one node, it " + found.text(),
                                    found.remedy()));
        }
    }

    /// A directive that keeps the rest of a shard from serving writes.
    ///
    /// @param text its subject is the shard
    private record Obstacle(String id, String text, Remedy remedy) {}

    /// Roles change, so any node that may take over counts as the primary.
    private static Optional<Obstacle> obstacle(
            Inspection check, ShardDurability shard, List<Member> members, List<ClusterNode> gone) {
        List<Member> left =
                members.stream()
                        .filter(node ->
                                shard.nodes().contains(node.node()) && !gone.contains(node.node()))
                        .toList();
        if (left.isEmpty() || left.size() == shard.nodes().size()) {
            return Optional.empty();
        }
        if (left.stream().noneMatch(RedundancyItems::takesOver)) {
            return Optional.of(
                    new Obstacle(
                            "NO_CANDIDATE",
                            "may have only replicas that never take over",
                            Remedy.NONE.noting(
                                    "on "
                                            + left.getFirst().node().name()
                                            + ", set cluster-replica-no-failover no, and replica-priority above 0")));
        }
        int replicas = left.size() - 1;
        return left.stream()
                .filter(node -> takesOver(node) || node.node().isPrimary())
                .filter(node ->
                        node.number("min-replicas-max-lag") != 0
                                && node.number("min-replicas-to-write") > replicas)
                .findFirst()
                .map(node ->
                        new Obstacle(
                                "MIN_REPLICAS_TOO_HIGH",
                                "refuses writes, because min-replicas-to-write is "
                                        + node.number("min-replicas-to-write"),
                                check.setting("min-replicas-to-write=" + replicas)
                                        .noting("or add replicas on other machines")));
    }

    private static boolean takesOver(Member node) {
        return !node.node().flags().has(NodeFlags.NO_FAILOVER)
                && !node.has("cluster-replica-no-failover", "yes");
    }

    static void placement(Inspection check) {
        int nodes = check.snapshot().topology().nodes().size();
        List<Member> members = check.withSettings();
        if (members.size() < nodes || lacksSlots(check)) {
            return;
        }
        List<ShardDurability> shards =
                ShardDurability.all(check.snapshot()).stream()
                        .filter(ShardDurability::hasSlots)
                        .toList();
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
                // The item failover covers the loss of one node of a shard.
                shards.stream()
                        .filter(shard ->
                                shard.nodes().stream().filter(loss.nodes()::contains).count() > 1)
                        .forEach(shard ->
                                obstacle(check, shard, members, loss.nodes())
                                        .ifPresent(found ->
                                                check.fail(
                                                        found.id(),
                                                        object,
                                                        "without it, the shard of "
                                                                + shard.primary().name()
                                                                + " "
                                                                + found.text(),
                                                        found.remedy())));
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
