// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import dev.dunlin.controlplane.v1.Workflow;

/// The progress of a workflow across restarts of the control plane. After a restart the control
/// plane counts again: slots from the last finished step until the nodes have been asked, and keys
/// from zero.
final class SeenProgress {
    private int slots;

    /// Keys as last counted, and those that were counted before the last restart.
    private long keys;

    private long keysBefore;

    /// {@return the same state of the workflow, with all that has moved since the watch began}
    Workflow with(Workflow now) {
        var progress = now.getProgress();
        if (progress.getKeysDone() < keys) {
            keysBefore += keys;
        }
        keys = progress.getKeysDone();
        slots = Math.max(slots, progress.getSlotsDone());
        return now.toBuilder()
                .setProgress(
                        progress.toBuilder()
                                .setSlotsDone(slots)
                                .setKeysDone(keysBefore + keys)
                                .setKeysTotal(keysBefore + progress.getKeysTotal()))
                .build();
    }
}
