// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.sync.PrimaryAddress;
import java.util.Optional;

/// The addresses under which INFO and ROLE list a node's primary and its replicas.
public interface PeerAddresses {
    /// The addresses of the replication links.
    PeerAddresses OF_LINKS =
            new PeerAddresses() {
                @Override
                public Address of(PrimaryAddress primary) {
                    return new Address(primary.host(), primary.port());
                }

                @Override
                public Address of(ReplicaProgress replica) {
                    return new Address(replica.ip(), replica.port());
                }
            };

    record Address(String host, int port) {}

    Address of(PrimaryAddress primary);

    Address of(ReplicaProgress replica);

    /// {@return the primary to report; empty if the node is to report that it is one}
    default Optional<Address> primaryOf(Replication replication) {
        return replication.primary().map(this::of);
    }
}
