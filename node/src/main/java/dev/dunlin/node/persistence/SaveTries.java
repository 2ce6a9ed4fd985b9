// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

/// Decides whether a save that has failed is retried at once.
///
/// A failed save makes the node refuse writes. That is right when its disk fails, but not when clients take all memory for a moment:
/// then the largest of them goes, and the save has another try.
///
/// Another try saves a later moment. That is no loss if save points replace the file anyway, or if the client is still waiting. A BGSAVE
/// on a node without save points fails instead: its client may have deleted the data since, and the failure stops no writes.
final class SaveTries {
    private static final int MAX = 3;

    private int failures;

    /// A save has ended.
    ///
    /// @param keepsMoment whether it is a BGSAVE on a node without save points
    /// @return whether it is retried
    boolean again(boolean lackedMemory, boolean keepsMoment) {
        boolean mayHelp = lackedMemory && !keepsMoment;
        failures = mayHelp ? failures + 1 : 0;
        if (failures < MAX) {
            return mayHelp;
        }
        failures = 0;
        return false;
    }
}
