// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.cluster.NodeId;

/// What was found at one address of the [Layout].
public sealed interface NodeObservation {
    /// No node answers there. It may come back with its data.
    ///
    /// @param why how the attempt to ask it failed
    record Unreachable(String why) implements NodeObservation {}

    /// A node answers that the cluster does not know: a new one, one that lost its volume, or one
    /// that was removed.
    ///
    /// @param knownNodes how many nodes it knows, itself included
    /// @param keys how many keys it holds
    /// @param slots how many slots it believes it owns
    record UnknownNode(NodeId id, boolean replica, int knownNodes, long keys, int slots)
            implements NodeObservation {
        /// {@return whether it can join as it is}
        boolean isBlank() {
            return !replica && knownNodes == 1 && keys == 0 && slots == 0;
        }
    }

    /// A node answers that a recovery has declared lost. It serves nothing, and still has its old data.
    ///
    /// @param obstacle why it must not be reset now; empty if it may
    record Lost(String obstacle) implements NodeObservation {}

    /// A member of the cluster answers.
    ///
    /// @param inSync whether it is a primary, or has its primary's data and is connected to it
    /// @param warmingUp whether a planned handover to it should wait
    record Member(NodeId id, boolean inSync, boolean warmingUp) implements NodeObservation {}
}
