// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.NodeStall;
import dev.dunlin.base.cluster.NodeStall.Cause;
import dev.dunlin.base.cluster.NodeStall.Reason;
import dev.dunlin.node.observe.StallCauseRules.Wait;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The times in which the node kept clients waiting, each with its cause. Unlike [LatencyMonitor], it is always on (ADR 133).
///
/// The features report their long waits, [PauseWatch] adds the pauses of the process, [StallCauseRules] judges them all, and [StallLog]
/// keeps the result.
///
/// Thread: owned by the node's loop.
public final class Stalls {
    /// A shorter wait is no stall.
    public static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(StallCauseRules.STALL_MS);

    private static final int USER_BYTES_MAX = 128;

    private final LongSupplier steadyMs;
    private final PauseWatch pauses;
    private final StallCauseRules rules = new StallCauseRules();
    private final StallLog log = new StallLog();

    /// @param steadyMs reads the steady clock; any thread
    Stalls(LongSupplier steadyMs) {
        this.steadyMs = steadyMs;
        this.pauses = new PauseWatch(steadyMs);
    }

    /// Starts the thread that notices pauses. Any thread.
    public void start(String threadName) {
        pauses.start(threadName);
    }

    /// Any thread.
    public void close() {
        pauses.stop();
    }

    /// Reports a command that has just ended.
    ///
    /// @param user with one character for each byte
    public void commandRan(String command, String user, long spentNs) {
        String cut = user.substring(0, Math.min(user.length(), USER_BYTES_MAX));
        waited(
                Reason.ofCommand(command, new String(cut.getBytes(ISO_8859_1), UTF_8)),
                TimeUnit.NANOSECONDS.toMillis(spentNs),
                steadyMs.getAsLong());
    }

    /// Reports a wait of any length, in the tick after its end at the latest.
    ///
    /// @param endMs time of the steady clock
    public void waited(Reason reason, long durationMs, long endMs) {
        if (durationMs >= StallCauseRules.STALL_MS) {
            rules.add(Wait.until(endMs, durationMs, reason));
        }
    }

    /// Called at each tick, after the waits have been reported. Both times are of the same moment.
    public void tick(long nowSteadyMs, long unixMs) {
        for (Wait stall : rules.judge(pauses.take(rules::add))) {
            log.add(unixMs - (nowSteadyMs - stall.startMs()), stall.durationMs(), stall.reason());
        }
    }

    /// Writes the fields of `INFO stats`.
    ///
    /// @param readable whether the user may see the list
    public void writeStats(InfoText text, boolean readable) {
        text.field("gc_pauses", GarbageCollections.pauses())
                .field("gc_pause_ms", GarbageCollections.pausedMs())
                .field(NodeStall.TOTAL_FIELD, log.total())
                .field(NodeStall.READABLE_FIELD, readable);
    }

    /// Writes `INFO stalls`.
    public void writeInfo(InfoText text, boolean readable) {
        for (Cause cause : Cause.values()) {
            text.field(countField(cause), log.count(cause))
                    .field(durationField(cause), log.totalMs(cause));
        }
        if (readable) {
            log.kept().forEach(stall -> text.field(stall.field(), stall.encode()));
        }
    }

    public static String countField(Cause cause) {
        return "stalls_" + cause.word();
    }

    public static String durationField(Cause cause) {
        return countField(cause) + "_ms";
    }
}
