// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Targets;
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
    private final Map<Key, Stand> stands = new HashMap<>();

    /// Clusters that serve at most `runsEach` runs each.
    public Clusters(int runsEach) {
        this.runsEach = runsEach;
    }

    private record Key(String server, String environment) {
        static Key of(RunPlan plan) {
            return new Key(plan.server().executable().toString(), plan.environment());
        }
    }

    /// A place for one run: an environment and, once it is formed, the cluster in it.
    public static final class Stand implements AutoCloseable {
        private final Target environment;
        private @Nullable Cluster cluster;
        private int runs;

        Stand(Target environment) {
            this.environment = environment;
        }

        public Target environment() {
            return environment;
        }

        /// {@return the cluster, formed now or renewed}
        public Cluster cluster(RunPlan plan) {
            Cluster current = cluster;
            runs++;
            if (current == null) {
                current = Cluster.form(environment, plan.server(), plan.settings());
                cluster = current;
            }
            return current;
        }

        @Override
        public void close() {
            environment.close();
        }
    }

    /// {@return a place for this run}
    public Stand take(RunPlan plan) {
        Stand waiting = stands.remove(Key.of(plan));
        if (waiting != null) {
            return waiting;
        }
        return new Stand(Targets.open(plan.environment()));
    }

    /// Takes a place back after its run, and either keeps it for the next run or removes it.
    public void giveBack(RunPlan plan, Stand stand, boolean healed) {
        Cluster cluster = stand.cluster;
        if (!healed || cluster == null || stand.runs >= runsEach) {
            stand.close();
            return;
        }
        try {
            cluster.renew(RENEWING);
        } catch (HarnessException _) {
            // The next run gets a new cluster instead. Whether this one settles was already judged.
            stand.close();
            return;
        }
        stands.put(Key.of(plan), stand);
    }

    @Override
    public void close() {
        stands.values().forEach(Stand::close);
        stands.clear();
    }
}
