// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.base.feed.Pairing;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The way on for a pair in which one cluster waits for a role. A restore cannot repair that one, because it may refuse writes.
///
/// Pure.
public final class RebuildAdvice {
    private static final String AT_OTHER = " --seed OTHER";

    private RebuildAdvice() {}

    /// {@return the steps, with each command on a line of its own; empty if they do not apply}
    ///
    /// @param other empty if it was not asked, or does not answer
    public static Optional<String> of(PairStatus own, Optional<PairStatus> other) {
        PairStatus.Waiting mine = own.waiting();
        if (mine == null) {
            return other.map(PairStatus::waiting)
                    .filter(_ -> needsPromotion(own))
                    .map(theirs -> steps(theirs, own, "", AT_OTHER));
        }
        if (other.filter(RebuildAdvice::needsPromotion).isPresent()) {
            return Optional.of(steps(mine, other.get(), AT_OTHER, ""));
        }
        if (own.isFenced()) {
            return Optional.empty();
        }
        if (other.map(status -> status.pairing().role() == Pairing.Role.ACTIVE)
                .orElse(mine.partnerHasData())) {
            return Optional.of(steps(mine, null, AT_OTHER, ""));
        }
        return Optional.of(
                other.isPresent()
                        ? "start this cluster's follower. If no other cluster has the data, run clusterctl standby activate"
                        : "see whether the other cluster has the data:\n     clusterctl standby status --from HOST:PORT");
    }

    private static boolean needsPromotion(PairStatus status) {
        return status.isStandby()
                ? status.shards().stream().anyMatch(shard -> shard.appliedMs() > 0)
                : status.pairing().isInPair() && status.pairing().refusesWrites();
    }

    /// @param holder the cluster with the data; null if it may be active already
    private static String steps(
            PairStatus.Waiting waiting,
            @Nullable PairStatus holder,
            String atHolder,
            String atWaiting) {
        return """
        one cluster has the data, and the other has no role%s. Run these two commands.
        1. %s the cluster with the data active, and send the clients there:
             clusterctl standby promote%s
        2. Make the cluster without a role its standby, unless a follower has done that by then:
             clusterctl standby rejoin%s --from HOST:PORT%s
        A follower then copies the keys. After that, a switchover can restore the former roles.\
        """
                .formatted(
                        waiting.empty() ? " and no keys" : "; its keys are saved and replaced",
                        holder == null ? "Unless it is so already, make" : "Make",
                        atHolder,
                        atWaiting,
                        waiting.empty() ? "" : " --save before-rejoin");
    }
}
