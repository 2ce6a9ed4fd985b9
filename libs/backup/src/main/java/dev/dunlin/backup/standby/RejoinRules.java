// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.feed.Pairing;

/// Decides whether a cluster may become the standby of an active one by `clusterctl standby rejoin`. Pure.
final class RejoinRules {
    /// A follower tells the source every 5 s how far the standby is.
    static final long SILENCE_MS_MAX = 15_000;

    private RejoinRules() {}

    /// {@return the role in which a cluster is saved} It is [Pairing#FENCED] unless it was active in this pair.
    static Pairing stoppedRole(PrimaryReports own, PrimaryReports active) throws BackupException {
        Pairing mine = PairRules.roleOf(own);
        Pairing theirs = PairRules.roleOf(active);
        boolean standby = mine.role() == Pairing.Role.STANDBY;
        if (standby && MemberRules.arePair(own, active)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "this cluster is a standby already",
                    clusterctl("standby follow --from HOST:PORT"));
        }
        boolean wasActive = mine.isInPair() && !standby;
        if (theirs.role() != Pairing.Role.ACTIVE
                || (wasActive
                        && (!mine.id().equals(theirs.id())
                                || theirs.generation() < mine.generation()))) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the cluster of --from has not replaced this one",
                    Advice.of(
                            "run rejoin on the old cluster, and name the promoted one with --from;"
                                    + " ",
                            clusterctl("standby status"),
                            " shows both"));
        }
        PairRules.requireFit(own, active);
        return wasActive ? theirs.as(Pairing.Role.DEMOTED) : Pairing.FENCED;
    }

    /// {@return whether another cluster loses its place in the pair}
    static boolean replacesMember(PrimaryReports own, PrimaryReports active) {
        return !MemberRules.names(active, own) && !MemberRules.arePair(own, active);
    }

    /// {@return up to which Unix time the standby of a cluster has its writes; 0 unless it has said so lately}
    static long followedUntilMs(PrimaryReports active) {
        return active.owners().stream()
                .mapToLong(shard -> {
                    long untilMs = shard.state().notes().standby().untilMs();
                    return shard.feed().timeMs() - untilMs < SILENCE_MS_MAX ? untilMs : 0;
                })
                .max()
                .orElse(0);
    }
}
