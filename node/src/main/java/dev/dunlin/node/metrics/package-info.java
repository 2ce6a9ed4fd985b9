// SPDX-License-Identifier: Apache-2.0
/// The `/metrics` page that Prometheus scrapes.
///
/// Read [NodeMetrics] first, which names every metric of a node; then [Reading], the values that
/// they are computed from; then [MetricsPage], which asks the node's loop for them without
/// depending on its answer.
@NullMarked
package dev.dunlin.node.metrics;

import org.jspecify.annotations.NullMarked;
