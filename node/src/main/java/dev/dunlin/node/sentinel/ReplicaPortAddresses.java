// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.sentinel;

import dev.dunlin.node.replication.PeerAddresses;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.sync.PrimaryAddress;
import java.util.Optional;

/// For clients of the replica port. It refuses writes on a primary too, and libraries write to any server that reports
/// the role `master`. So a primary appears here as a replica of its own primary port (ADR 45).
///
/// Pure.
public record ReplicaPortAddresses(PeerAddresses others, Address ownPrimaryPort)
        implements PeerAddresses {
    @Override
    public Address of(PrimaryAddress primary) {
        return others.of(primary);
    }

    @Override
    public Address of(ReplicaProgress replica) {
        return others.of(replica);
    }

    @Override
    public Optional<Address> primaryOf(Replication replication) {
        return Optional.of(others.primaryOf(replication).orElse(ownPrimaryPort));
    }
}
