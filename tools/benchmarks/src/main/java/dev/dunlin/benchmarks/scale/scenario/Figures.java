// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import java.util.List;
import java.util.Map;

/// What was measured in one scenario.
///
/// @param seconds the duration of the work, without set-up and comparison
/// @param writesPerSecond what the steady writer has achieved, of about 3,000
/// @param errors unexpected error replies and disconnects of the steady clients, and the clients of a crowd that were not served
/// @param counts further figures by name, such as the number of clients
/// @param series the samples of the soak, by resource
public record Figures(
        double seconds,
        double longestReadMs,
        double longestWriteMs,
        long writesPerSecond,
        long errors,
        String firstError,
        Map<String, Long> counts,
        Map<String, List<Long>> series) {
    /// The count of the popped or claimed jobs that have reached no worker.
    public static final String LOST_JOBS = "lost jobs";

    /// The most anonymous memory and socket buffers that one node had at the same moment, rounded up.
    public static final String PEAK_WITH_SOCKETS_MB = "peak with sockets in MB";

    public double longestWaitMs() {
        return Math.max(longestReadMs, longestWriteMs);
    }
}
