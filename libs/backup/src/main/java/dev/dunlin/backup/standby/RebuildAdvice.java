// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.standby.PairRules.Side;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.feed.Pairing;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The way on for a pair in which one cluster waits for a role. A restore cannot repair that one, because it may refuse writes.
///
/// Pure.
public final class RebuildAdvice {

    private RebuildAdvice() {}

    /// {@return the steps, with each command on a line of its own; empty if they do not apply}
    ///
    /// @param other empty if it was not asked, or does not answer
    public static Optional<Advice> of(PairStatus own, Optional<PairStatus> other) {
        PairStatus.Waiting mine = own.waiting();
        if (mine == null) {
            return other.map(PairStatus::waiting)
                    .filter(_ -> needsPromotion(own))
                    .map(theirs -> steps(theirs, own, Side.OWN));
        }
        if (other.filter(RebuildAdvice::needsPromotion).isPresent()) {
            return Optional.of(steps(mine, other.get(), Side.OTHER));
        }
        if (own.isFenced()) {
            return Optional.empty();
        }
        if (other.map(status -> status.pairing().role() == Pairing.Role.ACTIVE)
                .orElse(mine.partnerHasData())) {
            return Optional.of(steps(mine, null, Side.OTHER));
        }
        return Optional.of(
                other.isPresent()
                        ? Advice.of(
                                "start this cluster's follower. If no other cluster has the data, run ",
                                clusterctl("standby activate"))
                        : Advice.of(
                                "see whether the other cluster has the data:\n     ",
                                clusterctl("standby status --from HOST:PORT")));
    }

    private static boolean needsPromotion(PairStatus status) {
        return status.isStandby()
                ? status.shards().stream().anyMatch(shard -> shard.appliedMs() > 0)
                : status.pairing().isInPair() && status.pairing().refusesWrites();
    }

    /// @param holder the cluster with the data; null if it may be active already
    private static Advice steps(
            PairStatus.Waiting waiting, @Nullable PairStatus holder, Side ofHolder) {
        AdvisedCommand rejoin =
                ofHolder.opposite().runs(clusterctl("standby rejoin --from HOST:PORT"));
        return Advice.of(
                "one cluster has the data, and the other has no role"
                        + (waiting.empty() ? " and no keys" : "; its keys are saved and replaced")
                        + ". Run these two commands.",
                "\n1. "
                        + (holder == null ? "Unless it is so already, make" : "Make")
                        + " the cluster with the data active, and send the clients there:\n     ",
                ofHolder.runs(clusterctl("standby promote")),
                "\n2. Make the cluster without a role its standby, unless a follower has done that by then:\n     ",
                waiting.empty() ? rejoin : rejoin.with("--save", "before-rejoin"),
                "\nA follower then copies the keys. After that, a switchover can restore the former roles.");
    }
}
