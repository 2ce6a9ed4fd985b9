// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/// Judges what the writers have seen during switchovers without faults. Pure.
final class SwitchoverRules {
    private SwitchoverRules() {}

    /// {@return a step that was acknowledged twice or out of order, which shows that an earlier one was lost}
    ///
    /// @param all in the order of each writer
    static Optional<String> loss(List<LedgerClients.Acknowledgement> all) {
        Map<Integer, Long> last = new HashMap<>();
        for (LedgerClients.Acknowledgement each : all) {
            Long before = last.put(each.ledger(), each.step());
            if (before != null && each.step() <= before) {
                return Optional.of(
                        each.region()
                                + " has acknowledged step "
                                + each.step()
                                + " of ledger "
                                + each.ledger()
                                + " after step "
                                + before);
            }
        }
        return Optional.empty();
    }

    /// {@return a write that the old cluster has accepted after the new one had accepted one}
    ///
    /// @param during those of one switchover
    static Optional<String> overlap(List<LedgerClients.Acknowledgement> during, String promoted) {
        OptionalLong firstNs =
                during.stream()
                        .filter(each -> each.region().equals(promoted))
                        .mapToLong(LedgerClients.Acknowledgement::answeredNs)
                        .min();
        return during.stream()
                .filter(each ->
                        !each.region().equals(promoted)
                                && firstNs.isPresent()
                                && each.sentNs() > firstNs.getAsLong())
                .findAny()
                .map(each ->
                        each.region()
                                + " has accepted a write "
                                + (each.sentNs() - firstNs.getAsLong()) / 1_000_000
                                + " ms after "
                                + promoted
                                + " did");
    }

    /// {@return the longest time in which a writer has had no acknowledgement}
    static long pauseMs(List<LedgerClients.Acknowledgement> during) {
        Map<Integer, Long> last = new HashMap<>();
        long longestNs = 0;
        for (LedgerClients.Acknowledgement each : during) {
            longestNs =
                    Math.max(
                            longestNs,
                            each.answeredNs()
                                    - Objects.requireNonNullElse(
                                            last.put(each.ledger(), each.answeredNs()),
                                            each.answeredNs()));
        }
        return longestNs / 1_000_000;
    }
}
