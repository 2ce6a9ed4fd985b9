// SPDX-License-Identifier: Apache-2.0
/// An application's traffic: requests of several commands at a fixed rate, to all shards of a cluster.
///
/// Read [Mix] first, which says what is sent, then [Step] and [TrafficGenerator].
@NullMarked
package dev.dunlin.benchmarks.traffic;

import org.jspecify.annotations.NullMarked;
