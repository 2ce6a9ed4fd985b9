// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.PartnerAnswer;
import dev.dunlin.base.feed.StandbyPosition;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// The changes of role that need only one cluster: `clusterctl standby promote`, `activate` and `end`.
///
/// Thread: the caller's.
public final class Promotion {
    private Promotion() {}

    /// Makes a cluster active without asking the other one. Running it again finishes a promotion that has reached only some shards.
    ///
    /// @param approval gets the cluster as it is, and throws to prevent the promotion
    /// @return the cluster afterwards; each shard shows the time up to which it has the writes of its source
    public static PairStatus force(
            Servers servers,
            Consumer<PairStatus> approval,
            Progress progress,
            Consumer<String> stateNow)
            throws IOException {
        try (var cluster = new ClusterWatch(servers);
                var open = new Resources()) {
            PrimaryReports report = cluster.awaitWhole(progress);
            Pairing role = PairRules.enforcedRoleOf(report);
            if (role.equals(Pairing.NONE)) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "this cluster is not a standby",
                        Advice.of(
                                "name the standby with --seed or --dir; a new cluster that waits for its partner needs ",
                                clusterctl("standby activate")));
            }
            if (role.equals(Pairing.FENCED)) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "this cluster is not a standby, and has none of the other cluster's data",
                        Advice.of(
                                clusterctl("standby rejoin --from HOST:PORT"),
                                " makes it the standby; ",
                                clusterctl("standby end"),
                                " makes it independent"));
            }
            if (role.role() == Pairing.Role.ACTIVE && PairRules.isUniform(report)) {
                return PairStatus.of(report);
            }
            approval.accept(PairStatus.of(report));
            stateNow.accept("some shards may be promoted; the same command promotes the others");
            Pairing promoted = role.promotedByForce();
            List<ShardLink> shards =
                    servers.withRetries(
                            progress,
                            () ->
                                    ShardLink.openAll(
                                            cluster.servers(), cluster.awaitWhole(progress), open));
            List<NodeReport> after =
                    ShardLink.each(shards, shard -> shard.change(promoted, StandbyPosition.NONE));
            ShardLink.requireAllSlots(shards);
            return PairStatus.of(PrimaryReports.of(after, null));
        }
    }

    /// Lets the shards without a role accept writes. Unlike after [#end], an active partner still fences them.
    ///
    /// @param approval throws to prevent it
    public static void activate(Servers servers, Runnable approval, Progress progress)
            throws IOException {
        try (var cluster = new ClusterWatch(servers);
                var open = new Resources()) {
            requireUnopposed(cluster.awaitWhole(progress));
            approval.run();
            PrimaryReports report = cluster.awaitWhole(progress);
            requireUnopposed(report);
            Pairing role = PairRules.enforcedRoleOf(report);
            for (NodeReport primary : PairRules.withoutRole(report).toList()) {
                ShardLink shard = ShardLink.open(cluster.servers(), primary.address(), open);
                requireUnopposed(PrimaryReports.of(List.of(shard.report()), null));
                if (role.isInPair()) {
                    var _ = shard.change(role, StandbyPosition.NONE);
                } else if (!shard.report().pairing().isInPair()) {
                    shard.note("ANSWER", PartnerAnswer.CLEAR.encode());
                }
            }
        }
    }

    private static void requireUnopposed(PrimaryReports cluster) throws BackupException {
        Pairing role = PairRules.enforcedRoleOf(cluster);
        if (role.isInPair() && role.refusesWrites()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "this cluster has the role " + role.role().word(),
                    Advice.of(clusterctl("standby promote"), " makes it active without the other"));
        }
        if (role.equals(Pairing.FENCED) || MemberRules.hasAnswer(cluster, PartnerAnswer.HAS_DATA)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the other cluster has answered, and has the data",
                    Advice.of(
                            "unless that one is active, run ",
                            clusterctl("standby promote").forOtherCluster(),
                            " first;" + " ",
                            clusterctl("standby rejoin --from HOST:PORT"),
                            " makes this one the standby; ",
                            clusterctl("standby end"),
                            " makes it independent"));
        }
    }

    /// Makes an active cluster forget its standby, and one without a role independent.
    /// Its feed stays on only for an archive.
    public static void end(Servers servers, Progress progress) throws IOException {
        try (var cluster = new ClusterWatch(servers);
                var open = new Resources()) {
            PrimaryReports report = cluster.awaitWhole(progress);
            if (report.owners().stream()
                    .map(NodeReport::enforcedRole)
                    .anyMatch(role -> role.isInPair() && role.refusesWrites())) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "this cluster is not active",
                        Advice.of(
                                clusterctl("standby promote"),
                                " first, if clients are to write to it"));
            }
            for (NodeReport primary : report.owners()) {
                if (primary.pairing().equals(Pairing.NONE)) {
                    ShardLink.open(cluster.servers(), primary.address(), open)
                            .link()
                            .call(
                                    "STANDBY",
                                    "PAIR",
                                    Pairing.NONE.encode(),
                                    "ANSWER",
                                    PartnerAnswer.ENDED.encode());
                }
            }
            for (NodeReport primary : report.feeds().values()) {
                ShardLink shard = ShardLink.open(cluster.servers(), primary.address(), open);
                if (shard.change(Pairing.NONE, StandbyPosition.NONE).state().archivedMs() == 0) {
                    shard.link().call("CHANGEFEED", "OFF");
                }
            }
        }
    }
}
