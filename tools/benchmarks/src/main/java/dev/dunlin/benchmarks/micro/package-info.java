// SPDX-License-Identifier: Apache-2.0
/// JMH benchmarks of single structures, one class per question. They are always built, and run by hand.
///
/// Read [KeySlotBenchmark] first, then [MemoryEqualBenchmark].
@NullMarked
package dev.dunlin.benchmarks.micro;

import org.jspecify.annotations.NullMarked;
