// SPDX-License-Identifier: Apache-2.0
/// The values that every module shares: ids, slots, flags, addresses, and the state that a node
/// keeps on disk. All are immutable, without I/O, clock or thread; only builders can change, and
/// their names say so.
///
/// Read [ClusterView] first, the cluster as one node sees it; then [NodeView], a node in it; then
/// [SlotSet], an immutable set of slots.
///
@NullMarked
package dev.dunlin.clusterbus.model;

import org.jspecify.annotations.NullMarked;
