// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.PartnerAnswer;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.base.service.Problem;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides what a follower does about the roles of two clusters. Pure.
///
/// Each shard has its own role, so a change may have reached only some. The role of a cluster is that of its shard that has got furthest.
public final class PairRules {
    /// The cluster beside which the follower runs, or the one of `--from`.
    enum Side {
        OWN,
        OTHER;

        Side opposite() {
            return this == OWN ? OTHER : OWN;
        }

        /// {@return the command, meant for this cluster}
        AdvisedCommand runs(AdvisedCommand command) {
            return this == OWN ? command : command.forOtherCluster();
        }
    }

    /// One shard gets another role.
    ///
    /// @param position what it has as a standby
    record RoleChange(Side side, NodeReport shard, Pairing next, StandbyPosition position) {
        /// {@return the promotion or the fence of a switchover that this change completes}
        Optional<Premise> premise() {
            Pairing before = shard.pairing();
            if (next.role() != Pairing.Role.STANDBY) {
                return Optional.empty();
            }
            if (wasSwitchedOver(before, next)) {
                return Optional.of(new Premise(side.opposite(), next.as(Pairing.Role.ACTIVE)));
            }
            return before.role() == Pairing.Role.STANDBY
                            && before.generation() < next.generation()
                            && !decides(shard)
                    ? Optional.of(new Premise(side, next))
                    : Optional.empty();
        }
    }

    /// A role that a cluster's shard of slot 0 must have before a change, so that no failover can lose it.
    record Premise(Side side, Pairing role) {}

    sealed interface Decision {
        /// Apply the writes of one cluster to the other, and meanwhile make these changes.
        record Follow(Side standby, Pairing pairing, List<RoleChange> changes)
                implements Decision {}

        record Change(List<RoleChange> changes) implements Decision {}

        /// Make the own cluster the standby, if it is empty.
        record Enroll(Pairing pairing) implements Decision {}

        /// Make the own cluster, which is the standby, name the other one as its partner.
        record AdoptSource() implements Decision {}

        record Wait(Advice reason, Need need) implements Decision {
            Wait(Advice reason) {
                this(reason, Need.REPAIR);
            }

            Wait(String reason) {
                this(reason, Need.REPAIR);
            }

            Wait(String reason, Need need) {
                this(Advice.of(reason), need);
            }
        }
    }

    /// What a follower that waits needs from an operator.
    enum Need {
        /// Nothing, or only what the nodes report themselves.
        NOTHING,
        REPAIR,
        /// The standby's data is at stake.
        ACCEPTANCE,
        /// The same, but the source is empty and waits for a role. No option of a follower gives it one.
        PROMOTION
    }

    /// @param enrolls whether a cluster without a role may become the standby
    /// @param acceptsSource whether a source counts that is not the one which the standby has followed
    /// @param newId for a new pair
    record Options(
            boolean enrolls,
            boolean acceptsSource,
            String newId,
            List<String> ownSeeds,
            List<String> otherSeeds) {
        Options(boolean enrolls, boolean acceptsSource, String newId) {
            this(enrolls, acceptsSource, newId, List.of(), List.of());
        }
    }

    static final String OTHER_STANDBY = "the standby of the active cluster is another cluster";
    static final Advice TAKE_PLACE =
            Advice.of(
                    clusterctl("standby rejoin --from HOST:PORT").forUnknownCluster(),
                    " on the new cluster makes it the standby instead");

    private PairRules() {}

    public static Pairing roleOf(PrimaryReports cluster) {
        return cluster.owners().stream()
                .map(NodeReport::pairing)
                .max(Pairing.FURTHEST)
                .orElse(Pairing.NONE);
    }

    /// {@return the role that clients meet} Unlike [#roleOf], it is no proof of any data: a cluster keeps it if its shards are emptied.
    static Pairing enforcedRoleOf(PrimaryReports cluster) {
        return cluster.owners().stream()
                .map(NodeReport::enforcedRole)
                .max(Pairing.FURTHEST)
                .orElse(Pairing.NONE);
    }

    /// {@return whether all shards have the role of their cluster}
    public static boolean isUniform(PrimaryReports cluster) {
        return cluster.owners().stream().map(NodeReport::pairing).distinct().count() == 1;
    }

