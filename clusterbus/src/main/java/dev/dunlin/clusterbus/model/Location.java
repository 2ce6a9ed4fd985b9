// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

/// Where a node runs. Locations are only compared, so each part is the hash of a name. A collision makes two places look like one.
///
/// @param zone 0 if it is unknown
/// @param machine 0 if it is unknown
public record Location(int zone, int machine) {
    public static final Location UNKNOWN = new Location(0, 0);

    /// {@return the location with these names} An empty name means unknown.
    public static Location of(String zone, String machine) {
        return new Location(zone.hashCode(), machine.hashCode());
    }
}
