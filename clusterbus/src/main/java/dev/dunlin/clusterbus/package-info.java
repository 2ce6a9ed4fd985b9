// SPDX-License-Identifier: Apache-2.0
/// The cluster bus of one node: it runs the rules of `engine` over the links of `transport`, and
/// keeps their state in `store`.
///
/// Read [ClusterBus] first, the entry point with a picture of its threads; then [ClusterHost], what
/// the bus asks of the data node; then [BusLoop], which feeds the engine and carries out its
/// effects.
@NullMarked
package dev.dunlin.clusterbus;

import org.jspecify.annotations.NullMarked;