    static Decision decide(PrimaryReports own, PrimaryReports other, Options options) {
        Pairing mine = roleOf(own);
        Pairing theirs = roleOf(other);
        boolean claims = !options.enrolls() || MemberRules.asksPartner(own);
        List<RoleChange> stops =
                Stream.of(
                                outdated(Side.OWN, own, other),
                                outdated(Side.OTHER, other, own),
                                fences(Side.OWN, own, options.ownSeeds(), claims, other),
                                fences(Side.OTHER, other, options.otherSeeds(), false, own),
                                emptiedOfStandby(own),
                                emptiedOfActive(own, other))
                        .flatMap(changes -> changes)
                        .toList();
        if (!stops.isEmpty()) {
            return new Decision.Change(stops);
        }
        if (mine.role() == Pairing.Role.STANDBY) {
            return follow(Side.OWN, own, other, options);
        }
        if (!mine.isInPair()) {
            return enroll(own, other, options);
        }
        if (!MemberRules.arePair(own, other)) {
            return new Decision.Wait(withoutPartner(mine, other));
        }
        if (theirs.role() == Pairing.Role.STANDBY) {
            return follow(Side.OTHER, other, own, new Options(false, false, ""));
        }
        List<RoleChange> reversed =
                Stream.concat(
                                afterSwitchover(Side.OWN, own, other),
                                afterSwitchover(Side.OTHER, other, own))
                        .toList();
        return reversed.isEmpty()
                ? new Decision.Wait(withoutStandby(mine, theirs))
                : new Decision.Change(reversed);
    }

    private static Advice withoutPartner(Pairing mine, PrimaryReports other) {
        Pairing theirs = roleOf(other);
        if (theirs.equals(Pairing.FENCED)) {
            return Advice.of(
                    "the other cluster has no role, and refuses writes. Next: ",
                    clusterctl("standby rejoin").forOtherCluster());
        }
        return Advice.of(
                "this cluster is "
                        + mine.role().word()
                        + ", and the other one does not answer or is not its partner",
                (other.isWhole() && !mine.refusesWrites() && !theirs.refusesWrites()
                        ? Advice.of(
                                ". Both accept writes. Next: check --from; ",
                                clusterctl("standby rejoin"),
                                " makes one the standby")
                        : ""));
    }

    /// The shards of a replaced cluster must step down, also one that has lost its role.
    private static Stream<RoleChange> outdated(
            Side side, PrimaryReports cluster, PrimaryReports other) {
        Pairing role = roleOf(cluster);
        return cluster.primaries().stream()
                .filter(shard ->
                        switch (shard.pairing().role()) {
                            case ACTIVE ->
                                    MemberRules.isReplacedBy(cluster, shard.pairing(), other);
                            case NONE ->
                                    role.role() == Pairing.Role.DEMOTED
                                            && !shard.feed().slots().isEmpty()
                                            && MemberRules.isReplacedBy(cluster, role, other);
                            case DEMOTED, STANDBY -> false;
                        })
                .map(shard ->
                        new RoleChange(
                                side,
                                shard,
                                roleOf(other).as(Pairing.Role.DEMOTED),
                                StandbyPosition.NONE));
    }

    private static Stream<RoleChange> fences(
            Side side,
            PrimaryReports cluster,
            List<String> seeds,
            boolean claims,
            PrimaryReports other) {
        return MemberRules.mustBeFenced(cluster, seeds, claims, other)
                ? withoutRole(cluster)
                        .map(shard ->
                                new RoleChange(side, shard, Pairing.FENCED, StandbyPosition.NONE))
                : Stream.empty();
    }

    /// A new or emptied shard of a standby must refuse writes even while the source does not answer.
    private static Stream<RoleChange> emptiedOfStandby(PrimaryReports own) {
        Pairing role = roleOf(own);
        return role.role() == Pairing.Role.STANDBY && own.isWhole()
                ? withoutRole(own).map(shard -> toStandby(Side.OWN, shard, role))
                : Stream.empty();
    }

    /// A new or emptied shard of an active cluster must not wait for the standby.
    private static Stream<RoleChange> emptiedOfActive(PrimaryReports own, PrimaryReports other) {
        Pairing role = roleOf(own);
        return role.role() == Pairing.Role.ACTIVE
                        && own.isWhole()
                        && MemberRules.asksPartner(own)
                        && !MemberRules.hasAnswer(own, PartnerAnswer.ENDED)
                        && !MemberRules.isReplacedBy(own, role, other)
                ? withoutRole(own)
                        .map(shard -> new RoleChange(Side.OWN, shard, role, StandbyPosition.NONE))
                : Stream.empty();
    }

    static Stream<NodeReport> withoutRole(PrimaryReports cluster) {
        return cluster.owners().stream().filter(shard -> shard.pairing().equals(Pairing.NONE));
    }

