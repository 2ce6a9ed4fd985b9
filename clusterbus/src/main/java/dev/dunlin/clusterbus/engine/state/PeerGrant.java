// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

/// What `LeaseGrants` has promised one primary.
public final class PeerGrant {
    /// When we last answered its ping with an answer that confirms its lease.
    public long lastConfirmedMs;

    /// Whether it has declared itself failed since we last confirmed its lease.
    public boolean leaseReleased;

    public void release() {
        leaseReleased = true;
    }
}
