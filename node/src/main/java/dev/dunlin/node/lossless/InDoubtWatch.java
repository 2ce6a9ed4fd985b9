// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import dev.dunlin.clusterbus.engine.Ancestry;
import dev.dunlin.clusterbus.engine.InDoubtWrites;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.CommittedLog;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.durability.CommitProgress;
import dev.dunlin.node.replication.Replication;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives [InDoubtWrites] what this node learns from its own log and from the cluster bus (ADR 142).
///
/// Thread: owned by the node's loop.
final class InDoubtWatch {
    private static final Logger LOG = LoggerFactory.getLogger(InDoubtWatch.class);

    final InDoubtWrites writes = new InDoubtWrites(CommitProgress.PERIODS);
    private final Ancestry ancestry = new Ancestry();
    private final Replication replication;
    private boolean wasCutOff;

    InDoubtWatch(Replication replication) {
        this.replication = replication;
    }

    Lineage lineage() {
        return ancestry.lineage(replication.histories());
    }

    /// @param committed up to where this node has committed its log
    void endPeriod(long committed) {
        committedHere(committed);
        long logOffset = replication.log().effectsOffset();
        writes.endPeriod(replication.historyId().hex(), logOffset, committed);
        if (committed < logOffset) {
            LOG.info("writes are in doubt committed_offset={} offset={}", committed, logOffset);
        }
    }

    /// @param cutOff whether this node holds a term but no lease, and the cluster is down or has another primary
    void observe(boolean cutOff, long committed) {
        if (cutOff && !wasCutOff) {
            endPeriod(committed);
        }
        wasCutOff = cutOff;
    }

    /// This node is a primary, and has committed its log up to `offset`.
    void committedHere(long offset) {
        if (writes.hasAny()) {
            writes.learn(new CommittedLog(lineage(), offset));
        }
    }

    /// Takes what this node's primary has announced, if it has one.
    void follow(ClusterView cluster) {
        NodeView primary = cluster.myPrimary();
        CommittedLog log = primary == null ? null : primary.log();
        if (log != null) {
            ancestry.heard(replication.histories(), log.lineage());
            writes.learn(log);
        }
    }
}
