// SPDX-License-Identifier: Apache-2.0
/// The seeded crowds of `bin/dev scale pressure`.
///
/// [DrawRules] turns a seed into a [Draw]. [Crowd] runs its loads, each as a [Workload].
@NullMarked
package dev.dunlin.benchmarks.scale.crowd;

import org.jspecify.annotations.NullMarked;
