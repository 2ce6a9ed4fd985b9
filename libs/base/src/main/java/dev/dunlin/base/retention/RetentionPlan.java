// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import java.util.List;

/// What a run keeps and deletes.
///
/// @param verdicts one for each backup, the oldest first
/// @param ledger must be stored with the new backup before any other is deleted
/// @param refused the holds for which there was no room
/// @param paused whether no hold ends now, because a loss is unresolved or cannot be excluded, or the cluster is empty
public record RetentionPlan(
        List<Verdict> verdicts, HoldLedger ledger, List<Hold> refused, boolean paused) {
    /// @param reasons why it stays; none if it is deleted
    public record Verdict(ListedBackup backup, List<Reason> reasons) {
        public boolean stays() {
            return !reasons.isEmpty();
        }
    }

    /// {@return the names of the backups to delete, the newest first}
    public List<String> deleted() {
        return verdicts.reversed().stream()
                .filter(verdict -> !verdict.stays())
                .map(verdict -> verdict.backup().name())
                .toList();
    }
}
