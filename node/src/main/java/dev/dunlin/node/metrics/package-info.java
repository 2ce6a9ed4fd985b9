// SPDX-License-Identifier: Apache-2.0
/// The page that Prometheus reads.
///
/// Read [NodeMetrics] first, which names every metric of a node; then [Reading], the facts they are made from; then [MetricsPage],
/// which asks the node's loop for them without depending on its answer.
@NullMarked
package dev.dunlin.node.metrics;

import org.jspecify.annotations.NullMarked;
