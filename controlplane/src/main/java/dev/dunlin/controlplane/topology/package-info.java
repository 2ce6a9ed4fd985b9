// SPDX-License-Identifier: Apache-2.0
/// The cluster as the control plane sees it: immutable values, no I/O.
///
/// Read [Topology] first, the whole cluster; then [ClusterNode], one node of it; then [HostPort],
/// where a node listens.
@NullMarked
package dev.dunlin.controlplane.topology;

import org.jspecify.annotations.NullMarked;
