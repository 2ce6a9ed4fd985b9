// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.controlplane.access.Role;
import dev.dunlin.controlplane.v1.ChangeResponse;
import dev.dunlin.controlplane.v1.ClusterIdentity;
import dev.dunlin.controlplane.v1.Workflow;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs who has ordered a change, and who was denied.
///
/// Thread: any.
final class Audit {
    private static final Logger LOG = LoggerFactory.getLogger(Audit.class);
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int DENIALS_PER_WINDOW_MAX = 20;

    private long windowStartNs = System.nanoTime();
    private long denials;

    /// Logs the workflow or the new name in the reply to a changing call. A plan or a dry run has none.
    void ordered(CallInfo info, Object reply) {
        if (reply instanceof ChangeResponse change && change.hasWorkflow()) {
            ordered(info, change.getWorkflow());
        } else if (reply instanceof ClusterIdentity cluster) {
            LOG.info("cluster named name={} {}", cluster.getName(), info);
        } else if (reply instanceof Workflow workflow) {
            LOG.info(
                    "change ordered workflow={} kind={} {}",
                    workflow.getId(),
                    workflow.getKind(),
                    info);
        }
    }

    synchronized void denied(CallInfo info, Role needed) {
        long nowNs = System.nanoTime();
        if (nowNs - windowStartNs > WINDOW_NS) {
            windowStartNs = nowNs;
            denials = 0;
        }
        denials++;
        if (denials <= DENIALS_PER_WINDOW_MAX) {
            LOG.warn("call denied needs={} {}", needed.word(), info);
        } else if (denials == DENIALS_PER_WINDOW_MAX + 1) {
            LOG.warn(
                    "too many denied calls; for up to 10 s further denials are counted in the metrics but not logged");
        }
    }
}
