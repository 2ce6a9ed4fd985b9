// SPDX-License-Identifier: Apache-2.0
/// What the control plane shows to monitoring: metrics, probes and the format of its log.
///
/// Read [HttpPages] first, then [ClusterMetrics], then [ClusterPoller].
@NullMarked
package dev.dunlin.controlplane.observe;

import org.jspecify.annotations.NullMarked;
