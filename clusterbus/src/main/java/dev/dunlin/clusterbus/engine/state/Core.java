// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.clusterbus.model.IdentityRecord;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.PersistedState;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// What all rules share: the table, the outbox, the time of this step, the settings and the seeded
/// generator.
public final class Core {
    /// With more nodes, work for all of them in every step would take too long, and so would messages to all of them (ADR 4).
    private static final int SMALL_NODES_MAX = 64;

    public final ClusterTable table;
    public final Outbox outbox = new Outbox();
    public final Voters voters = new Voters(this);
    public final RecordStore records;
    public final LostNodes lost;
    public final RandomGenerator random;
    public final long startedMs;
    public EngineConfig config;
    public long nowMs;
    public HostStatus status = HostStatus.primary(0);
    public InSyncStatus inSync = InSyncStatus.UNKNOWN;

    /// Null until the cluster has an id, and in a blank node.
    public @Nullable IdentityRecord identity;

    /// Whether this step is a tick.
    public boolean ticking;

    /// Whether the cluster state has to be recomputed at the end of this step.
    boolean stateStale = true;

    /// Whether another primary may be in its `RestartCheck`. The cluster state then changes with time alone.
    public boolean othersRecover;

    /// Whether this is a primary that has restarted or lost its term, and must not serve yet; see `RestartCheck`.
    public boolean recovering;

    /// Whether it has found a replica with newer data, and has declared itself failed.
    public boolean steppingDown;

    /// Whether this node's disk hangs or refuses writes; see `DiskReports`.
    public boolean diskIsStuck;

    /// Whether the host was told to delete all keys. It is promoted first, so it may still report them once.
    public boolean keysAreBeingDeleted;

    /// The highest epoch under which an asynchronous node has claimed slots of our lossless record. It yields only to a higher one.
    public long refusedClaimEpoch;

    public Core(
            ClusterTable table,
            PersistedState saved,
            EngineConfig config,
            RandomGenerator random,
            long nowMs) {
        this.table = table;
        this.records = new RecordStore(this, saved.records());
        this.lost = new LostNodes(saved.lost());
        this.identity = saved.identity();
        this.config = config;
        this.random = random;
        this.nowMs = nowMs;
        this.startedMs = nowMs;
    }

    public Node myself() {
        return table.myself();
    }

    /// {@return whether the cluster was recovered without this node}
    public boolean isLost() {
        return lost.contains(myself().id());
    }

    public boolean isLarge() {
        return table.size() > SMALL_NODES_MAX;
    }

    /// {@return whether this step does work for all nodes that could also wait for the next tick}
    public boolean isFullStep() {
        return ticking || !isLarge();
    }

    /// Call this after a change that routing does not depend on, as when a link has opened. A large cluster shows it with a later view.
    public void detailChanged() {
        if (!isLarge()) {
            outbox.changed();
        }
    }

    public Member asMember() {
        return new Member(myself().id(), inSync.incarnation());
    }

    /// Call this when slots were bound to another node, or when it changed which nodes can serve
    /// them.
    public void topologyChanged() {
        stateStale = true;
        outbox.changed();
    }

    public DataPosition position() {
        return status.position(myself().shardId());
    }

    /// {@return the stamp for a history that this primary begins now}
    public HistoryStamp newStamp() {
        return HistoryStamp.of(myself().shardId(), myself().configEpoch);
    }

    public NodeId randomId() {
        return NodeId.random(random);
    }

    public void info(String text) {
        outbox.note(Effect.Severity.INFO, text);
    }

    public void warn(String text) {
        outbox.note(Effect.Severity.WARN, text);
    }

    public void debug(String text) {
        outbox.note(Effect.Severity.DEBUG, text);
    }

    /// {@return whether we have voted for a replica of `primary` that may have won without our
    /// knowing}
    public boolean mayBeReplaced(Node primary) {
        if (primary.vote.votedFor == null || nowMs >= primary.vote.voteMayWinUntilMs) {
            return false;
        }
        Node candidate = table.find(primary.vote.votedFor);
        return candidate != null && candidate.isReplica();
    }

    /// {@return the epoch above which `claimant` wins slots of `owner`} Another shard must beat an
    /// undecided election too, or it would serve them only until the winner takes them back.
    public long epochToBeat(Node owner, Node claimant) {
        boolean contested =
                mayBeReplaced(owner)
                        && !claimant.id().equals(owner.vote.votedFor)
                        && !ClusterTable.sameShard(owner, claimant);
        return contested ? Math.max(owner.configEpoch, owner.vote.votedEpoch) : owner.configEpoch;
    }
}
