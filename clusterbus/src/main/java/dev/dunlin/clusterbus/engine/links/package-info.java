// SPDX-License-Identifier: Apache-2.0
/// The links to other nodes, and the heartbeats that are sent on them.
///
/// Read [Links] first, then [Heartbeats].
@NullMarked
package dev.dunlin.clusterbus.engine.links;

import org.jspecify.annotations.NullMarked;
