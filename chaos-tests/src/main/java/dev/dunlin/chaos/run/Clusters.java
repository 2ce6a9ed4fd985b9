// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Target;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The clusters that runs take place in, one for each server at a time.
///
/// Forming a cluster takes longer than most runs, so one cluster can serve several, as long as
/// each run leaves it healed. Later runs then meet an older cluster: epochs have grown, roles
/// have changed, the code is warm. A cluster in which a promise was broken is not used again.
///
/// Thread: one owner.
public final class Clusters implements AutoCloseable {
    private static final Duration RENEWING = Duration.ofSeconds(30);

    private final int runsEach;
    private final Map<Key, Lease> leases = new HashMap<>();

    /// Clusters that serve at most `runsEach` runs each.
    public Clusters(int runsEach) {
        this.runsEach = runsEach;
    }

    private record Key(String server, String target) {
        static Key of(RunPlan plan) {
            return new Key(plan.server().executable().toString(), plan.target());
        }
    }

    /// A place for one run: a target and, once it is formed, the cluster in it.
    static final class Lease implements AutoCloseable {
        private final Target target;
        private @Nullable Cluster cluster;
        private int runs;

        Lease(Target target) {
            this.target = target;
        }

        Target target() {
            return target;
        }

        /// {@return the cluster, formed now or renewed}
        Cluster cluster(RunPlan plan) {
            Cluster current = cluster;
            runs++;
            if (current == null) {
                // Dozens of nodes that start together would stall those that already run.
                synchronized (Lease.class) {
                    current =
                            Cluster.form(target, plan.server(), withDebugCommand(plan.settings()));
                }
                cluster = current;
            }
            return current;
        }

        @Override
        public void close() {
            target.close();
        }
    }

    /// {@return a place for this run}
    Lease take(RunPlan plan) {
        Lease waiting = leases.remove(Key.of(plan));
        if (waiting != null) {
            return waiting;
        }
        return new Lease(AllTargets.open(plan.target()));
    }

    /// Takes a place back after its run, and either keeps it for the next run or removes it.
    void giveBack(RunPlan plan, Lease lease, boolean healed) {
        Cluster cluster = lease.cluster;
        if (!healed || cluster == null || lease.runs >= runsEach) {
            lease.close();
            return;
        }
        try {
            // A standalone node keeps its data, so that one set of files goes through many crashes.
            if (cluster.settings().options().clustered()) {
                cluster.renew(RENEWING);
            }
        } catch (HarnessException _) {
            // The next run gets a new cluster instead. Whether this one settles was already judged.
            lease.close();
            return;
        }
        leases.put(Key.of(plan), lease);
    }

    @Override
    public void close() {
        removeAll();
    }

    /// Removes the clusters that wait for a run. The next run forms a new one.
    public void removeAll() {
        leases.values().forEach(Lease::close);
        leases.clear();
    }

    /// The final check compares replicas by DEBUG DIGEST.
    private static ClusterSettings withDebugCommand(ClusterSettings settings) {
        return settings.withDefaults(Map.of("enable-debug-command", "yes"));
    }
}
