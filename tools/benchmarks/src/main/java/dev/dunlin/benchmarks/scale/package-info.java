// SPDX-License-Identifier: Apache-2.0
/// `bin/dev scale`: nodes at production size, with the chart's settings and memory limit.
///
/// Read [Scale] first, the command line, then [GroupRunner], which runs scenarios, and [VerdictRules], which judges them.
@NullMarked
package dev.dunlin.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
