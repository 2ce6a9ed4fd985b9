// SPDX-License-Identifier: Apache-2.0
/// What all rules of the engine share: the nodes, the slots, the records, and the effects of one step.
///
/// Read [Core] first, then [ClusterTable] and [Node].
@NullMarked
package dev.dunlin.clusterbus.engine.state;

import org.jspecify.annotations.NullMarked;
