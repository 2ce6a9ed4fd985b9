// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.durability;

/// The lease under which a cluster's primary serves clients (ADR 4). A primary that was frozen or cut off must not reply until it
/// knows that no other node has replaced it.
///
/// Thread: called on the node's loop.
public interface PrimaryLease {
    /// {@return whether the node has joined a cluster; any other node needs no lease}
    boolean isRequired();

    /// {@return whether the node may serve clients now}
    boolean mayServe();

    /// {@return the same for the start of this turn, without reading the clock} That is enough to run a command, because its reply is checked again.
    boolean mayServeInTurn();

    boolean isPrimary();

    /// {@return whether the node is a primary that may serve now}
    default boolean isValid() {
        // A replica may always serve, and the node can become one between the two calls.
        return mayServe() && isPrimary();
    }

    /// {@return whether a planned failover has paused writes, so that the data does not change}
    boolean pausesWrites();

    /// {@return whether an expired lease may still be renewed: the node still considers itself a primary, and the cluster is up}
    boolean mayRecover();
}
