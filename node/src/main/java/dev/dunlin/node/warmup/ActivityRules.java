// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

/// Derives the [Activity] of a real node from its counters. Probes and the control plane use no keys, so they are no clients.
///
/// Thread: the loop of that node.
public final class ActivityRules {
    /// More commands in a tick are those of an application, even if they use no keys, as with Pub/Sub.
    static final int COMMANDS_PER_TICK_MAX = 100;

    /// How long a replica counts as replicating after a write.
    static final int REPLICATING_TICKS = 10;

    /// @param reads lookups of keys, so far
    /// @param changes of keys, so far
    public record Counters(long reads, long changes, long commands) {}

    private Counters before = new Counters(0, 0, 0);
    private boolean wasLoading = true;
    private boolean served;
    private int replicatingTicks;

    public Activity tick(boolean loading, boolean primary, Counters now) {
        // A load raises the counters too, up to the tick after its end.
        if (!loading && !wasLoading) {
            boolean changed = now.changes > before.changes;
            boolean busy = now.commands - before.commands > COMMANDS_PER_TICK_MAX;
            served |= now.reads > before.reads || (primary && (changed || busy));
            replicatingTicks = changed ? REPLICATING_TICKS : Math.max(0, replicatingTicks - 1);
        }
        before = now;
        wasLoading = loading;
        if (served) {
            return Activity.SERVING;
        }
        if (loading) {
            return Activity.LOADING;
        }
        return replicatingTicks > 0 ? Activity.REPLICATING : Activity.IDLE;
    }
}
