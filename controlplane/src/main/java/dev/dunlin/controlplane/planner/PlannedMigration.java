// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.planner;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;

/// Slots that a plan migrates from one shard to another.
public record PlannedMigration(NodeId source, NodeId target, SlotSet slots) {}
