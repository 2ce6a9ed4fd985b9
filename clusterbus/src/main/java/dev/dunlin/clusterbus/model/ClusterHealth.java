// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

/// The cluster's state and the counts that `CLUSTER INFO` prints with it.
///
/// @param slotsOk slots bound to a node that is neither suspected nor failed
/// @param size primaries with at least one slot
/// @param lostNodes how many nodes were ever declared lost
public record ClusterHealth(
        Reason reason,
        int slotsAssigned,
        int slotsOk,
        int slotsPfail,
        int slotsFail,
        int size,
        int lostNodes) {
    /// The state before a node has evaluated it for the first time.
    public static final ClusterHealth STARTING =
            new ClusterHealth(Reason.STARTING, 0, 0, 0, 0, 0, 0);

    /// Why the state is what it is.
    public enum Reason {
        /// Everything is fine.
        OK,
        /// This node is a primary that has just started; it waits for cluster updates before it
        /// serves.
        STARTING,
        /// This node is a primary that has restarted. It does not know yet that no replica has
        /// newer data, or it knows that one has.
        RECOVERING,
        /// A slot is not bound, or bound to a failed node, and full coverage is required.
        NOT_COVERED,
        /// This node cannot reach a majority of the voters.
        MINORITY,
        /// This node is a primary that has just regained contact with the majority; it waits for
        /// cluster updates before it serves.
        REJOINING,
        /// The cluster was recovered without this node.
        LOST
    }

    public boolean ok() {
        return reason == Reason.OK;
    }
}
