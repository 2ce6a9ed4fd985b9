// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.history.History;
import java.util.List;

/// Clients that use the cluster during a run. Every operation that they record is judged by [HistoryJudge].
public interface Workload {
    /// Begins the names of keys that are too many or too large for a digest. Their workload checks them in [#inspect].
    String BULK_PREFIX = "~";

    /// {@return its name, on the command line and in the history}
    String name();

    /// Stores its data, before the history begins.
    default void prepare(Cluster cluster, long seed) {}

    /// {@return whether it has keys with the [#BULK_PREFIX]}
    default boolean hasBulkKeys() {
        return false;
    }

    /// Starts its clients on [RunContext#traffic].
    void start(RunContext run);

    /// Reads all its data, after the faults were healed and the clients were stopped.
    default void readBack(RunContext run) {}

    /// Reads its data on every node of a settled cluster, after [#readBack]. {@return the claims about that data}
    ///
    /// @param when begins the promise of each claim
    default List<Claim> inspect(RunContext run, String when) {
        return List.of();
    }

    /// {@return the claims that do not follow from the history alone}
    default List<Claim> judge(Evidence evidence) {
        return List.of();
    }

    /// {@return how many of its operations were acknowledged before the final reads}
    default long acknowledged(History history) {
        long endNs = history.trafficEndNs();
        return history.operations().stream()
                .filter(each ->
                        each.ok() && each.invokeNs() < endNs && each.workload().equals(name()))
                .count();
    }
}
