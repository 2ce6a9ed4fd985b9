// SPDX-License-Identifier: Apache-2.0
/// The workloads that can be combined with any faults.
///
/// Read [Workloads] first, their list, then [KeyedWorkload], which runs their clients. What the results must be is in the package `checker`.
@NullMarked
package dev.dunlin.chaos.workload;

import org.jspecify.annotations.NullMarked;
