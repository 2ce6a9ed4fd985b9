// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.topology;

import dev.dunlin.base.cluster.HostPort;
import org.jspecify.annotations.Nullable;

/// Where a node was when it last answered.
///
/// @param slot one slot of its shard, which identifies the shard across failovers; -1 if the shard had none
/// @param address absent in older stored files
public record LastPlace(Place place, int slot, @Nullable HostPort address) {}