    private static Decision enroll(PrimaryReports own, PrimaryReports other, Options options) {
        Pairing theirs = roleOf(other);
        boolean isMember = options.enrolls() && MemberRules.names(other, own);
        if (roleOf(own).equals(Pairing.FENCED) && !isMember) {
            return new Decision.Wait(
                    Advice.of(
                            "this cluster has no role, and refuses writes because the other one was active."
                                    + " Next: ",
                            clusterctl("standby rejoin --from HOST:PORT"),
                            " makes it the standby;" + " ",
                            clusterctl("standby end"),
                            " makes it independent"),
                    Need.NOTHING);
        }
        if (!own.isWhole() || !other.isWhole()) {
            return new Decision.Wait(
                    String.valueOf((own.isWhole() ? other : own).notWhole().getMessage()),
                    own.isWhole() && MemberRules.asksPartner(own) ? Need.NOTHING : Need.REPAIR);
        }
        if (theirs.role() == Pairing.Role.ACTIVE && !isMember) {
            return new Decision.Wait(
                    Advice.of(Problem.BOTH_ACTIVE + ", and are no pair. Next: ", TAKE_PLACE));
        }
        if (!options.enrolls() && !(theirs.refusesWrites() && hasData(other))) {
            return new Decision.Wait("this cluster has no standby yet", Need.NOTHING);
        }
        if (theirs.refusesWrites()) {
            return new Decision.Wait(
                    "the cluster of --from is not active, and this one has no role. If this one was active and has lost its data, promote the other");
        }
        return new Decision.Enroll(standbyOf(theirs, options));
    }

    private static Pairing standbyOf(Pairing source, Options options) {
        return source.equals(Pairing.NONE)
                ? new Pairing(options.newId(), Pairing.Role.STANDBY, 1, false)
                : source.as(Pairing.Role.STANDBY);
    }

    private static Decision follow(
            Side side, PrimaryReports standby, PrimaryReports source, Options options) {
        Pairing pairing = roleOf(standby);
        Pairing ofSource = roleOf(source);
        if (source.owners().isEmpty()) {
            return new Decision.Follow(side, pairing, List.of());
        }
        if (ofSource.role() == Pairing.Role.STANDBY) {
            return new Decision.Wait(
                    Advice.of(
                            "both clusters are standbys; ",
                            clusterctl("standby promote"),
                            " makes one of them active"));
        }
        boolean samePair = ofSource.id().equals(pairing.id());
        boolean admitted = MemberRules.admits(standby, source);
        if (ofSource.equals(Pairing.FENCED)) {
            return new Decision.Wait(
                    Advice.of(
                            "the source has no role, and refuses writes. Next: ",
                            side.runs(clusterctl("standby promote"))));
        }
        if (hasData(standby) && MemberRules.awaitsRole(source) && MemberRules.isEmpty(source)) {
            return new Decision.Wait(
                    Advice.of(
                            "the source has no keys, and waits for a role. The standby keeps its data. Next: ",
                            clusterctl("standby status")),
                    Need.PROMOTION);
        }
        if (!(samePair && admitted)
                && !options.acceptsSource()
                && (hasData(standby) || !ofSource.equals(Pairing.NONE))) {
            return new Decision.Wait(
                    "the source is not the cluster that this standby has followed, or it has lost all its data. The standby keeps its data.",
                    Need.ACCEPTANCE);
        }
        if (ofSource.isInPair() && !(samePair && MemberRules.admits(source, standby))) {
            return new Decision.Wait(Advice.of(OTHER_STANDBY + ". Next: ", TAKE_PLACE));
        }
        if (!admitted) {
            return new Decision.AdoptSource();
        }
        List<RoleChange> late =
                standby.owners().stream()
                        .filter(shard -> !shard.pairing().equals(pairing))
                        .map(shard -> toStandby(side, shard, pairing))
                        .toList();
        if (!late.isEmpty()) {
            // The others may have its role as their premise.
            return new Decision.Change(
                    decides(late.getFirst().shard())
                            ? late.stream()
                                    .filter(change ->
                                            change.premise()
                                                    .filter(premise -> premise.side() == side)
                                                    .isEmpty())
                                    .toList()
                            : late);
        }
        Pairing forSource =
                ofSource.equals(Pairing.NONE) ? pairing.as(Pairing.Role.ACTIVE) : ofSource;
        return new Decision.Follow(
                side,
                pairing,
                withoutRole(source)
                        .map(shard ->
                                new RoleChange(
                                        side.opposite(), shard, forSource, StandbyPosition.NONE))
                        .toList());
    }

    private static boolean decides(NodeReport shard) {
        return shard.feed().slots().contains(0);
    }

    static boolean hasData(PrimaryReports standby) {
        return standby.owners().stream()
                .anyMatch(shard -> shard.feed().position().timeMs(shard.state().owned()) > 0);
    }

