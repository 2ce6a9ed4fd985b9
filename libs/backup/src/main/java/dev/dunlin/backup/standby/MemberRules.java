// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.Partner;
import dev.dunlin.base.feed.PartnerAnswer;
import java.util.List;

/// Decides which two clusters are the members of a pair (ADR 71). Pure.
///
/// Each member names the other by its id. The pair's own id proves nothing, because every copy of a data file has it.
final class MemberRules {
    /// Something that one shard is to store, if it still has the role that was seen.
    ///
    /// @param kind the word of `STANDBY PAIR`
    record Note(NodeReport shard, String kind, String text) {}

    private MemberRules() {}

    /// {@return the id on which all primaries agree; empty if there is none, as before the cluster has drawn it}
    static String idOf(PrimaryReports cluster) {
        List<String> ids =
                cluster.owners().stream()
                        .map(shard -> shard.feed().member().clusterId())
                        .distinct()
                        .toList();
        return ids.size() == 1 ? ids.getFirst() : "";
    }

    static Partner partnerOf(PrimaryReports cluster) {
        String pair = PairRules.roleOf(cluster).id();
        return cluster.owners().stream()
                .filter(shard -> shard.pairing().id().equals(pair))
                .map(MemberRules::partnerOf)
                .reduce(Partner.UNKNOWN, Partner::merge);
    }

    private static Partner partnerOf(NodeReport shard) {
        return shard.state().notes().partner();
    }

    /// {@return whether a cluster knows the other as its partner}
    static boolean names(PrimaryReports member, PrimaryReports candidate) {
        Partner partner = partnerOf(member);
        return partner.isKnown()
                && candidate.owners().stream()
                        .anyMatch(shard ->
                                shard.feed().member().clusterId().equals(partner.clusterId()));
    }

    /// {@return whether the other may be the partner of a cluster} It may if no primary of it has answered.
    static boolean admits(PrimaryReports member, PrimaryReports candidate) {
        return !partnerOf(member).isKnown()
                || names(member, candidate)
                || candidate.owners().isEmpty();
    }

    static boolean arePair(PrimaryReports own, PrimaryReports other) {
        Pairing mine = PairRules.roleOf(own);
        return mine.isInPair()
                && mine.id().equals(PairRules.roleOf(other).id())
                && admits(own, other)
                && admits(other, own);
    }

    /// {@return the notes after which each shard of a cluster names the other} None until both can say who they are.
    ///
    /// @param seeds those of the other cluster
    static List<Note> naming(PrimaryReports cluster, PrimaryReports other, List<String> seeds) {
        String id = idOf(other);
        if (!cluster.isWhole() || !other.isWhole() || id.isEmpty() || id.equals(idOf(cluster))) {
            return List.of();
        }
        Partner partner = partnerOf(cluster).naming(id, seeds);
        return cluster.owners().stream()
                .filter(shard -> shard.pairing().isInPair())
                .filter(shard -> !partnerOf(shard).merge(partner).equals(partnerOf(shard)))
                .map(shard -> new Note(shard, "PARTNER", partner.encode()))
                .toList();
    }

    /// {@return whether a cluster without a role must refuse writes, because the other one is active}
    ///
    /// A wrong address must not stop an unrelated cluster. So one with keys needs a sign that it is meant.
    ///
    /// @param seeds by which the cluster was reached
    /// @param claims whether its own operator has said that the other one is its partner
    static boolean mustBeFenced(
            PrimaryReports cluster, List<String> seeds, boolean claims, PrimaryReports other) {
        Pairing role = PairRules.roleOf(cluster);
        if (role.isInPair()
                || !cluster.isWhole()
                || PairRules.roleOf(other).role() != Pairing.Role.ACTIVE
                || hasAnswer(cluster, PartnerAnswer.ENDED)) {
            return false;
        }
        // Without a known partner, the pair may have ended before such notes were stored.
        Partner partner = partnerOf(other);
        return role.equals(Pairing.FENCED)
                || isEmpty(cluster)
                || (claims && partner.isKnown())
                || names(other, cluster)
                || seeds.stream().anyMatch(partner.seeds()::contains);
    }

    static boolean asksPartner(PrimaryReports cluster) {
        return cluster.owners().stream().anyMatch(shard -> shard.feed().member().asksPartner());
    }

