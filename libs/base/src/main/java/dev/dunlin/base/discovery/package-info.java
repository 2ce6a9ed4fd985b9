// SPDX-License-Identifier: Apache-2.0
/// How every command, follower and control plane finds the node that describes its cluster (ADR 116).
///
/// Read [SearchRules] first; then [Leads], what a command knows besides its seeds; then [MemberFiles]. [PortRules] lead from
/// any port of a node to its client port.
@NullMarked
package dev.dunlin.base.discovery;

import org.jspecify.annotations.NullMarked;
