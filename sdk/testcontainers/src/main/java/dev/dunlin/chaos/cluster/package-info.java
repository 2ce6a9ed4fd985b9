// SPDX-License-Identifier: Apache-2.0
/// Starts real clusters: processes on loopback, processes in network namespaces, or containers, with one interface to all.
///
/// Read [Target] first, which says where nodes run and what can be done to their
/// network, then [Cluster], a formed cluster, and [ChaosNode], one of its processes.
@NullMarked
package dev.dunlin.chaos.cluster;

import org.jspecify.annotations.NullMarked;
