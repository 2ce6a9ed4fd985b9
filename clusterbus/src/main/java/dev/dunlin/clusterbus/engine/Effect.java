// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.PublishBody;

/// An action that the engine requests, to be carried out in the order of the list.
///
/// Within one step the order is: [Persist] if there is one, [PromoteSelf] or [BeginHistory], the
/// view, other effects on the data set, links and messages, then deliveries and answers. An effect
/// that needs a saved state comes in the step of that [Event.Saved].
public sealed interface Effect {

    /// Begin to write nodes.conf, and report [Event.Saved] at the end. No other one comes before that.
    ///
    /// @param fsync whether to force it to the disk too, so that a crash cannot undo a vote or a
    ///     promotion
    record Persist(PersistedState state, boolean fsync) implements Effect {}

    /// Begin to sync something without a change, and report [Event.Saved] at the end, as for a [Persist].
    record TestDisk() implements Effect {}

    /// Open a connection. Exactly one [Event.Connected] or [Event.ConnectFailed] follows unless it
    /// is disconnected first.
    record Connect(LinkId link, NodeId node, String ip, int busPort) implements Effect {}

    /// Look up the addresses of `name`, which `node` has announced. Exactly one
    /// [Event.AddressesFound] follows, whatever happens.
    record LookUp(NodeId node, String name) implements Effect {}

    /// Close a connection, open or still connecting. No event about it follows.
    record Disconnect(LinkId link) implements Effect {}

    /// Send on this link and on no other; on an inbound one the message is an answer. When the link
    /// is gone or its buffer is full, the message is lost: nothing is queued for the next
    /// connection.
    record Send(LinkId link, BusMessage message) implements Effect {}

    /// Replace the view that the data loop reads.
    ///
    /// @param onlyTimes whether only times, offsets and counters are new, so that the data loop need not wake up
    record PublishView(ClusterView view, boolean onlyTimes) implements Effect {}

    /// Become a replica of `primary`, whatever the node was before.
    ///
    /// @param fullSync whether a partial synchronisation must not be tried, because the node has
    ///     the data of another shard
    record ReplicateFrom(NodeId primary, NodeAddress address, boolean fullSync) implements Effect {}

    /// Become a primary: stop replicating, keep the data, start a new replication id with the old
    /// one as secondary.
    record PromoteSelf(HistoryStamp stamp) implements Effect {}

    /// Stay a primary, and start a new replication id with the old one as secondary. A node that
    /// starts as a primary must not change its data or feed replicas before this.
    record BeginHistory(HistoryStamp stamp) implements Effect {}

    /// Remove every key (CLUSTER RESET of a replica).
    record EmptyDatabase() implements Effect {}

    /// Hold writes, and everything that can move the replication offset (expiry, eviction,
    /// keep-alive), until this time or [ResumeWrites]; then report [Event.WritesPaused].
    record PauseWrites(long untilMs) implements Effect {}

    /// Report ([Event.HostReported]) as soon as replication has reached this offset, not with the
    /// next tick: a primary holds its writes until then. The report is not needed after `untilMs`.
    record AwaitOffset(long offset, long untilMs) implements Effect {}

    /// End the pause.
    record ResumeWrites() implements Effect {}

    /// Delete all keys in `slots`, which now belong to another node, and pass the deletions on to
    /// replicas and the AOF. Keys that no migration has copied are set aside first.
    record DropSlotKeys(SlotSet slots) implements Effect {}

    /// Deliver a message from another node to the local subscribers.
    record Deliver(boolean sharded, PublishBody body) implements Effect {}

    /// The result of the command with this token.
    record Answer(long token, CommandResult result) implements Effect {}

    /// Something for the log: a fixed phrase, then logfmt.
    record Note(Severity severity, String text) implements Effect {}

    /// The log level of a [Note].
    enum Severity {
        DEBUG,
        INFO,
        WARN
    }
}
