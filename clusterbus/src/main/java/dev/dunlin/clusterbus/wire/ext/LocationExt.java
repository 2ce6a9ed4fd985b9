// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

import dev.dunlin.clusterbus.model.Location;

/// The sender's zone and machine. Only nodes that can be keepers get it.
public record LocationExt(Location location) implements PingExtension {}
