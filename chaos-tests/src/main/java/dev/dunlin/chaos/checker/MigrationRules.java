// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Judges the atomic migrations that have failed. A failed migration leaves the data intact, so no other checker notices it. Pure.
public final class MigrationRules {
    /// These only migrate slots, so they excuse no failure.
    private static final Set<String> MIGRATIONS =
            Set.of("migrate-slots", "clusterctl-reshard", "clusterctl-rebalance");

    /// What a target answers to a value that differs from the source's.
    private static final List<String> DAMAGE =
            List.of(
                    "The migrated value has the length",
                    "Bad data format",
                    "DUMP payload version or checksum");

    /// A healed fault may still cause a failover or a full sync for so long.
    private static final int RECOVERY_NODE_TIMEOUTS = 3;

    private static final long RECOVERY_MS = 30_000;

    private MigrationRules() {}

    /// {@return the copies that a target has refused as damaged} No fault excuses that.
    public static List<Violation> damagedCopies(History history) {
        return violations(
                failures(history)
                        .filter(failure ->
                                DAMAGE.stream()
                                        .anyMatch(String.valueOf(failure.detail())::contains)));
    }

    /// {@return the failures with no other fault during the migration or shortly before it}
    public static List<Violation> unexplainedFailures(History history) {
        long recoveryNs =
                TimeUnit.MILLISECONDS.toNanos(
                        RECOVERY_NODE_TIMEOUTS * history.header().nodeTimeoutMs() + RECOVERY_MS);
        return violations(
                failures(history)
                        .filter(failure -> {
                            long fromNs =
                                    Long.parseLong(String.valueOf(failure.value())) - recoveryNs;
                            return history.faults().stream()
                                    .noneMatch(fault ->
                                            !MIGRATIONS.contains(fault.name())
                                                    && fault.overlaps(fromNs, failure.timeNs()));
                        }));
    }

    private static Stream<Event> failures(History history) {
        return history.observed(Event.MIGRATION_FAILED).stream();
    }

    private static List<Violation> violations(Stream<Event> failures) {
        return failures.map(failure ->
                        new Violation(
                                failure.timeNs(),
                                String.format(
                                        Locale.ROOT,
                                        "%s at %.1f s, %s",
                                        failure.key(),
                                        failure.timeNs() / 1e9,
                                        failure.detail())))
                .toList();
    }
}
