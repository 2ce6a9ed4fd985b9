// SPDX-License-Identifier: Apache-2.0
/// Monitoring of the control plane: metrics, health probes and the log format.
///
/// Read [ControlPlanePages] first, then [ClusterMetrics], then [ClusterPoller].
@NullMarked
package dev.dunlin.controlplane.observe;

import org.jspecify.annotations.NullMarked;
