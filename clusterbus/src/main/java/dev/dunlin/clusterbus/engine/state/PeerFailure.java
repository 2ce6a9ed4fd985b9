// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.NodeId;
import java.util.TreeMap;

/// What `FailureDetection` has decided about one node, and what others report about it.
public final class PeerFailure {
    public long failedAtMs;

    /// Since when it has been PFAIL or FAIL for us without a break, 0 if it is not.
    public long downSinceMs;

    /// When we last cleared its PFAIL or FAIL.
    public long recoveredAtMs;

    /// When it last declared itself failed.
    public long declaredFailedMs;

    /// Failure reports of other primaries, by reporter, with the time of the last report.
    public final TreeMap<NodeId, Long> failureReports = new TreeMap<>();

    /// For a node that enters the table as suspected or failed.
    public void startTimers(Node node, long nowMs) {
        if (node.isFailed()) {
            failedAtMs = nowMs;
        }
        if (node.isFailed() || node.isSuspected()) {
            downSinceMs = nowMs;
        }
    }

    public void declared(long nowMs) {
        declaredFailedMs = nowMs;
    }

    public int reportCount() {
        return failureReports.size();
    }

    /// {@return whether there was one}
    public boolean forgetReportOf(NodeId reporter) {
        return failureReports.remove(reporter) != null;
    }
}
