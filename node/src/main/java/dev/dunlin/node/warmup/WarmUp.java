// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.config.ConfigException;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.warmup.WarmUpRules.Next;
import dev.dunlin.node.warmup.WarmUpRules.Role;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exercises a scratch node for a moment when the process starts, so that the real ones find their code compiled.
///
/// Thread: the caller's.
public final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final String VARIABLE = "DUNLIN_WARM_UP_MS";
    private static final long BEFORE_START_MS = 1500;

    /// A primary of a cluster waits 2 s for cluster updates before it serves. The scratch node must
    /// be gone by then, or the first clients wait for it. So this time includes the scratch node's
    /// own start.
    private static final long BESIDE_START_MS = 1800;

    private static final long MS_MAX = 60_000;

    /// Leaves CPU time to replication and to the compilers.
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(3);

    private final long lengthMs;
    private final boolean extensible;
    private final List<String> options;
    private final boolean clustered;
    private final boolean awaited;

    /// @throws ConfigException when the environment names no valid length
    public WarmUp(Settings settings, Map<String, String> environment) throws ConfigException {
        String length = environment.getOrDefault(VARIABLE, "");
        if (!length.isEmpty()
                && (!length.matches("[0-9]{1,5}") || Long.parseLong(length) > MS_MAX)) {
            throw new ConfigException(
                    VARIABLE + " must be a number of milliseconds from 0 to " + MS_MAX);
        }

        // Code that was compiled for other settings would be discarded at the first request.
        options =
                List.of(
                        "--io-transport",
                        settings.get(Directives.IO_TRANSPORT),
                        "--appendonly",
                        settings.text(Directives.APPEND_ONLY));
        clustered = settings.get(Directives.CLUSTER_ENABLED);
        awaited = clustered || !settings.get(Directives.REPLICA_OF).isEmpty();
        long usualMs = awaited ? BESIDE_START_MS : BEFORE_START_MS;
        lengthMs = length.isEmpty() ? usualMs : Long.parseLong(length);
        extensible = awaited && length.isEmpty();
    }

    /// {@return whether it comes before the node starts} Otherwise it runs while the node loads and joins: other nodes are waiting for a member of a
    /// cluster or a replica, and its clients come later.
    public boolean comesFirst() {
        return !awaited;
    }

    public boolean isOff() {
        return lengthMs == 0;
    }

    /// Takes as long as planned, or until `stopped`. A failure is logged, because the node works without this too.
    ///
    /// @param role that of the real nodes
    public void run(BooleanSupplier stopped, Supplier<Role> role) {
        if (isOff()) {
            return;
        }
        try {
            LOG.info("warmed up rounds={}", exercise(stopped, role));
        } catch (IOException e) {
            LOG.warn("not warmed up, so the first seconds are slow reason=\"{}\"", e.toString());
        }
        // Otherwise the first clients wait while the objects that survive from startup are copied.
        HeapBudget.collectGarbage();
    }

    /// {@return how many rounds there were}
    private int exercise(BooleanSupplier stopped, Supplier<Role> role) throws IOException {
        long calledNs = System.nanoTime();
        try (var nodes = new ScratchNodes();
                var exercise =
                        new Exercise(
                                clustered
                                        ? nodes.startCluster(ScratchNodes.OWNER, options)
                                        : nodes.startAlone(options))) {
            long fromNs = comesFirst() ? System.nanoTime() : calledNs;
            long endNs = fromNs + TimeUnit.MILLISECONDS.toNanos(lengthMs);
            while (System.nanoTime() - endNs < 0 && !stopped.getAsBoolean()) {
                exercise.round();
            }
            while (extensible && !stopped.getAsBoolean()) {
                long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - calledNs);
                Next next = WarmUpRules.next(role.get(), exercise.rounds(), elapsedMs);
                if (next == Next.END) {
                    break;
                }
                if (next == Next.ROUND) {
                    exercise.round();
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
            return exercise.rounds();
        }
    }
}
