// SPDX-License-Identifier: Apache-2.0
/// Measures servers side by side in one run; `micro` has the JMH benchmarks of single structures.
///
/// Read [SideBySide] first, the command line, then `run.ThroughputBenchmark`, a typical
/// test, and `load.LoadGenerator`, which keeps a server busy.
@NullMarked
package dev.dunlin.benchmarks;

import org.jspecify.annotations.NullMarked;
