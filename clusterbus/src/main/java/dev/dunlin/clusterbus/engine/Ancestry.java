// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.clusterbus.model.Lineage;
import java.util.List;

/// What a node knows about the histories that its log continues (ADR 142).
///
/// Replication alone knows too little. A full sync forgets all earlier histories, and a replica that lags at a failover gets the end of
/// the old history under the new id. So a replica also keeps what its primary has announced.
///
/// Thread: the data node's. It is pure, so the simulation runs it too.
public final class Ancestry {
    private Lineage inherited = Lineage.NONE;

    /// @param histories see [Lineage#of]
    /// @param announced by this node's primary
    public void heard(List<LogPosition> histories, Lineage announced) {
        if (!announced.equals(inherited) && Lineage.of(histories).continues(announced)) {
            inherited = announced;
        }
    }

    /// @param histories see [Lineage#of]
    public Lineage lineage(List<LogPosition> histories) {
        return Lineage.of(histories).through(inherited);
    }
}
