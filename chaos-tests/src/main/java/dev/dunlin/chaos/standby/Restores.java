// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.nemesis.Clusterctl;
import dev.dunlin.chaos.nemesis.NotHealedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Restores times of an archive into a node of its own, and compares them with what the writers were told.
///
/// Thread: one owner.
final class Restores {
    private static final int REFUSED = 4;

    private final Regions regions;
    private final LedgerClients clients;
    private final Findings findings;
    private final String place;
    private final List<String> store;
    private final Cluster target;
    private final Contents unchanging;
    private int restored;
    private int refused;

    /// @param store the arguments for `env` that name the store
    Restores(
            Regions regions,
            LedgerClients clients,
            Findings findings,
            String place,
            List<String> store,
            Cluster target) {
        this.regions = regions;
        this.clients = clients;
        this.findings = findings;
        this.place = place;
        this.store = store;
        this.target = target;
        unchanging = Contents.of(regions.east.cluster()).withoutLedgers();
    }

    OfferedTimes list() {
        Clusterctl.Result result =
                regions.run(store, target, "backup", place, "--list", "-o", "json");
        if (!result.isDone()) {
            throw new NotHealedException("the archive cannot be listed: " + result.summary());
        }
        return OfferedTimes.parse(result.output());
    }

    /// {@return the offered times, once they include this time or a later one}
    OfferedTimes awaitReaching(long timeMs) {
        List<OfferedTimes> lists = new ArrayList<>();
        if (!Cluster.await(
                Regions.RECOVERY_TIME_MAX,
                Duration.ofSeconds(5),
                () -> lists.add(list()) && lists.getLast().reaches(timeMs))) {
            throw new NotHealedException(
                    "the archive does not reach "
                            + Instant.ofEpochMilli(timeMs)
                            + "; see archive.log");
        }
        return lists.getLast();
    }

    void judgeCoverage(OfferedTimes offered, long firstMs, long lastMs) {
        OfferedTimes part = offered.within(firstMs, lastMs);
        findings.judge(
                Promise.COVERAGE,
                2 * part.lengthMs() >= lastMs - firstMs,
                "%d of %d s, in %d intervals"
                        .formatted(
                                part.lengthMs() / 1000,
                                (lastMs - firstMs) / 1000,
                                part.intervals().size()));
    }

    /// A time that is offered must be restored exactly. Any other must be refused.
    void check(long timeMs, OfferedTimes offered) {
        String time = Instant.ofEpochMilli(timeMs).toString();
        String where = "the restore to " + time;
        Clusterctl.Result result =
                regions.run(store, target, "restore", place, "--to-time", time, "--flush", "--yes");
        if (result.exitCode() != (offered.contains(timeMs) ? 0 : REFUSED)) {
            findings.violated(
                    Promise.RESTORE,
                    "%s has ended with status %d: %s"
                            .formatted(where, result.exitCode(), result.summary()));
        } else if (result.isDone()) {
            compare(timeMs, where);
            restored++;
            findings.note("compared " + where);
        } else {
            refused++;
        }
    }

    private void compare(long timeMs, String where) {
        List<SlotLedger.State> states = clients.readAll(where, target);
        for (int number = 0; number < states.size(); number++) {
            String subject = clients.ledgers.get(number) + " in " + where;
            clients.histories
                    .get(number)
                    .flawAt(timeMs, states.get(number))
                    .ifPresent(flaw -> findings.violated(Promise.RESTORE, subject + ": " + flaw));
        }
        unchanging
                .difference(Contents.of(target).withoutLedgers())
                .ifPresent(what -> findings.violated(Promise.RESTORE, "in " + where + ", " + what));
    }

    int restored() {
        return restored;
    }

    void conclude() {
        findings.checked(
                Promise.RESTORE,
                "%d times were restored; %d others were refused".formatted(restored, refused));
    }
}
