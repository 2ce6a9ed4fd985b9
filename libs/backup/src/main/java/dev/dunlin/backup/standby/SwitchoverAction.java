// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.run.BackupException;
import java.util.List;

/// What [SwitchoverRules] ask of their driver.
///
/// The driver keeps one connection to each primary, so an action fails if its primary was replaced. It also fails
/// unless the logs of its cluster own all slots afterwards. It ends only when each of its requests has ended.
sealed interface SwitchoverAction {
    /// Finds the primaries of these clusters, opens new connections, and reads their reports.
    record Connect(List<PairRules.Side> sides) implements SwitchoverAction {}

    /// Reads the reports again.
    record Read(List<PairRules.Side> sides, long delayMs) implements SwitchoverAction {}

    /// Shows the plan to the operator.
    record Approve() implements SwitchoverAction {}

    record CopyUsers() implements SwitchoverAction {}

    /// Claims the generation of the standby's shard of slot 0, and reads its report, which names the first claim.
    record Claim(String run, Wait until) implements SwitchoverAction {}

    /// Changes roles in one cluster, all at once, and reads the reports of these shards.
    record Change(List<PairRules.RoleChange> changes, Wait until) implements SwitchoverAction {}

    /// Ends the wait that a change with [Wait#DEFERRED] has begun.
    record Await(PairRules.Side side) implements SwitchoverAction {}

    /// @param changed false if there was nothing to do
    /// @param pauseMs for how long neither cluster has accepted all writes; -1 if this run does not know
    record Finish(PairRules.Side active, boolean changed, long pauseMs)
            implements SwitchoverAction {}

    record Fail(BackupException cause) implements SwitchoverAction {}

    /// Who must have a shard's log up to a change, even if the shard had that role already.
    enum Wait {
        /// The replicas that are online; in lossless mode, the in-sync set.
        REPLICAS,
        /// Those, and the primary's disk.
        DISK,
        /// The same as [#DISK], but the action does not wait for it.
        DEFERRED
    }
}
