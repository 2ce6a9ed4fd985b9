// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.util.Set;

/// The network of a target that cannot filter packets.
///
/// @param reason why it cannot
public record NoNetwork(String reason) implements Network {
    @Override
    public Filter apply(Set<Link> links, Channel channel, Action action) {
        throw new HarnessException("cannot filter packets: " + reason);
    }

    @Override
    public void clear() {}
}
