// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.upkeep;

import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.observe.LatencyMonitor;
import dev.dunlin.store.keyspace.Keyspace;

/// Cleans up the keyspace in slices, so that no client has to wait for it: deletes expired keys, and frees
/// the memory of what was deleted.
///
/// Thread: owned by the node's loop.
public final class ExpiryAndReclaim {
    /// The most entries that one slice frees, in steps. It stops earlier if that takes long: each of the last entries of a large
    /// table empties a slab, whose pages go back to the operating system.
    private static final int RECLAIM_ENTRIES = 512;

    private static final int RECLAIM_STEP_ENTRIES = 32;
    private static final long RECLAIM_BUDGET_NS = 500_000;

    /// How long one slice of expiring keys may take, and the pause before the next one while there is more to do. Together they
    /// allow a quarter of the loop's time.
    private static final long EXPIRE_BUDGET_NS = 1_000_000;

    private static final long EXPIRE_PAUSE_MS = 3;

    /// About half a millisecond of work. Each new id expires old ones too, so this is only for what is left.
    private static final int IDEMPOTENT_IDS_PER_TICK = 4096;

    private final NodeLoop loop;
    private final Settings settings;
    private final Keyspace keyspace;
    private final CommandRunner runner;
    private final LatencyMonitor latency;
    private final Runnable endOfTurn;
    private boolean reclaiming;
    private boolean expiring;

    /// @param endOfTurn sends what was logged
    public ExpiryAndReclaim(
            NodeLoop loop,
            Settings settings,
            Keyspace keyspace,
            CommandRunner runner,
            LatencyMonitor latency,
            Runnable endOfTurn) {
        this.loop = loop;
        this.settings = settings;
        this.keyspace = keyspace;
        this.runner = runner;
        this.latency = latency;
        this.endOfTurn = endOfTurn;
    }

    /// Called on every tick. Starts work that is due and not already under way.
    public void tick() {
        if (!expiring) {
            expire();
        }
        keyspace.idempotentIds().expire(loop.unixMs(), IDEMPOTENT_IDS_PER_TICK);
        if (keyspace.hasGarbage() && !reclaiming) {
            reclaiming = true;
            loop.submitNextTurn(this::reclaim);
        }
    }

    private void expire() {
        long startNs = System.nanoTime();
        expiring = runner.removals().expire(loop.unixMs(), EXPIRE_BUDGET_NS);
        latency.addIfSlow(
                "expire-cycle",
                System.nanoTime() - startNs,
                settings.get(Directives.LATENCY_MONITOR_THRESHOLD),
                loop.unixMs());
        if (expiring) {
            loop.submitAfter(
                    EXPIRE_PAUSE_MS,
                    () -> {
                        loop.turn();
                        expire();
                    });
        }
        endOfTurn.run();
    }

    private void reclaim() {
        long deadlineNs = System.nanoTime() + RECLAIM_BUDGET_NS;
        int entries = 0;
        do {
            if (keyspace.reclaim(RECLAIM_STEP_ENTRIES)) {
                reclaiming = false;
                return;
            }
            entries += RECLAIM_STEP_ENTRIES;
        } while (entries < RECLAIM_ENTRIES && System.nanoTime() - deadlineNs < 0);
        loop.submitNextTurn(this::reclaim);
    }
}
