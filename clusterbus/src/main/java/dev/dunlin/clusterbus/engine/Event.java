// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.PublishBody;
import java.util.List;

/// What the outside world tells the engine.
///
/// `nowMs` is Unix time in milliseconds by a clock that never goes back and does not jump: the wall
/// clock at start plus what the monotonic clock (one that keeps running while the machine is
/// suspended) has counted since.
public sealed interface Event {
    long nowMs();

    /// Time has passed. Due every [EngineConfig#tickIntervalMs]; a late tick is safe, but delays
    /// what is due.
    record Tick(long nowMs) implements Event {}

    /// A peer opened a connection to our bus port.
    ///
    /// @param peerIp numeric address of the other end
    /// @param localIp numeric address of our end, from which we learn the address that other nodes
    ///     use for us
    record Accepted(LinkId link, String peerIp, String localIp, long nowMs) implements Event {}

    /// A connection asked for with [Effect.Connect] is open.
    record Connected(LinkId link, long nowMs) implements Event {}

    /// A connection asked for with [Effect.Connect] did not open.
    ///
    /// @param refused whether the other machine answered that nothing listens on that port, as
    ///     opposed to silence
    record ConnectFailed(LinkId link, boolean refused, long nowMs) implements Event {}

    /// An open connection ended, and not by [Effect.Disconnect].
    ///
    /// @param byPeer whether the other end closed or reset it, as opposed to a timeout or a limit
    ///     of ours
    record LinkClosed(LinkId link, boolean byPeer, long nowMs) implements Event {}

    /// A whole, well-formed message arrived. Messages of one link arrive in the order they were
    /// sent.
    record Received(LinkId link, BusMessage message, long nowMs) implements Event {}

    /// A client issued a CLUSTER command; exactly one [Effect.Answer] with this `token` follows when
    /// all changes so far are saved.
    record CommandIssued(long token, ClusterCommand command, long nowMs) implements Event {}

    /// A client published a message. The host itself delivers it to local subscribers.
    record PublishRequested(boolean sharded, PublishBody body, long nowMs) implements Event {}

    /// The replication status. Due with every tick, and at once when a replica's offset moves
    /// during a manual failover.
    record HostReported(HostStatus status, long nowMs) implements Event {}

    /// The state of lossless mode. Due before the first tick, with every tick, and at once when the incarnation changes.
    record InSyncReported(InSyncStatus status, long nowMs) implements Event {}

    /// The version of the host's stored configuration. Due before the first tick, and when it has changed.
    record ConfigurationStored(ConfigurationStamp stamp, long nowMs) implements Event {}

    /// Writes are paused, as asked for with [Effect.PauseWrites], and the replication offset stays
    /// at `offset`.
    record WritesPaused(long offset, long nowMs) implements Event {}

    /// The answer to [Effect.LookUp].
    ///
    /// @param ips numeric addresses in the resolver's order, empty when there is none, or none came
    ///     in time
    record AddressesFound(NodeId node, String name, List<String> ips, long nowMs) implements Event {
        public AddressesFound {
            ips = List.copyOf(ips);
        }
    }

    /// The data set has keys in these slots, not counting those of whole-slot migrations. Due when
    /// the node begins to be a primary.
    record KeysFound(SlotSet slots, long nowMs) implements Event {}

    /// Settings were changed at run time.
    record ConfigChanged(EngineConfig config, long nowMs) implements Event {}

    /// The last [Effect.Persist] or [Effect.TestDisk] is complete.
    record Saved(long nowMs) implements Event {}

    /// The data loop has not polled its sockets for longer than the node timeout: the node stops
    /// answering on the bus, so that a replica takes over.
    record HostStalled(long nowMs) implements Event {}

    /// The stall has lasted for another fifth of the node timeout, while the bus was running.
    record HostStuck(long nowMs) implements Event {}

    /// The data loop has resumed, or the host found out that it was frozen: the lease must be
    /// confirmed again.
    record HostResumed(long nowMs) implements Event {}
}
