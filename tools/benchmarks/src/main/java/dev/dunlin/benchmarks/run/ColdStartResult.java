// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

/// One start of a server, and how long its first requests have waited.
///
/// @param server the server's name
/// @param member whether it was a primary of a cluster
/// @param readySeconds from the start of the process until it served
/// @param p50Millis the median wait
/// @param p99Millis what one in a hundred has waited
/// @param maxMillis the longest wait
public record ColdStartResult(
        String server,
        boolean member,
        double readySeconds,
        double p50Millis,
        double p99Millis,
        double maxMillis) {}
