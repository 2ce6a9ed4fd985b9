// SPDX-License-Identifier: Apache-2.0
/// Which nodes belong to the cluster, their roles, and the gossip about them.
///
/// Read [Membership] first, then [GossipRules] and [Roles].
@NullMarked
package dev.dunlin.clusterbus.engine.membership;

import org.jspecify.annotations.NullMarked;
