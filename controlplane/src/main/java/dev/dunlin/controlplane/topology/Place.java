// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.topology;

import dev.dunlin.base.cluster.HostPort;
import java.util.Map;

/// Where a node runs.
///
/// @param zone empty if the node names none
/// @param host the machine that the node names, or else the host of its address
public record Place(String zone, String host) {
    /// {@return the place of a node that names none}
    public static Place of(HostPort address) {
        return new Place("", address.host());
    }

    /// {@return the place that a node reports in INFO}
    public static Place of(HostPort address, Map<String, String> info) {
        String[] location = (info.getOrDefault("announced_location", "") + "/").split("/", -1);
        return new Place(
                location[0].isEmpty() ? info.getOrDefault("availability_zone", "") : location[0],
                location[1].isEmpty() ? address.host() : location[1]);
    }

    public boolean sharesZone(Place other) {
        return !zone.isEmpty() && zone.equals(other.zone);
    }

    /// {@return how likely it is that both places fail together} It is 0 for places that share nothing, and a host counts more than a zone.
    public int closeness(Place other) {
        return (host.equals(other.host) ? 2 : 0) + (sharesZone(other) ? 1 : 0);
    }
}
