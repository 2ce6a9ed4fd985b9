// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.retention.ClusterReport;
import dev.dunlin.base.retention.Hold;
import dev.dunlin.base.retention.HoldLedger;
import dev.dunlin.base.retention.ListedBackup;
import dev.dunlin.base.retention.Retention;
import dev.dunlin.base.retention.RetentionPlan;
import dev.dunlin.base.retention.RetentionRules;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Applies [RetentionRules] to a store.
///
/// Thread: the caller's.
public final class Pruner {
    private final Store store;
    private final Catalog catalog;
    private final Progress progress;

    public Pruner(Store store, Progress progress) {
        this.store = store;
        this.catalog = new Catalog(store);
        this.progress = progress;
    }

    /// Stores the holds with `backup`, and then deletes the backups that do not stay.
    public RetentionPlan prune(Retention retention, Backup.Made backup, ClusterReport report)
            throws IOException {
        StoredBackup made = backup.stored();
        List<StoredBackup> folders = catalog.folders();
        RetentionPlan plan =
                RetentionRules.plan(
                        retention,
                        listed(
                                folders.stream()
                                        .filter(each -> !each.name().equals(made.name()))
                                        .toList()),
                        made.listed(made.state(), progress).withKeysBySlot(backup.keysBySlot()),
                        report);
        made.ledgerFile().write(plan.ledger());
        Set<String> deleted = Set.copyOf(plan.deleted());
        for (StoredBackup folder : folders.reversed()) {
            // Releases up to 1.2.0 leave the ledger behind when they delete a backup.
            if (deleted.contains(folder.name()) || (folder.hasLedger() && !folder.exists())) {
                folder.delete();
            }
        }
        return plan;
    }

    /// {@return what [#prune] would do after this backup} It changes nothing.
    public RetentionPlan preview(Retention retention, ListedBackup planned, ClusterReport report)
            throws IOException {
        return RetentionRules.plan(retention, listed(catalog.folders()), planned, report);
    }

    /// {@return the current ledger of each cluster}
    ///
    /// @param states the result of [Catalog#states]
    public List<HoldLedger> ledgers(Map<StoredBackup, StoredBackup.State> states)
            throws IOException {
        return carriers(states).stream().flatMap(each -> each.ledger().stream()).toList();
    }

    /// {@return the holds that a run with the default hold time would have recorded with a backup that was made without retention}
    ///
    /// Only sharp drops can be found afterwards. One that is older than the hold time no longer counts.
    List<Hold> unrecordedHolds(StoredBackup made) throws IOException {
        Retention retention = Retention.newest(1);
        ListedBackup last = made.listed(made.state(), progress);
        long fromMs = last.timeMs() - retention.hold().toMillis();
        List<ListedBackup> earlier =
                listed(catalog.folders()).stream()
                        .filter(each -> each.timeMs() < last.timeMs())
                        .toList();
        long baselineMs =
                earlier.stream()
                        .mapToLong(ListedBackup::timeMs)
                        .filter(ms -> ms < fromMs)
                        .max()
                        .orElse(fromMs);
        return RetentionRules.plan(
                        retention,
                        earlier.stream().filter(each -> each.timeMs() >= baselineMs).toList(),
                        last,
                        new ClusterReport(List.of(), last.clockAheadMs()))
                .ledger()
                .holds();
    }

    /// Ends the holds of a backup, so that the next run treats it like any other.
    public void release(String name) throws IOException {
        boolean found = false;
        for (ListedBackup carrier : carriers(catalog.states())) {
            HoldLedger ledger = carrier.ledger().orElseThrow();
            if (!ledger.holdsOf(name).isEmpty()) {
                catalog.named(carrier.name()).ledgerFile().write(ledger.released(name));
                found = true;
            }
        }
        if (!found) {
            throw new BackupException(
                    BackupException.Kind.NOT_FOUND,
                    "no backup named " + name + " is held in " + store.address(""),
                    Advice.of(clusterctl("backup PLACE --list"), " shows those that are held"));
        }
    }

    private List<ListedBackup> carriers(Map<StoredBackup, StoredBackup.State> states)
            throws IOException {
        return HoldLedger.carriers(
                Parallel.map(
                        states.entrySet().stream()
                                .filter(each -> each.getKey().hasLedger())
                                .toList(),
                        Catalog.LISTINGS_AT_ONCE,
                        each -> each.getKey().listed(each.getValue(), progress)));
    }

    private List<ListedBackup> listed(List<StoredBackup> folders) throws IOException {
        return Parallel.map(
                folders.stream().filter(StoredBackup::exists).toList(),
                Catalog.LISTINGS_AT_ONCE,
                backup -> backup.listed(backup.state(), progress));
    }
}
