// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.context;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.workflow.journal.Moved;
import dev.dunlin.controlplane.workflow.journal.Progress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures a move: rates, and the time that is left.
///
/// A slot costs a fixed handful of commands and each key costs its share of a batch, so the two
/// costs are averaged separately (exponentially, the newest counts most), and the time left is
/// their sum over what remains. If most keys are in a few slots, the quick migration of the empty
/// ones does not distort the estimate.
///
/// Thread: that of the workflow. Readers get immutable [Progress] values.
public final class ProgressMeter {
    /// Weight of the newest measurement.
    private static final double ALPHA = 0.05;

    /// Slots measured before an ETA is given.
    private static final int SLOTS_FOR_ETA = 8;

    /// How many mean deviations the low and high estimates are away from the middle.
    private static final double SPREAD = 2;

    private static final double SPREAD_MIN = 0.1;
    private static final double NANOS = 1e9;

    private final int stepsTotal;
    private final Consumer<Progress> publish;
    private int stepsDone;
    private String currentStep = "";
    private int slotsDone;
    private int slotsBeforeStep;
    private final int slotsTotal;
    private long keysDone;
    private long keysTotal;
    private String stallReason = "";

    private @Nullable HostPort toRestart;
    private double nsPerKey;
    private double nsPerSlot;
    private double slotDeviation;
    private double wallNsPerSlot;
    private double keysPerSlot;
    private int measured;
    private int slotsPerSecondMax;

    public ProgressMeter(
            int stepsDone, int stepsTotal, int slotsTotal, Consumer<Progress> publish) {
        this.stepsDone = stepsDone;
        this.stepsTotal = stepsTotal;
        this.slotsTotal = slotsTotal;
        this.publish = publish;
    }

    /// Continues from an earlier run of the workflow.
    ///
    /// @param slotsBeforeStep how many of the slots belong to steps that are done
    public void restore(Moved moved, int slotsBeforeStep) {
        this.slotsBeforeStep = slotsBeforeStep;
        slotsDone = moved.slots();
        keysDone = moved.keys();
        keysTotal = moved.keysTotal();
        publish();
    }

    public void stepStarted(String text) {
        currentStep = text;
        stallReason = "";
        publish();
    }

    boolean isAtFirstStep() {
        return stepsDone == 0;
    }

    public void stepDone() {
        stepsDone++;
        slotsBeforeStep = slotsDone;
        currentStep = "";
        stallReason = "";
        publish();
    }

    /// {@return how many slots of the present step are counted as moved}
    public int slotsOfStep() {
        return slotsDone - slotsBeforeStep;
    }

    /// Records how many slots of the present step the target has, according to the nodes.
    public void slotsFound(int count) {
        slotsDone = Math.min(slotsTotal, slotsBeforeStep + count);
        publish();
    }

    /// Counts keys that an earlier run has moved without saving their number.
    public void keysFound(long count) {
        keysDone += count;
        keysTotal = Math.max(keysTotal, keysDone);
        publish();
    }

    /// Records how many keys the present step has yet to move.
    public void keysExpected(long count) {
        keysTotal = keysDone + count;
        publish();
    }

    /// Records a batch of keys, and how long it took.
    public void keysMoved(int count, long tookNs) {
        keysDone += count;
        keysTotal = Math.max(keysTotal, keysDone);
        nsPerKey = average(nsPerKey, (double) tookNs / count);
        stallReason = "";
        publish();
    }

    /// Records a slot that has arrived with `keys` keys. It took `tookNs` in all, and `keysNs` of
    /// that for the keys.
    public void slotMoved(int keys, long tookNs, long keysNs) {
        slotsDone = Math.min(slotsTotal, slotsDone + 1);
        double overhead = Math.max(0, tookNs - keysNs);
        slotDeviation = average(slotDeviation, Math.abs(overhead - nsPerSlot));
        nsPerSlot = average(nsPerSlot, overhead);
        wallNsPerSlot = average(wallNsPerSlot, (double) tookNs);
        keysPerSlot = average(keysPerSlot, keys);
        measured++;
        stallReason = "";
        publish();
    }

    /// Records the workflow's rate limit, 0 for none.
    public void limited(int limit) {
        slotsPerSecondMax = limit;
    }

    /// Records the node that the caller is to restart now, or null for none.
    public void toRestart(@Nullable HostPort node) {
        toRestart = node;
        publish();
    }

    /// Records why nothing is moving.
    public void stalled(String reason) {
        stallReason = reason;
        publish();
    }

    /// The first measurements count fully, so that the average does not start at zero.
    private double average(double old, double value) {
        double alpha = Math.max(ALPHA, 1.0 / (measured + 1));
        return old + alpha * (value - old);
    }

    private void publish() {
        double slotsPerSecond = wallNsPerSlot > 0 ? NANOS / wallNsPerSlot : 0;
        if (slotsPerSecondMax > 0) {
            slotsPerSecond = Math.min(slotsPerSecond, slotsPerSecondMax);
        }
        publish.accept(
                new Progress(
                        stepsDone,
                        stepsTotal,
                        currentStep,
                        slotsDone,
                        slotsTotal,
                        keysDone,
                        keysTotal,
                        slotsPerSecond * keysPerSlot,
                        slotsPerSecond,
                        eta(),
                        stallReason,
                        toRestart));
    }

    private Progress.@Nullable Eta eta() {
        if (measured < SLOTS_FOR_ETA) {
            return null;
        }
        int slotsLeft = slotsTotal - slotsDone;
        long keysLeft = Math.max(0, keysTotal - keysDone);
        double seconds = (slotsLeft * nsPerSlot + keysLeft * nsPerKey) / NANOS;
        if (slotsPerSecondMax > 0) {
            seconds = Math.max(seconds, (double) slotsLeft / slotsPerSecondMax);
        }
        double spread = nsPerSlot > 0 ? SPREAD * slotDeviation / nsPerSlot : 0;
        // The mean of many slots varies less than a single slot.
        double share =
                Math.max(SPREAD_MIN, Math.min(0.9, spread / Math.sqrt(Math.max(1, slotsLeft))));
        return new Progress.Eta(seconds, seconds * (1 - share), seconds * (1 + share));
    }
}
