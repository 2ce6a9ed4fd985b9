// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import java.time.Duration;

/// Keeps the slot migrations of a workflow within its limit of slots a second, which can change at
/// any time. It also pauses them as [Backoff] says.
///
/// Thread: that of the workflow.
final class MigrationRateLimit {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /// How often a waiting migration checks whether the limit was changed.
    private static final long LIMIT_POLL_NS = 200_000_000L;

    /// Slots that move together are at most this share of a second's.
    private static final int TOGETHER_SHARE = 4;

    private final StepContext context;

    /// When the limit allows the next slots to move.
    private long nextNs;

    private final Backoff backoff;
    private final ShardProbe probe;

    /// When the last wait ended.
    private long workingSinceNs;

    MigrationRateLimit(StepContext context) {
        this.context = context;
        this.nextNs = context.pacer().nowNs();
        this.workingSinceNs = nextNs;
        this.backoff = new Backoff(context.backoff());
        this.probe = new ShardProbe(context.client(), context.pacer(), backoff);
    }

    ShardProbe probe() {
        return probe;
    }

    /// {@return how many slots may move together, at most `wanted`}
    int together(int wanted) {
        int limit = context.slotsPerSecondMax().getAsInt();
        return limit > 0 ? Math.clamp(limit / TOGETHER_SHARE, 1, wanted) : wanted;
    }

    /// Waits until the limit allows that many more slots to move, and the workflow is not paused.
    void await(int slots) throws Failure.StepCancelled, InterruptedException {
        probe.probe();
        long pauseNs = backoff.pauseNs(context.pacer().nowNs() - workingSinceNs);
        if (pauseNs > 0) {
            context.meter().stalled("backing off: " + backoff.reason());
            context.pause(Duration.ofNanos(pauseNs));
        }
        long nowNs = context.pacer().nowNs();
        int limit = context.slotsPerSecondMax().getAsInt();
        while (limit > 0 && nextNs - nowNs > 0) {
            context.meter().stalled("limited to " + limit + " slots a second");
            context.pause(Duration.ofNanos(Math.min(nextNs - nowNs, LIMIT_POLL_NS)));
            context.stopIfCancelled();
            nowNs = context.pacer().nowNs();
            limit = context.slotsPerSecondMax().getAsInt();
        }
        context.awaitResumed();
        context.meter().limited(limit);
        nowNs = context.pacer().nowNs();
        workingSinceNs = nowNs;
        nextNs = limit > 0 ? Math.max(nextNs + slots * NANOS_PER_SECOND / limit, nowNs) : nowNs;
    }
}
