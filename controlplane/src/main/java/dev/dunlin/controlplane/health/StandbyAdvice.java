// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.controlplane.inventory.Inventory;
import java.util.stream.Stream;

/// Keeps `check` from advising to start shards empty while a standby may have their data.
final class StandbyAdvice {
    private static final String GIVE_UP = "--accept-data-loss";

    private StandbyAdvice() {}

    /// {@return this recovery, or the one that loads a backup of the standby if this one gives all data up}
    static Remedy insteadOf(Remedy recovery, Inventory inventory) {
        if (!recovery.arguments().contains(GIVE_UP) || !inventory.hasStandby()) {
            return recovery;
        }
        return new Remedy(
                recovery.arguments().stream()
                        .flatMap(word ->
                                word.equals(GIVE_UP)
                                        ? Stream.of("--from", "PLACE")
                                        : Stream.of(word))
                        .toList(),
                Advice.of(
                        "the standby may have the lost data, so promote it (docs/runbooks/region-lost.md), or back it up to PLACE for this command; ",
                        recovery.advice()));
    }
}
