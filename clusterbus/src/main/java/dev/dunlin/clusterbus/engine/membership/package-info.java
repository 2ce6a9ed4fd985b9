// SPDX-License-Identifier: Apache-2.0
/// Which nodes belong to the cluster, the links to them, and the gossip between them.
///
/// Read [Membership] first, then [Heartbeats] and [Roles].
@NullMarked
package dev.dunlin.clusterbus.engine.membership;

import org.jspecify.annotations.NullMarked;
