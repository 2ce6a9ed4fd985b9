// SPDX-License-Identifier: Apache-2.0
/// The tests: interleaved rounds, discarded samples, medians, and the tables and files with the results.
///
/// Read [ThroughputBenchmark] first, then [Effort], which says how long a run may take, and [Report], which prints the tables.
@NullMarked
package dev.dunlin.benchmarks.run;

import org.jspecify.annotations.NullMarked;
