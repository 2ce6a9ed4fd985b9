// SPDX-License-Identifier: Apache-2.0
/// Processes that run as the chart's pods do: with its settings, and under its memory limit.
///
/// Read [PodSettings] first, then [Pod], a running node, and [Sandbox], which owns all processes and files of a set-up.
@NullMarked
package dev.dunlin.benchmarks.scale.pod;

import org.jspecify.annotations.NullMarked;
