// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.topology;

/// Where a node was when it last answered.
///
/// @param slot one slot of its shard, which identifies the shard across failovers; -1 if the shard had none
public record LastPlace(Place place, int slot) {}
