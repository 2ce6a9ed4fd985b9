// SPDX-License-Identifier: Apache-2.0
/// Counts the methods and system calls of single requests, for `bench --path`.
///
/// Read [PathCount] first, then [TraceAgent].
@NullMarked
package dev.dunlin.benchmarks.path;

import org.jspecify.annotations.NullMarked;
