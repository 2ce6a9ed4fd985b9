// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DirectiveSource;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.topology.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The checks of a cluster that has a lossless shard.
final class DurabilityChecks {
    static final Set<Check> CHECKS =
            Set.of(
                    Check.SHARD_STOPPED,
                    Check.KEEPERS_LOST,
                    Check.COMMITS_WAITING,
                    Check.COMMITS_SLOW,
                    Check.IN_SYNC_SET_INCOMPLETE,
                    Check.MIXED_DURABILITY,
                    Check.MIXED_STRENGTHS,
                    Check.MIN_COPIES_LOWERED,
                    Check.DIRECTIVES_NOT_STORED);

    private DurabilityChecks() {}

    /// Modes and strengths may differ while a workflow runs (`changing`).
    static List<Finding> run(ClusterSnapshot snapshot, boolean changing, OutageRemedies remedies) {
        var findings = new ArrayList<Finding>();
        var modes = new TreeMap<String, List<String>>();
        var strengths = new TreeMap<String, List<String>>();
        var afterRestart = new TreeMap<String, List<String>>();
        for (ShardDurability shard : ShardDurability.all(snapshot)) {
            if (!shard.hasSlots() || shard.isUnknown()) {
                continue;
            }
            String mode = new Durability(shard.isLossless(), shard.newest().copiesMin()).text();
            modes.computeIfAbsent(mode, _ -> new ArrayList<>()).add(shard.primary().name());
            for (ClusterNode node : shard.nodes()) {
                DurabilityStatus status = DurabilityStatus.of(snapshot, node);
                if (status.isLossless()) {
                    strengths
                            .computeIfAbsent(
                                    status.syncsToDisk() ? "disk" : "memory",
                                    _ -> new ArrayList<>())
                            .add(node.name());
                    weakerAfterRestart(snapshot.infoOf(node))
                            .ifPresent(directive ->
                                    afterRestart
                                            .computeIfAbsent(directive, _ -> new ArrayList<>())
                                            .add(node.name()));
                }
            }
            if (shard.isStopped()) {
                findings.add(stopped(snapshot, shard, remedies));
            } else if (!shard.missing().isEmpty()) {
                findings.add(incomplete(snapshot, shard, remedies));
            }
            CommitChecks.slow(snapshot, shard.primary()).ifPresent(findings::add);
        }
        Severity severity = changing ? Severity.INFO : Severity.WARN;
        if (modes.size() > 1) {
            findings.add(
                    new Finding(
                            Check.MIXED_DURABILITY,
                            severity,
                            "cluster",
                            "its shards differ in durability: " + text(modes),
                            changing
                                    ? Remedy.NONE
                                    : Remedy.clusterctl("durability lossless").noting("or async")));
        }
        if (strengths.size() > 1) {
            findings.add(
                    new Finding(
                            Check.MIXED_STRENGTHS,
                            severity,
                            "cluster",
                            "only some nodes have appendfsync always: " + text(strengths),
                            changing
                                    ? Remedy.NONE
                                    : Remedy.clusterctl("durability lossless --strength disk")
                                            .noting(
                                                    "for faster writes, choose memory instead of disk")));
        }
        if (!afterRestart.isEmpty()) {
            findings.add(
                    new Finding(
                            Check.DIRECTIVES_NOT_STORED,
                            severity,
                            "cluster",
                            "a restart would give lossless nodes " + text(afterRestart),
                            changing
                                    ? Remedy.NONE
                                    : Remedy.clusterctl(
                                            "durability lossless --strength",
                                            strengths.containsKey("disk") ? "disk" : "memory")));
        }
        return findings;
    }

    /// {@return the directive that a restart would weaken, with its value then}
    private static Optional<String> weakerAfterRestart(Map<String, String> info) {
        return weakened(info, DirectiveSource.APPEND_ONLY, "yes")
                .or(() -> weakened(info, DirectiveSource.APPEND_FSYNC, "always"));
    }

    private static Optional<String> weakened(Map<String, String> info, String name, String strong) {
        return DirectiveSource.of(info, name)
                .filter(found -> found.now().equals(strong) && !found.afterRestart().equals(strong))
                .map(found -> name + " " + found.afterRestart());
    }

    private static Finding stopped(
            ClusterSnapshot snapshot, ShardDurability shard, OutageRemedies remedies) {
        Remedy remedy =
                switch (shard.atPrimary().state()) {
                    case WAITING_FOR_COPIES ->
                            Remedy.clusterctl(
                                            "durability lossless --min-copies",
                                            shard.workingCopies())
                                    .noting(
                                            "first start a replica, or add one with add-node --replica; only if you cannot, make do with fewer copies");
                    case WAITING_FOR_DISK ->
                            Remedy.NONE.noting(
                                    "free or repair that disk, or bring a replica into the in-sync set");
                    case OK, WAITING_FOR_MEMBER, WAITING_FOR_KEEPERS ->
                            remedies.recoverOr(Remedy.WATCH);
                };
        return new Finding(
                Check.SHARD_STOPPED,
                Severity.ERROR,
                "shard of " + shard.primary().name(),
                "it accepts no writes and waits for " + shard.waitsFor(snapshot),
                remedies.forScript(shard.primary()).orElse(remedy));
    }

    private static Finding incomplete(
            ClusterSnapshot snapshot, ShardDurability shard, OutageRemedies remedies) {
        String names =
                shard.missing().stream().map(ClusterNode::name).collect(Collectors.joining(", "));
        Remedy remedy =
                shard.missing().stream()
                        .filter(node -> snapshot.answerOf(node).isEmpty())
                        .findFirst()
                        .map(remedies::forNode)
                        .orElse(Remedy.WATCH.noting("a replica joins when it has caught up"));
        return new Finding(
                Check.IN_SYNC_SET_INCOMPLETE,
                Severity.WARN,
                "shard of " + shard.primary().name(),
                names + " cannot take over: not in the in-sync set",
                remedy);
    }

    private static String text(Map<String, List<String>> groups) {
        return groups.entrySet().stream()
                .map(group -> group.getKey() + " at " + String.join(", ", group.getValue()))
                .collect(Collectors.joining("; "));
    }
}
