// SPDX-License-Identifier: Apache-2.0
/// The scenarios of `bin/dev scale`, and the clients that work during them.
///
/// Read [Scenarios] first, which lists them, then [Testbed], a filled cluster, and [Measurement].
@NullMarked
package dev.dunlin.benchmarks.scale.scenario;

import org.jspecify.annotations.NullMarked;
