// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

/// One start of a server, and how long its first requests have waited.
///
/// @param server the server's name
/// @param readySeconds from the start of the process to its first PONG
/// @param p50Millis the median wait
/// @param p99Millis what one in a hundred has waited
/// @param maxMillis the longest wait
public record ColdStartResult(
        String server, double readySeconds, double p50Millis, double p99Millis, double maxMillis) {}
