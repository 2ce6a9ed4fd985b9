// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.standby.PairRules.Decision;
import dev.dunlin.backup.standby.PairRules.RoleChange;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FollowerNote;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.service.Problem;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Keeps the follower of a promoted clone from demoting the active cluster (ADR 71).
///
/// A copy of a standby's directories has all ids of the original. But the original keeps reporting its progress to the
/// active cluster. That cluster's own follower needs no such check, because its `--from` names the original.
///
/// Pure. Thread: the follower's.
final class CloneRules {
    /// A standby's report can be so far ahead of its position: the answers differ in age, and a crash loses writes.
    private static final long AHEAD_MS_MAX = 5000;

    /// Whether a report was seen that another cluster may have made.
    private boolean sawOtherStandby;

    /// {@return the decision, without a demotion that this follower must not make} It is called for each decision.
    ///
    /// @param place the address under which this follower reports its own cluster
    Decision review(Decision decision, PrimaryReports own, PrimaryReports other, String place)
            throws BackupException {
        if (PairRules.roleOf(other).role() != Pairing.Role.ACTIVE) {
            return decision;
        }
        FollowerNote reported =
                other.owners().stream()
                        .map(shard -> shard.state().notes().standby())
                        .max(Comparator.comparingLong(FollowerNote::untilMs))
                        .orElse(FollowerNote.NONE);
        boolean followed = RejoinRules.followedUntilMs(other) > 0;
        boolean ahead = reported.untilMs() > own.rules().newestTimeMs(SlotSet.ALL) + AHEAD_MS_MAX;
        sawOtherStandby =
                followed
                        && (sawOtherStandby
                                || (ahead && own.isWhole())
                                || !reported.place().equals(place));
        Optional<String> doubt = doubt(other, ahead);
        if (doubt.isEmpty()
                || !PairRules.roleOf(own).forced()
                || !(decision instanceof Decision.Change(List<RoleChange> changes))) {
            return decision;
        }
        List<RoleChange> rest =
                changes.stream().filter(change -> change.side() == PairRules.Side.OWN).toList();
        return rest.isEmpty()
                ? new Decision.Wait(
                        Advice.of(
                                Problem.BOTH_ACTIVE
                                        + ". This follower does not demote the other one, because "
                                        + doubt.get()
                                        + ". Next: if this cluster is a clone, stop this follower and run ",
                                clusterctl("standby end"),
                                ";" + " else start the other cluster's own follower, or run ",
                                clusterctl("standby rejoin --save PLACE").forOtherCluster()))
                : new Decision.Change(rest);
    }

    private Optional<String> doubt(PrimaryReports other, boolean ahead) {
        if (other.owners().stream().anyMatch(shard -> !shard.feed().member().remoteDemotion())) {
            return Optional.of("that has standby-remote-demotion no");
        }
        if (ahead) {
            return Optional.of("its standby has later writes than this cluster");
        }
        return sawOtherStandby
                ? Optional.of("another standby may still follow it")
                : Optional.empty();
    }
}
