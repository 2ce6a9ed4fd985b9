// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.clusterbus.model.ClientEndpoints.PortPair;

/// What a node with a primary port offers while it is a replica.
///
/// @param ports its replica port; not open if it has none
/// @param priority `replica-priority`: the lower one is promoted first, and 0 never
/// @param listed `replica-announced`: whether SENTINEL REPLICAS lists it
public record ReplicaOffer(PortPair ports, int priority, boolean listed) {
    /// What holds for a node that announces no offer.
    public static final ReplicaOffer USUAL = new ReplicaOffer(PortPair.NONE, 100, true);
}
