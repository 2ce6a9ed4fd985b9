// SPDX-License-Identifier: Apache-2.0
/// A cluster in the terms of Redis: slots, ids and flags, and what CLUSTER NODES and INFO say. The values are immutable; only builders change.
///
/// Read [Topology] first, the whole cluster; then [ClusterNode], one node of it; then [SlotSet].
@NullMarked
package dev.dunlin.base.cluster;

import org.jspecify.annotations.NullMarked;
