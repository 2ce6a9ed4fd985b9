// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the failures of a slot migration in a row, and decides between another attempt and the end of the step. The count starts again when
/// keys have arrived.
///
/// Thread: that of the workflow.
final class MigrationRetries {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationRetries.class);

    /// How often the transfer of one key may break off before that key counts as the cause.
    private static final int KEY_FAILURES_MAX = 3;

    private final StepContext context;
    private final MigrationEnds ends;
    private int inARow;
    private int atAKey;

    MigrationRetries(StepContext context, MigrationEnds ends) {
        this.context = context;
        this.ends = ends;
    }

    void progressed() {
        atAKey = 0;
        inARow = 0;
    }

    /// Waits before the next attempt, or throws when there were too many or another one cannot
    /// help.
    void failed(NodeException e, int slot)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        inARow++;
        boolean keyRefused = e.suspectsKey() && ++atAKey >= KEY_FAILURES_MAX;
        if (keyRefused || !e.isTransient() || inARow >= context.retry().attemptsMax()) {
            Reason reason = keyRefused ? Reason.KEY_REFUSED : e.reason();
            throw new Failure.StepFailed(
                    reason.name(),
                    "slot " + slot + ": " + e.text(),
                    ends.leave(slot).text(),
                    remedy(reason, ends.target()));
        }
        if (e.reason() == Reason.UNREACHABLE) {
            ends.sourceIsNewer(false);
        }
        context.meter()
                .stalled(
                        e.text()
                                + Phrase.RETRY
                                + inARow
                                + " of "
                                + context.retry().attemptsMax()
                                + ")");
        LOG.debug("retrying slot migration slot={} failures={} reason={}", slot, inARow, e.text());
        context.pause(context.retry().pauseAfter(inARow));
        if (context.isCancelled()) {
            MigrationEnds.Left left = ends.leave(slot);
            if (left.clean()) {
                throw new Failure.StepCancelled();
            }
            throw new Failure.StepFailed(
                    "CANCELLED_HALF_MOVED",
                    "cancelled while slot " + slot + " could not be moved: " + e.text(),
                    left.text(),
                    Advice.of(
                            clusterctl("workflow retry WORKFLOW"),
                            " (after ",
                            clusterctl("check"),
                            ")"));
        }
    }

    /// {@return what the operator can do after a step has failed for this reason}
    static Advice remedy(Reason reason, ClusterNode target) {
        return switch (reason) {
            case KEY_REFUSED ->
                    Advice.of(
                            "split or delete the key, or raise the limit of a request at "
                                    + target.name()
                                    + " (docs/reference/limits.md), then ",
                            clusterctl("workflow retry WORKFLOW"));
            case NO_ROOM ->
                    Advice.of(
                            "raise maxmemory in the shard of "
                                    + target.name()
                                    + " or delete keys there, then ",
                            clusterctl("workflow retry WORKFLOW"));
            case REPLICA_NOT_IN_SYNC ->
                    Advice.of(
                            clusterctl("workflow retry WORKFLOW"),
                            " (when ",
                            clusterctl("status"),
                            " shows the replica in sync, or after removing it)");
            default ->
                    Advice.of(
                            clusterctl("workflow retry WORKFLOW"),
                            " (after ",
                            clusterctl("check"),
                            ")");
        };
    }
}
