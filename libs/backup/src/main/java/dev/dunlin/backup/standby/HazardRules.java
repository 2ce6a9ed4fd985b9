// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.service.Problem;
import java.util.List;
import java.util.Optional;

/// Finds the states of a pair that put data at stake, and that only an operator can end. A follower reports them at once.
///
/// Pure.
final class HazardRules {
    private HazardRules() {}

    static Optional<Problem> of(
            PairRules.Decision decision, PrimaryReports own, PrimaryReports other)
            throws BackupException {
        return switch (decision) {
            case PairRules.Decision.Follow follow ->
                    kept((follow.standby() == PairRules.Side.OWN ? own : other).rules().kept());
            case PairRules.Decision.Wait wait when wait.need() == PairRules.Need.ACCEPTANCE ->
                    kept(
                            PairRules.hasData(own) && PairRules.roleOf(other).equals(Pairing.NONE)
                                    ? SlotSet.ALL
                                    : SlotSet.EMPTY);
            case PairRules.Decision.Wait wait when wait.need() == PairRules.Need.PROMOTION ->
                    kept(SlotSet.ALL);
            case PairRules.Decision.Wait _ when acceptWrites(own, other) ->
                    Optional.of(problem(Problem.BOTH_ACTIVE, Problem.Code.BOTH_ACTIVE));
            default -> Optional.empty();
        };
    }

    /// Two clusters without a role are about to become a pair.
    private static boolean acceptWrites(PrimaryReports own, PrimaryReports other) {
        List<Pairing> roles = List.of(PairRules.roleOf(own), PairRules.roleOf(other));
        return own.isWhole()
                && other.isWhole()
                && roles.stream().noneMatch(Pairing::refusesWrites)
                && roles.stream().anyMatch(Pairing::isInPair);
    }

    private static Optional<Problem> kept(SlotSet slots) {
        return slots.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        problem(
                                "the standby may have the only copy of writes, so it keeps its keys and gets no new writes in the slots "
                                        + slots,
                                Problem.Code.SOURCE_LACKS_WRITES));
    }

    private static Problem problem(String what, Problem.Code code) {
        return new Problem(Problem.Kind.ERROR, Advice.of(what), clusterctl("standby status"), code);
    }
}
