// SPDX-License-Identifier: Apache-2.0
/// `bench --application`: new clusters under an application's traffic, measured from their first request on.
///
/// Read [Setup] first, then [ApplicationBenchmark], and [Trial], which is one run of one server.
@NullMarked
package dev.dunlin.benchmarks.application;

import org.jspecify.annotations.NullMarked;
