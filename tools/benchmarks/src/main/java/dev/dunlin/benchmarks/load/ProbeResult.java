// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import org.HdrHistogram.Histogram;

/// What a client measured that sent one PING each millisecond.
///
/// @param latenciesNanos time from the moment each PING was due to its reply
/// @param latestSendNanos the longest delay of the generator itself, so that its own pauses are not blamed on the server
public record ProbeResult(Histogram latenciesNanos, long latestSendNanos) {}
