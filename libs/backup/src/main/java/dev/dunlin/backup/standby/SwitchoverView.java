// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.Pairing.Role;
import dev.dunlin.base.service.Problem;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The last answers of the two clusters of a switchover, and what follows from them. Pure.
///
/// @param standby the cluster that is to become active
/// @param old the cluster that is to become its standby
record SwitchoverView(PrimaryReports standby, PrimaryReports old) {
    static final String CHECK_FOLLOWER =
            "check that " + commandName("standby follow") + " runs, and read its warnings";

    private static final long LAG_MS_MAX = 2000;

    /// How far earlier runs have got. The roles of the shards are the only record of that.
    enum Stage {
        NOT_BEGUN,
        /// A shard of the old cluster is demoted. The switchover can be finished or undone.
        BEGUN,
        /// A shard of the standby has been promoted. The switchover can only be finished.
        DECIDED,
        FINISHED
    }

    /// Throws if no switchover in this direction leads to these roles.
    Stage stage() throws BackupException {
        if (!MemberRules.arePair(standby, old)) {
            throw refusal("the two clusters are not a pair", adviceWithoutPair());
        }
        if (has(standby, Role.DEMOTED)) {
            throw refusal(
                    "this cluster is demoted",
                    Advice.of(
                            "after a forced promotion: ",
                            clusterctl("standby rejoin"),
                            ";"
                                    + " to finish or undo a switchover, run this command on the other cluster"));
        }
        if (!has(standby, Role.STANDBY) && !has(old, Role.ACTIVE) && !has(old, Role.DEMOTED)) {
            return Stage.FINISHED;
        }
        if (has(standby, Role.ACTIVE) || has(old, Role.STANDBY)) {
            requireOnePromotion();
            return Stage.DECIDED;
        }
        if (has(standby, Role.NONE)) {
            throw refusal("the standby is not in sync: a shard has no role yet", CHECK_FOLLOWER);
        }
        return has(old, Role.DEMOTED) ? Stage.BEGUN : Stage.NOT_BEGUN;
    }

    private Advice adviceWithoutPair() {
        if (has(standby, Role.STANDBY)) {
            return Advice.of(
                    "check which cluster you have named; if this standby's source is lost or was built again: ",
                    clusterctl("standby promote"));
        }
        return PairRules.roleOf(standby).isInPair() || PairRules.roleOf(old).isInPair()
                ? clusterctl("standby status --from HOST:PORT")
                : clusterctl("standby follow --from HOST:PORT");
    }

    /// {@return the new role of the standby, once that is decided} If a failover has lost it, the old cluster shows it.
    Pairing promoted() {
        return PairRules.roleOf(has(standby, Role.ACTIVE) ? standby : old).as(Role.ACTIVE);
    }

    private void requireOnePromotion() throws BackupException {
        Pairing promoted = promoted();
        Predicate<Pairing> unpaired = Pairing.NONE::equals;
        boolean standbyFits =
                all(
                        standby,
                        unpaired.or(promoted::equals)
                                .or(role ->
                                        role.role() == Role.STANDBY
                                                && role.next(Role.ACTIVE, false).equals(promoted)));
        boolean oldFits =
                all(
                        old,
                        unpaired.or(promoted.as(Role.STANDBY)::equals)
                                .or(role -> PairRules.wasSwitchedOver(role, promoted)));
        if (!standbyFits) {
            throw refusal(
                    "no switchover to this cluster has left these roles",
                    Advice.of(
                            "if one to the other cluster has not ended, run this command there;"
                                    + " else ",
                            clusterctl("standby promote").forUnknownCluster(),
                            " on the cluster whose data counts"));
        }
        if (has(standby, Role.ACTIVE) && all(old, role -> role.role() == Role.ACTIVE)) {
            throw refusal(
                    Problem.BOTH_ACTIVE,
                    PairRules.bothActiveAdvice(promoted, PairRules.roleOf(old)));
        }
        if (!oldFits) {
            throw refusal(
                    "one cluster has stepped down, and does not follow the other",
                    clusterctl("standby rejoin --save PLACE").forOtherCluster());
        }
    }

    /// {@return whether all shards of both clusters are in one generation}
    boolean isAligned() {
        Pairing active = PairRules.roleOf(old);
        return all(old, active::equals) && all(standby, active.as(Role.STANDBY)::equals);
    }

    /// {@return the standby's role in a generation that no shard of the old cluster has reached}
    Pairing fence() {
        Pairing ofStandby = PairRules.roleOf(standby);
        Pairing ofOld = PairRules.roleOf(old);
        return ofStandby.generation() > ofOld.generation()
                ? ofStandby
                : ofOld.next(Role.STANDBY, false);
    }

    /// Throws unless a switchover that begins now is likely to stop the writes only briefly.
    void requireReady() throws BackupException {
        for (NodeReport shard : shards()) {
            if (shard.feed().shape().migrating()) {
                throw Servers.unsettled(shard.address() + " is migrating slots");
            }
        }
        requireReplicas();
        PairStatus status = PairStatus.of(standby);
        if (has(old, Role.NONE) || status.incompleteSlots() > 0 || status.lagMs() > LAG_MS_MAX) {
            throw refusal("the standby is not in sync: " + status.summary(), CHECK_FOLLOWER);
        }
    }

    void requireReplicas() throws BackupException {
        for (NodeReport shard : shards()) {
            requireReplicas(shard);
        }
    }

    /// Throws unless every replica that can be elected gets the log. A change of role waits only for those that do.
    static void requireReplicas(NodeReport shard) throws BackupException {
        if (!hasReplicas(shard)) {
            throw refusal(
                    "a replica of "
                            + shard.address()
                            + " is not in sync, and could be elected with the old role",
                    Advice.of("start it, or remove it with ", clusterctl("remove-node NODE")));
        }
    }

    static boolean hasReplicas(NodeReport shard) {
        FeedReport.Shape shape = shard.feed().shape();
        return shape.lossless() || shape.replicasOnline() >= shape.replicas();
    }

    /// {@return whether the standby has the logs of the old cluster as far as that has reported them}
    boolean isCaughtUp() throws BackupException {
        for (NodeReport shard : standby.owners()) {
            if (!shard.feed().position().incomplete(shard.state().owned()).isEmpty()) {
                return false;
            }
            for (Cursor cursor : shard.cursors()) {
                if (!old.owners().stream().allMatch(source -> cursor.hasAllOf(source.feed()))) {
                    return false;
                }
            }
        }
        return true;
    }

    private List<NodeReport> shards() {
        return Stream.concat(old.owners().stream(), standby.owners().stream()).toList();
    }

    static boolean has(PrimaryReports cluster, Role role) {
        return !all(cluster, pairing -> pairing.role() != role);
    }

    static boolean all(PrimaryReports cluster, Predicate<Pairing> test) {
        return cluster.owners().stream().map(NodeReport::pairing).allMatch(test);
    }

    static BackupException refusal(String what, String next) {
        return refusal(what, Advice.of(next));
    }

    static BackupException refusal(String what, Advice next) {
        return new BackupException(BackupException.Kind.PRECONDITION, what, next);
    }
}
