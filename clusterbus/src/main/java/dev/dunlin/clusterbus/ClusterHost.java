// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.wire.PublishBody;

/// The data node, as its cluster bus sees it.
///
/// Thread: every method is called on the bus loop and must return at once: questions are answered
/// from volatile fields, and orders are passed to the data loop as messages, in the order they
/// arrive. An exception from any of them stops the bus.
public interface ClusterHost {
    /// {@return the replication status; asked for on every tick, and about the loaded data before
    /// the first}
    HostStatus status();

    /// {@return the state of lossless mode; asked for together with [#status]}
    InSyncStatus inSyncStatus();

    /// {@return the version of the stored configuration to announce; asked for together with [#status]}
    default ConfigurationStamp configuration() {
        return ConfigurationStamp.EMPTY;
    }

    /// {@return how long ago the data loop last polled its sockets} Tasks that it runs in between do not count.
    ///
    /// An idle loop must still run a turn periodically (ten times per node timeout is plenty). When
    /// this exceeds the node timeout, the node stops answering on the bus, so that others take
    /// over.
    long millisSinceLastTurn();

    /// [ClusterBus#view] has changed.
    ///
    /// @param onlyTimes whether only times, offsets and counters are new
    void viewChanged(ClusterView view, boolean onlyTimes);

    /// Become a replica of `primary`, whatever the node was before.
    ///
    /// @param fullSync whether a partial synchronisation must not be tried, because the node has
    ///     the data of another shard
    void replicateFrom(NodeId primary, NodeAddress address, boolean fullSync);

    /// Become a primary: stop replicating, keep the data, start a new replication id with the old
    /// one as secondary.
    void becomePrimary(HistoryStamp stamp);

    /// Stay a primary, and start a new replication id with the old one as secondary. A node that
    /// starts as a primary must not change its data or feed replicas before this.
    void beginHistory(HistoryStamp stamp);

    /// Remove every key.
    void emptyDatabase();

    /// Hold writes and everything else that can move the replication offset, then call
    /// [ClusterBus#writesPaused]. The pause ends with [#resumeWrites], or by itself at `untilMs` of
    /// [ClusterBus#clock].
    void pauseWrites(long untilMs);

    /// Call [ClusterBus#statusChanged] as soon as replication has reached `offset`; the primary
    /// holds its writes until then. Nobody waits for it after `untilMs` of [ClusterBus#clock].
    void awaitOffset(long offset, long untilMs);

    /// End the pause, if there is one.
    void resumeWrites();

    /// Delete all keys in `slots`, which now belong to another node, and pass the deletions on to
    /// replicas and the AOF.
    void dropSlotKeys(SlotSet slots);

    /// Deliver a message from another node to the local subscribers.
    void deliver(boolean sharded, PublishBody body);

    /// The bus has stopped permanently: nodes.conf cannot be written, or a bug was found. The node
    /// must stop serving.
    void busFailed(Throwable cause);
}
