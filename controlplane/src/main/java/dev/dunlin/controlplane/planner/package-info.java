// SPDX-License-Identifier: Apache-2.0
/// Decides where slots and replicas should go. Pure: the same input gives the same plan.
///
/// Read [SlotPlanner] first, which plans slot migrations; then [PlacementPlanner], which gives
/// nodes their roles; then [ShardSlots], what the slot planner knows about a shard.
@NullMarked
package dev.dunlin.controlplane.planner;

import org.jspecify.annotations.NullMarked;
