// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.clusterbus.engine.VoterSet;

/// The nodes whose majority this node needs: for its lease, for its election, and to declare a node failed. Failed nodes count too,
/// unless they were declared lost.
///
/// A lease and an election exclude each other only if both majorities are taken from the same nodes. So a primary announces its
/// [VoterSet] in every header, and its replicas use that instead of their own setting.
public final class Voters {
    private final Core core;
    private long countedRevision = -1;
    private VoterSet countedSet = VoterSet.PRIMARIES;
    private int count;

    Voters(Core core) {
        this.core = core;
    }

    public VoterSet set() {
        Node primary = core.myself().primary;
        if (primary != null && primary.header.voterSet != null) {
            return primary.header.voterSet;
        }
        return core.config.voterSet();
    }

    public boolean contains(Node node) {
        return (node.leadsSlots() || (!node.inHandshake() && set() == VoterSet.ALL))
                && !core.lost.contains(node.id());
    }

    public int count() {
        if (countedRevision != core.table.revision() || countedSet != set()) {
            countedRevision = core.table.revision();
            countedSet = set();
            count = 0;
            for (Node node : core.table.nodes()) {
                if (contains(node)) {
                    count++;
                }
            }
        }
        return count;
    }

    /// {@return how many votes or reports make a majority}
    public int quorum() {
        return count() / 2 + 1;
    }
}