    /// The last step of a switchover, in case its command has ended before it.
    private static Stream<RoleChange> afterSwitchover(
            Side side, PrimaryReports cluster, PrimaryReports promoted) {
        Pairing next = roleOf(promoted).as(Pairing.Role.STANDBY);
        boolean finished =
                roleOf(promoted).role() == Pairing.Role.ACTIVE
                        && promoted.isWhole()
                        && isUniform(promoted);
        return finished
                        && cluster.isWhole()
                        && cluster.owners().stream()
                                .allMatch(shard -> wasSwitchedOver(shard.pairing(), next))
                ? cluster.owners().stream().map(shard -> toStandby(side, shard, next))
                : Stream.empty();
    }

    /// {@return whether a shard was demoted by the switchover that has begun a generation} It then has the data of that moment.
    static boolean wasSwitchedOver(Pairing shard, Pairing generation) {
        return shard.role() == Pairing.Role.DEMOTED
                && shard.id().equals(generation.id())
                && shard.generation() + 1 == generation.generation()
                && !generation.forced();
    }

    /// {@return the change that makes a shard a part of the standby} Unless a switchover has demoted it, its slots are copied.
    static RoleChange toStandby(Side side, NodeReport shard, Pairing next) {
        long timeMs = shard.feed().timeMs();
        var equal =
                new StandbyPosition.Part(
                        shard.state().owned(),
                        timeMs,
                        SlotSet.EMPTY,
                        Cursor.ofSwitchover(next, timeMs).encode());
        return new RoleChange(
                side,
                shard,
                next,
                wasSwitchedOver(shard.pairing(), next)
                        ? new StandbyPosition("", List.of(equal))
                        : StandbyPosition.NONE);
    }

    /// {@return the way on for two active clusters of a pair} The later generation stays active.
    static Advice bothActiveAdvice(Pairing mine, Pairing theirs) {
        if (mine.generation() == theirs.generation()) {
            return Advice.of(
                    clusterctl("standby rejoin").forUnknownCluster(),
                    " on the one whose data does not count");
        }
        return mine.generation() < theirs.generation()
                ? Advice.of(
                        "unless the other cluster is a clone, move the writers to it, then run ",
                        clusterctl("standby rejoin --save PLACE"))
                : Advice.of(
                        "unless this cluster is a clone, move the writers to it, then run ",
                        clusterctl("standby rejoin --save PLACE").forOtherCluster());
    }

    private static Advice withoutStandby(Pairing mine, Pairing theirs) {
        if (mine.role() == theirs.role()) {
            return Advice.of(
                    "both clusters are " + mine.role().word() + " in the same generation. Next: ",
                    clusterctl(mine.refusesWrites() ? "standby promote" : "standby rejoin")
                            .forUnknownCluster(),
                    " on the one whose data "
                            + (mine.refusesWrites() ? "counts" : "does not count"));
        }
        Pairing active = mine.role() == Pairing.Role.ACTIVE ? mine : theirs;
        Pairing demoted = mine.role() == Pairing.Role.ACTIVE ? theirs : mine;
        Side ofDemoted = demoted.equals(mine) ? Side.OWN : Side.OTHER;
        return wasSwitchedOver(demoted, active)
                ? Advice.of(
                        "a switchover has not ended. If it is not running: ",
                        ofDemoted.opposite().runs(clusterctl("standby switchover")))
                : Advice.of(
                        (ofDemoted == Side.OWN ? "this cluster" : "the other cluster")
                                + " has stepped down. Next: ",
                        ofDemoted.runs(clusterctl("standby rejoin --save PLACE")));
    }

    /// Throws if a standby cannot hold the data of a source.
    static void requireFit(PrimaryReports standby, PrimaryReports source) throws BackupException {
        int databases =
                source.owners().stream()
                        .mapToInt(shard -> shard.feed().shape().databases())
                        .max()
                        .orElse(0);
        if (standby.owners().stream()
                .anyMatch(shard -> shard.feed().shape().databases() < databases)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the source has " + databases + " databases, and the standby has fewer",
                    "start the standby with cluster-databases " + databases);
        }
        if (source.owners().stream().anyMatch(shard -> shard.feed().shape().unsharded())
                && standby.owners().size() > 1) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the source has one shard, whose commands may span slots",
                    Advice.of(
                            "give the standby one shard too, as with ",
                            clusterctl("up --shards 1")));
        }
    }

    /// {@return whether a snapshot has so few keys that the source has probably lost its data}
    ///
    /// @param released whether the slots have left their former owner in good order
    static boolean looksEmptied(long ofSnapshot, long ofStandby, boolean released) {
        return 2 * ofSnapshot < ofStandby
                && (ofStandby - ofSnapshot > 100 || (ofSnapshot == 0 && !released));
    }
}
