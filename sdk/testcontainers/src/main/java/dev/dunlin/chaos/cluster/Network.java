// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.time.Duration;
import java.util.Set;

/// Packet filters between nodes and clients. Any number of filters may overlap. Thread: any.
public interface Network {
    /// The party whose address the unbound sockets of this machine use: tools, and clients of no group.
    String HOST = "host";

    /// Applies `action` to the packets of `channel` on these links, and returns when the rules are in place.
    Filter apply(Set<Link> links, Channel channel, Action action);

    /// Removes all filters.
    void clear();

    /// Which connections a filter hits.
    enum Channel {
        /// Every packet.
        ALL,
        /// The cluster bus.
        BUS,
        /// The client port: clients, replication and slot migration.
        DATA
    }

    /// What happens to a packet.
    sealed interface Action {
        /// The packet is lost.
        record Drop(double probability) implements Action {}

        /// The packet is answered with a TCP reset. A SYN is never hit.
        record Reset(double probability) implements Action {}

        /// The packet arrives later. Where delays overlap, only the oldest applies.
        record Delay(Duration time) implements Action {}
    }

    /// A filter that is in place.
    interface Filter {
        /// Removes the filter; idempotent.
        ///
        /// @return the number of packets that it hit
        long remove();
    }
}
