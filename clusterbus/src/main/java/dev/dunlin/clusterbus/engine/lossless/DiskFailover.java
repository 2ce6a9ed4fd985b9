// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;

/// Decides when a lossless primary whose disk is stuck gives up its term. `RestartCheck` then declares it failed, and an ordinary election
/// follows. None of this needs the primary's disk.
///
/// It does so only if the shard can accept writes afterwards: a member has acknowledged the whole log and may be elected,
/// `min-copies` members remain, and their disks work, like those of enough keepers and voters. If no member takes over in time, the primary wins its term again and retries later.
public final class DiskFailover {
    /// How many node timeouts the members have to take over.
    private static final int ELECTION_TIMEOUTS = 2;

    /// How many node timeouts lie between two attempts. The shard serves no reads during an attempt.
    private static final int RETRY_TIMEOUTS = 10;

    private final Core core;
    private final Terms terms;
    private final WriteLease lease;
    private long untilMs;
    private long retryMs;

    public DiskFailover(Core core, Terms terms, WriteLease lease) {
        this.core = core;
        this.terms = terms;
        this.lease = lease;
    }

    /// {@return whether this primary has given up its term and waits for a member to take over}
    public boolean isUnderWay() {
        return core.nowMs < untilMs;
    }

    /// Does what is due. {@return whether this primary has given up its term in this call}
    public boolean step() {
        if (core.myself().isReplica()) {
            untilMs = 0;
            retryMs = 0;
        }
        ShardRecord record = terms.changeable();
        if (record == null || core.inSync.candidates().isEmpty() || !mayBegin(record)) {
            return false;
        }
        core.warn("the append-only file cannot be written or synced, asking for a failover");
        untilMs = core.nowMs + ELECTION_TIMEOUTS * core.config.nodeTimeoutMs();
        retryMs = core.nowMs + RETRY_TIMEOUTS * core.config.nodeTimeoutMs();
        terms.giveUp();
        return true;
    }

    private boolean mayBegin(ShardRecord record) {
        return core.nowMs >= retryMs
                && record.lossless()
                && lease.held()
                && KeeperChoice.areReachable(record, core)
                && hasVoters()
                && record.members().stream().filter(this::isCandidate).count() >= record.copiesMin()
                && record.members().stream().anyMatch(this::mayBeElected);
    }

    private boolean hasVoters() {
        return core.table.nodes().stream()
                        .filter(node ->
                                core.voters.contains(node) && KeeperChoice.works(core, node))
                        .count()
                >= core.voters.quorum();
    }

    private boolean isCandidate(Member member) {
        Node node = core.table.find(member.node());
        return core.inSync.candidates().contains(member)
                && node != null
                && KeeperChoice.works(core, node);
    }

    private boolean mayBeElected(Member member) {
        Node node = core.table.find(member.node());
        return isCandidate(member)
                && node != null
                && node.primary == core.myself()
                && node.header.isInSync
                && !node.has(NodeFlags.NO_FAILOVER);
    }
}
