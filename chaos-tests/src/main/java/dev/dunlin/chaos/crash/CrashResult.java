// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.run.Verdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of one crash.
///
/// @param number of the run within its plan, from 1
/// @param acked operations that were acknowledged in it
/// @param lost how many of these are gone
/// @param oldestLostMs age of the oldest lost one at the crash; 0 when none is lost
/// @param lostBeforeSave how many of the lost ones the last complete save must have contained
/// @param readyMs from the start of the process until it served, in milliseconds
/// @param underWay whether a save or a rewrite was in progress at the crash
/// @param violations what must never happen
/// @param failure why the run proves nothing; null when it is valid
/// @param late why the node did not come back; null when it did
public record CrashResult(
        int number,
        long acked,
        long lost,
        double oldestLostMs,
        long lostBeforeSave,
        double readyMs,
        boolean underWay,
        List<String> violations,
        @Nullable String failure,
        @Nullable String late) {
    /// What `appendfsync everysec` may lose. Redis documents one second, but allows itself two while an fsync is slow.
    private static final double SECOND_MS = 1_000;

    /// Extra time for an fsync that is still in progress when the second is over.
    private static final double ONE_FSYNC_MS = 500;

    /// {@return the verdict on this crash, by what the plan's setting promises}
    public Verdict verdict(CrashPlan plan) {
        if (failure != null) {
            return Verdict.HARNESS;
        }
        if (!violations.isEmpty() || !kept(plan)) {
            return Verdict.SAFETY;
        }
        return late == null ? Verdict.PASS : Verdict.LIVENESS;
    }

    private boolean kept(CrashPlan plan) {
        double second = plan.server().kind() == ServerKind.REDIS ? 2 * SECOND_MS : SECOND_MS;
        boolean power = plan.crash() == Crash.POWER;
        return switch (plan.setting().promise()) {
            case NOTHING_LOST -> lost == 0;
            case ONE_SECOND -> oldestLostMs <= second + (power ? ONE_FSYNC_MS : 0);
            case KERNEL_HAS_IT -> power || oldestLostMs <= second;
            case SINCE_LAST_SAVE -> lostBeforeSave == 0;
        };
    }
}
