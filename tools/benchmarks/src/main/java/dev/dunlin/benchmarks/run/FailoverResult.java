// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import java.util.List;

/// How long a client of Sentinels could not write after SIGKILL of the primary.
///
/// @param millis one entry per round
public record FailoverResult(String server, List<Long> millis) {}
