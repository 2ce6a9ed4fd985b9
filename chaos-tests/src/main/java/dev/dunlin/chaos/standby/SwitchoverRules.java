// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// Judges what the writers have seen during switchovers. Pure.
final class SwitchoverRules {
    private SwitchoverRules() {}

    /// {@return an acknowledged step that was lost, which shows when its number is acknowledged again}
    ///
    /// @param all in the order of each writer
    /// @param mayBeLost whether a failover in async mode explains the loss of a step
    static Optional<String> loss(
            List<LedgerClients.Acknowledgement> all,
            Predicate<LedgerClients.Acknowledgement> mayBeLost) {
        Map<Integer, List<LedgerClients.Acknowledgement>> byLedger = new HashMap<>();
        for (LedgerClients.Acknowledgement each : all) {
            var kept = byLedger.computeIfAbsent(each.ledger(), _ -> new ArrayList<>());
            while (!kept.isEmpty() && each.step() <= kept.getLast().step()) {
                LedgerClients.Acknowledgement lost = kept.removeLast();
                if (!mayBeLost.test(lost)) {
                    return Optional.of(
                            "%s has acknowledged step %d of ledger %d after step %d of %s %s"
                                    .formatted(
                                            each.region(),
                                            each.step(),
                                            each.ledger(),
                                            lost.step(),
                                            lost.region(),
                                            lost.node()));
                }
            }
            kept.add(each);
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