    /// {@return whether a cluster has no role, and all its shards keep clients away because of its partner}
    static boolean awaitsRole(PrimaryReports cluster) {
        return !cluster.owners().isEmpty()
                && PairRules.roleOf(cluster).equals(Pairing.NONE)
                && cluster.owners().stream().allMatch(MemberRules::awaitsRole);
    }

    private static boolean awaitsRole(NodeReport shard) {
        return shard.feed().member().asksPartner()
                && (answerOf(shard) == PartnerAnswer.HAS_DATA
                        || (answerOf(shard).isSilence() && shard.feed().member().empty()));
    }

    static boolean isEmpty(PrimaryReports cluster) {
        return cluster.owners().stream().allMatch(shard -> shard.feed().member().empty());
    }

    /// {@return what the shards of a cluster without a role are told about the other one}
    ///
    /// @param enrolls whether the cluster is about to become the standby
    /// @param overdue whether the other cluster has had enough time to answer
    static List<Note> answers(
            PrimaryReports own, PrimaryReports other, boolean enrolls, boolean overdue) {
        if (!own.isWhole() || !PairRules.roleOf(own).equals(Pairing.NONE)) {
            return List.of();
        }
        PartnerAnswer heard = answerFrom(other, enrolls, overdue);
        // A new shard of a cluster that is in use does not wait for the other cluster.
        boolean inUse =
                heard.isSilence()
                        && hasAnswer(own, PartnerAnswer.CLEAR)
                        && !hasAnswer(own, PartnerAnswer.HAS_DATA);
        PartnerAnswer answer =
                hasAnswer(own, PartnerAnswer.ENDED)
                        ? PartnerAnswer.ENDED
                        : inUse ? PartnerAnswer.CLEAR : heard;
        return own.owners().stream()
                .filter(shard -> shard.feed().member().asksPartner())
                .filter(shard -> answerOf(shard).then(answer) != answerOf(shard))
                .map(shard -> new Note(shard, "ANSWER", answer.encode()))
                .toList();
    }

    private static PartnerAnswer answerFrom(
            PrimaryReports other, boolean enrolls, boolean overdue) {
        Pairing theirs = PairRules.roleOf(other);
        boolean hasData =
                switch (theirs.role()) {
                    case NONE -> false;
                    case ACTIVE -> true;
                    case DEMOTED -> partnerOf(other).isKnown();
                    case STANDBY -> partnerOf(other).isKnown() && PairRules.hasData(other);
                };
        if (hasData) {
            return PartnerAnswer.HAS_DATA;
        }
        if (other.isWhole()) {
            return enrolls ? PartnerAnswer.NOT_ASKED : PartnerAnswer.CLEAR;
        }
        return overdue ? PartnerAnswer.UNREACHED : PartnerAnswer.NOT_ASKED;
    }

    static boolean hasAnswer(PrimaryReports cluster, PartnerAnswer answer) {
        return cluster.owners().stream().anyMatch(shard -> answerOf(shard) == answer);
    }

    private static PartnerAnswer answerOf(NodeReport shard) {
        return shard.state().notes().answer();
    }

    /// {@return whether the other cluster has replaced a shard of a cluster, which has this role}
    static boolean isReplacedBy(PrimaryReports cluster, Pairing shard, PrimaryReports other) {
        Pairing theirs = PairRules.roleOf(other);
        if (!shard.id().equals(theirs.id())
                || shard.generation() > theirs.generation()
                || !admits(cluster, other)) {
            return false;
        }
        boolean active = theirs.role() == Pairing.Role.ACTIVE;
        if (shard.generation() < theirs.generation()) {
            return active || (!idOf(cluster).isEmpty() && !admits(other, cluster));
        }
        return active
                && (PairRules.roleOf(cluster).role() == Pairing.Role.DEMOTED
                        || losesTie(cluster, other));
    }

    /// Both were promoted into one generation. All followers choose the same: a forced promotion, else by the ids.
    private static boolean losesTie(PrimaryReports cluster, PrimaryReports other) {
        Pairing mine = PairRules.roleOf(cluster);
        Pairing theirs = PairRules.roleOf(other);
        if (mine.generation() != theirs.generation() || !names(cluster, other)) {
            return false;
        }
        if (!names(other, cluster)) {
            return !idOf(cluster).isEmpty() && !admits(other, cluster);
        }
        return mine.forced() == theirs.forced()
                ? partnerOf(cluster).clusterId().compareTo(partnerOf(other).clusterId()) < 0
                : theirs.forced();
    }
}
