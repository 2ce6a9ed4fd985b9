// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.nemesis.DiskFaults;
import dev.dunlin.chaos.nemesis.Fault;
import java.util.Locale;

/// What happens to the disk under a node.
public enum DiskFault {
    /// The disk is full; later there is room again.
    FULL,
    /// The file system turns read-only, as it does on an error. The repair is to mount it again and to restart the node.
    READ_ONLY,
    /// Writes and syncs hang for three seconds.
    STALL;

    /// {@return its name on the command line}
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Fault of(Cluster cluster, ChaosNode node) {
        return switch (this) {
            case FULL -> {
                // The usual heal would start a node that has ended, and so hide that.
                Fault full = DiskFaults.full(cluster, node);
                yield Fault.alwaysEffective(
                        full.name(),
                        full.subject(),
                        full.detail(),
                        full.inject(),
                        () -> node.disk().free());
            }
            case READ_ONLY -> DiskFaults.readOnly(cluster, node);
            case STALL -> DiskFaults.stall(node);
        };
    }
}
