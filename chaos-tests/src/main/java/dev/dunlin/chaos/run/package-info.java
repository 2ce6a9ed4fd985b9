// SPDX-License-Identifier: Apache-2.0
/// Carries out an experiment and judges it.
///
/// Read [Experiment] first, which combines [Workload]s with a [Schedule] of faults, then [Runner], which takes it from the cluster to the verdict.
@NullMarked
package dev.dunlin.chaos.run;

import org.jspecify.annotations.NullMarked;
