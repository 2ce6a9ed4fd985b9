// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeId;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.SlotSet;
import dev.dunlin.clusterbus.wire.PublishBody;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.cluster.LoadedSlots;
import dev.dunlin.node.command.NativeCopy;
import dev.dunlin.node.keyspace.KeySlot;
import dev.dunlin.node.keyspace.Keyspace;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.migration.SlotMoves;
import dev.dunlin.node.pubsub.Kind;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.replication.LinkState;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.SnapshotCut;
import dev.dunlin.node.tracking.Tracking;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the orders of the cluster bus on the node's loop, and reports the state of replication back.
///
/// Thread: owned by the node's loop; [#submit], [#submitAfter] and [#restoring] may be called from others.
final class ClusterOrders implements ClusterMember.Orders {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterOrders.class);

    /// Milliseconds between two reports while a failover waits for this replica. Clients wait too, so one
    /// report per tick is not enough.
    private static final long TAKING_OVER_REPORT_MS = 2;

    /// A failover that an operator requests is given up after five seconds.
    private static final long TAKING_OVER_MS_MAX = 5000;

    private final NodeLoop loop;
    private final Keyspace keyspace;
    private final Replication replication;
    private final NodeGuards guards;
    private final PubSub pubSub;
    private final Tracking tracking;
    private final SlotMoves slotMoves;
    private final Runnable flush;
    private final Runnable retryHeld;
    private final Runnable stop;
    private @Nullable ClusterMember member;

    /// The last primary that the bus named; null while this node is a primary.
    private @Nullable NodeId primary;

    /// The slots of this shard, as far as the clients of its channels know.
    private SlotSet served = SlotSet.EMPTY;

    /// The replication history of the loaded data set, kept until the node's role is known.
    private Optional<SnapshotCut> saved = Optional.empty();

    /// @param flush deletes all keys as FLUSHALL does
    /// @param retryHeld runs the commands that waited for another state of the cluster
    /// @param stop ends the node
    ClusterOrders(
            NodeLoop loop,
            Keyspace keyspace,
            Replication replication,
            NodeGuards guards,
            PubSub pubSub,
            Tracking tracking,
            SlotMoves slotMoves,
            Runnable flush,
            Runnable retryHeld,
            Runnable stop) {
        this.loop = loop;
        this.keyspace = keyspace;
        this.replication = replication;
        this.guards = guards;
        this.pubSub = pubSub;
        this.tracking = tracking;
        this.slotMoves = slotMoves;
        this.flush = flush;
        this.retryHeld = retryHeld;
        this.stop = stop;
    }

    /// Passes on the replication history that the loaded file contains. Call this before [#join], from any thread but the loop.
    void restoring(Optional<SnapshotCut> cut) {
        loop.submit(() -> saved = cut);
    }

    void join(ClusterMember seat) {
        member = seat;
        if (seat.view().isPrimary()) {
            restore(true);
        }
        claimLoadedSlots(seat);
    }

    private void claimLoadedSlots(ClusterMember seat) {
        ClusterView view = seat.view();
        SlotSet moving = keyspace.moving().slots();
        // What a move has left in slots of other nodes is deleted, and not opened for import.
        IntUnaryOperator keys =
                slot ->
                        moving.contains(slot) && view.ownerOf(slot) != null
                                ? 0
                                : keyspace.slotSize(slot);
        for (ClusterCommand claim : LoadedSlots.claims(view, keys)) {
            LOG.warn("keys were loaded of slots that are not mine claim={}", claim);
            if (seat.execute(claim) instanceof CommandResult.Refused(String text)) {
                LOG.error("claim of slots refused reason=\"{}\" claim={}", text, claim);
            }
        }
    }

    /// Hands the history of the loaded data set to replication, which needs to know the node's role.
    private void restore(boolean asPrimary) {
        saved.ifPresent(cut -> replication.restore(cut, asPrimary));
        saved = Optional.empty();
    }

    /// Tells the bus where replication stands. Called once per tick, and when any of it has changed.
    @Override
    public void report() {
        ClusterMember seat = member;
        if (seat == null) {
            return;
        }
        NodeId following = primary;
        if (following == null) {
            seat.report(HostStatus.primary(replication.log().offset()));
            return;
        }
        HostStatus.Link link = link();
        seat.report(
                new HostStatus(
                        replication.dataOffset(),
                        following,
                        link,
                        link == HostStatus.Link.UP
                                ? replication.linkHeardMs()
                                : replication.linkDownSinceMs(),
                        !keyspace.moving().slots().isEmpty()));
    }

    private HostStatus.Link link() {
        if (replication.linkState() == LinkState.CONNECTED) {
            return HostStatus.Link.UP;
        }
        if (!replication.hasData()) {
            return HostStatus.Link.NO_DATA;
        }
        return replication.linkDownSinceMs() == Replication.NEVER_UP
                ? HostStatus.Link.NEVER_SYNCED
                : HostStatus.Link.DOWN;
    }

    @Override
    public void submit(Runnable task) {
        loop.submit(() -> {
            loop.turn();
            task.run();
        });
    }

    @Override
    public void submitAfter(long delayMs, Runnable task) {
        loop.submitAfter(delayMs, task);
    }

    @Override
    public void viewChanged(ClusterView view) {
        ClusterMember seat = member;
        slotsChanged(seat == null ? view : seat.view());
        slotMoves.look();
        retryHeld.run();
    }

    @SuppressWarnings("ReferenceEquality") // Consecutive views share what did not change.
    private void slotsChanged(ClusterView latest) {
        NodeView source = latest.myPrimary();
        SlotSet slots = (source == null ? latest.me() : source).slots();
        if (slots != served) {
            served = slots;
            pubSub.keepShardChannels(slots::contains);
            // Who has read a key hears of its changes from its new owner, after having read it
            // there.
            tracking.left(key -> !slots.contains(slotOf(key)));
        }
    }

    private static int slotOf(byte[] key) {
        return NativeCopy.with(key, address -> KeySlot.of(address, key.length));
    }

    @Override
    public void replicateFrom(NodeId newPrimary, String ip, int port, boolean fullSync) {
        LOG.info(
                "replicating from node={} addr={}:{} full_sync={}", newPrimary, ip, port, fullSync);
        primary = newPrimary;
        restore(false);
        replication.follow(newPrimary, ip, port, !fullSync);
        report();
        retryHeld.run();
    }

    @Override
    public void becomePrimary() {
        LOG.info("promoted by the cluster offset={}", replication.log().offset());
        primary = null;
        restore(true);
        replication.promote();
        report();
        retryHeld.run();
    }

    @Override
    public void emptyDatabase() {
        flush.run();
    }

    @Override
    public void takingOver() {
        reportUntil(loop.nowMs() + TAKING_OVER_MS_MAX);
    }

    private void reportUntil(long deadlineMs) {
        ClusterMember seat = member;
        if (seat == null || primary == null || loop.nowMs() >= deadlineMs) {
            return;
        }
        report();
        seat.bus().statusChanged();
        loop.timer(TAKING_OVER_REPORT_MS, () -> reportUntil(deadlineMs));
    }

    @Override
    public void pauseWrites(long untilMs) {
        ClusterMember seat = member;
        if (seat == null) {
            return;
        }
        guards.pauseWrites(untilMs);
        replication.pauseWrites(true);
        seat.bus().writesPaused(replication.log().offset());
        report();
    }

    @Override
    public void resumeWrites() {
        guards.pauseWrites(0);
        replication.pauseWrites(false);
        retryHeld.run();
    }

    @Override
    public void dropSlotKeys(SlotSet slots) {
        slotMoves.lost(slots);
    }

    @Override
    public void deliver(boolean sharded, PublishBody body) {
        pubSub.publish(sharded ? Kind.SHARD_CHANNEL : Kind.CHANNEL, body.channel(), body.payload());
    }

    @Override
    public void busFailed(Throwable cause) {
        LOG.error("cluster bus has stopped, so the node stops", cause);
        stop.run();
    }
}
