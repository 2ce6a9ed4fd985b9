// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import dev.dunlin.base.retention.RetentionPlan.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Decides which backups stay after a new one was made.
///
/// Only whole backups with keys count towards a limit, so an empty, partial or damaged one never pushes another out.
public final class RetentionRules {
    private final Retention retention;
    private final ListedBackup made;
    private final Map<String, Set<Reason>> reasons = new HashMap<>();

    private RetentionRules(Retention retention, ListedBackup made) {
        this.retention = retention;
        this.made = made;
    }

    /// @param others all other backups of the location, in any order
    /// @param made the backup of this run, whose time counts as the present
    public static RetentionPlan plan(
            Retention retention,
            List<ListedBackup> others,
            ListedBackup made,
            ClusterReport report) {
        List<ListedBackup> all =
                Stream.concat(others.stream(), Stream.of(made))
                        .sorted(Comparator.comparingLong(ListedBackup::timeMs))
                        .toList();
        var holds = new HoldRules(all, made, report, retention.hold().toMillis());
        HoldLedger ledger = holds.nextLedger();
        var rules = new RetentionRules(retention, made);
        ledger.holds().forEach(hold -> rules.keep(hold.backup(), Reason.HELD));
        // After a partial backup, the last whole one may not be the newest by its name.
        rules.keep(ledger.baseline(), Reason.NEWEST);
        rules.keepByLimits(all.reversed());
        return new RetentionPlan(
                all.stream().map(rules::verdict).toList(),
                ledger,
                holds.refused(),
                holds.isPaused());
    }

    private void keepByLimits(List<ListedBackup> newestFirst) {
        List<ListedBackup> counted = new ArrayList<>();
        for (ListedBackup backup : newestFirst) {
            long ageMs = made.timeMs() - backup.timeMs();
            if (!backup.mayBeOf(made.clusterId())) {
                keep(backup.name(), Reason.OTHER_CLUSTER);
            } else if (ageMs < 0) {
                keep(backup.name(), Reason.FUTURE);
            } else if (backup.state() == ListedBackup.State.INCOMPLETE) {
                if (ageMs < Retention.RUNNING_MAX.toMillis()) {
                    keep(backup.name(), Reason.RUNNING);
                }
            } else {
                if (counted.size() < Math.max(1, retention.count())) {
                    keep(backup.name(), Reason.NEWEST);
                }
                if (ageMs < retention.age().toMillis()) {
                    keep(backup.name(), Reason.RECENT);
                }
                if (backup.counts()) {
                    counted.add(backup);
                }
            }
        }
        for (Period period : Period.values()) {
            keepLastOfEach(period, counted);
        }
    }

    /// As in restic, the oldest backup stays too while there are fewer periods than asked for.
    private void keepLastOfEach(Period period, List<ListedBackup> newestFirst) {
        int left = retention.countOf(period);
        for (int i = 0; i < newestFirst.size() && left > 0; i++) {
            ListedBackup backup = newestFirst.get(i);
            if (i == 0
                    || i == newestFirst.size() - 1
                    || period.of(backup.timeMs()) != period.of(newestFirst.get(i - 1).timeMs())) {
                keep(backup.name(), period.reason);
                left--;
            }
        }
    }

    private void keep(String backup, Reason reason) {
        reasons.computeIfAbsent(backup, _ -> EnumSet.noneOf(Reason.class)).add(reason);
    }

    private Verdict verdict(ListedBackup backup) {
        return new Verdict(backup, List.copyOf(reasons.getOrDefault(backup.name(), Set.of())));
    }
}
