// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.engine.membership.NumericAddress;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.HistoryStamp;
import dev.dunlin.clusterbus.model.InternalSecret;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.wire.ext.HistoryExt;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What the engine knows about one node; this node has such an entry too.
///
/// Nodes are compared by identity and ordered by id. Roles, slots and membership are changed only
/// through [ClusterTable] and [dev.dunlin.clusterbus.engine.membership.Roles], which keep both ends of each relation consistent. Invariant:
/// exactly one of PRIMARY and REPLICA is set; `primary` is null for a primary.
public final class Node implements Comparable<Node> {
    /// Far more than a replica in sync needs for what its primary has just written.
    private static final long SETTLED_MS = 100;

    private static final int CAPABILITIES =
            NodeFlags.EXTENSIONS_SUPPORTED | NodeFlags.LIGHT_PUBLISH;

    private NodeId id;
    private int flags;
    public NodeAddress address;
    public @Nullable String humanNodename;

    /// What a Redis 8 node has announced last; never saved.
    public @Nullable InternalSecret internalSecret;

    /// Until when it counts as a new member, which is told of other nodes at once.
    public long newUntilMs;

    /// Whether it has become a member by a handshake with us, so that the other nodes depend on us to hear of it.
    public boolean metByUs;

    /// Announced by the node, or else that of its primary, or else generated.
    private ShardId shardId;

    public final long createdMs;

    /// The epoch of this node's own claims. A replica keeps the last one it had as a primary; for
    /// its claims see [#claimEpoch].
    public long configEpoch;

    public @Nullable Node primary;
    public final TreeSet<Node> replicas = new TreeSet<>();

    /// Only while the slots are being changed; otherwise `slotSet` has them.
    private SlotSet.@Nullable Builder slotBits;

    private int slotCount;
    private @Nullable SlotSet slotSet = SlotSet.EMPTY;

    /// When we sent the ping that is still unanswered, 0 when there is none. Kept across
    /// reconnects.
    public long pingSentMs;

    public long pongReceivedMs;

    /// When its last message of any kind arrived.
    public long dataReceivedMs;

    public long failedAtMs;

    /// Since when it has been PFAIL or FAIL for us without a break, 0 if it is not.
    public long downSinceMs;

    /// When we last cleared its PFAIL or FAIL.
    public long recoveredAtMs;

    /// Failure reports of other primaries, by reporter, with the time of the last report.
    public final TreeMap<NodeId, Long> failureReports = new TreeMap<>();

    /// What it has written, or processed if it is a replica, as its last message said.
    public long offset;

    public long offsetReceivedMs;

    /// What its last heartbeat said about that offset; null unless it is a Dunlin replica of our
    /// shard.
    public @Nullable HistoryExt history;

    /// What its last heartbeat said about its zone and machine. It is not stored.
    public Location location = Location.UNKNOWN;

    /// What its last heartbeat said about its further ports. It is not stored.
    public ClientEndpoints endpoints = ClientEndpoints.NONE;

    /// What its last heartbeat said about its stored configuration, and when. They are not stored.
    public @Nullable ConfigurationStamp configuration;

    public long announcedMs;

    /// Whether its last heartbeat named any slots, as its own or as those of its primary.
    public boolean claimsSlots;

    /// When it last answered a ping of ours, 0 if it has not since we started.
    public long answeredMs;

    /// Since when its headers say that it has restarted and does not serve yet, 0 if they do not.
    public long recoveringSinceMs;

    /// Whether it has declared itself failed since we last confirmed its lease.
    public boolean leaseReleased;

    /// When it last declared itself failed.
    public long declaredFailedMs;

    /// Whether it is our primary and has named us as the replica with the newest data.
    public boolean nominatedUs;

    /// The offset of a message that came at least [#SETTLED_MS] before the last one. A replica that
    /// is in sync has this much.
    public long settledOffset;

    private long laterOffset;
    private long laterMs;

    /// Since when this primary has slots and no working replica, 0 if it has one.
    public long orphanedSinceMs;

    /// When we last voted for a replica of this primary, not counting repeated votes, and for which
    /// one. 0 and null when there is no such vote, or it is settled.
    public long votedAtMs;

    public @Nullable NodeId votedFor;

    /// The epoch of that vote, or of its last repetition.
    public long votedEpoch;

    /// Until when that vote can still win an election.
    public long voteMayWinUntilMs;

    public @Nullable Link outbound;
    public @Nullable Link inbound;

    /// Send time of the newest ping whose answer confirmed our lease.
    public long confirmedSentMs;

    /// Send time of the newest ping that it answered without saying that we have failed.
    public long answeredSentMs;

    /// When we last answered its ping with an answer that confirms its lease.
    public long lastConfirmedMs;

    /// Whether its last message said that it has the short lease; see [dev.dunlin.clusterbus.engine.EngineConfig#leaseMsOf].
    public boolean shortLease;

    /// The voters that its last message as a primary named; null if there was none.
    public @Nullable VoterSet voterSet;

    /// Whether its last message said that it can be a keeper.
    public boolean isKeeperCapable;

    /// Whether its last message said that it is in the in-sync set of its shard.
    public boolean isInSync;

    /// What we last sent it about the record of our shard, and what it has answered since we connected.
    public @Nullable KeptRecord sentRecord;

    public @Nullable KeptRecord confirmedRecord;

    /// When we last sent it a PING.
    public long lastPingMs;

    /// When we last sent it a complete gossip section.
    public long fullGossipSentMs;

    /// How many connects in a row were refused.
    public int refusedConnects;

    public long lastRefusedMs;
    public long lastConnectMs;

    /// Whether the last links to it were ended by its side.
    public boolean linksEndedByPeer;

    /// Whether its headers say that it has paused writes for a manual failover.
    public boolean paused;

    /// The address behind the name that this node announces in place of one. Null until the name is
    /// resolved, and for a node that announces an address.
    public @Nullable String resolvedIp;

    /// A trial connection to an address where it may be now; see [dev.dunlin.clusterbus.engine.membership.Lookups].
    public @Nullable Link trial;

    /// When its name was last looked up, 0 for never, and whether the answer is outstanding.
    public long lookedUpMs;

    public boolean lookupPending;

    /// Whether the last look-up found no address, so that this is logged only once.
    public boolean lookupFailed;

    /// How many addresses were tried, from which the next one is chosen.
    public int lookups;

    private @Nullable NodeView view;

    /// Called when its role, its health, its slots or its shard have changed.
    private Runnable onChange = () -> {};

    /// Nodes that it suspects, and of which we know that they have failed. Our next heartbeat tells it.
    public final TreeSet<Node> missedFailures = new TreeSet<>();

    public Node(NodeId id, ShardId shardId, int flags, NodeAddress address, long nowMs) {
        this.id = id;
        this.shardId = shardId;
        this.flags = flags;
        this.address = address;
        this.createdMs = nowMs;
    }

    public NodeId id() {
        return id;
    }

    /// Only for [ClusterTable], which is ordered by id.
    void rename(NodeId newId) {
        id = newId;
        view = null;
    }

    /// Only for [ClusterTable#add].
    void onChange(Runnable listener) {
        onChange = listener;
    }

    private void flagsChanged(int mask) {
        view = null;
        if ((mask & ~CAPABILITIES) != 0) {
            changed();
        }
    }

    private void changed() {
        view = null;
        onChange.run();
    }

    public ShardId shardId() {
        return shardId;
    }

    public void shardId(ShardId changed) {
        shardId = changed;
        onChange.run();
    }

    public int flags() {
        return flags;
    }

    public boolean has(int mask) {
        return (flags & mask) != 0;
    }

    /// {@return whether this changed anything}
    public boolean set(int mask) {
        if ((flags & mask) == mask) {
            return false;
        }
        flags |= mask;
        flagsChanged(mask);
        return true;
    }

    /// {@return whether this changed anything}
    public boolean clear(int mask) {
        if ((flags & mask) == 0) {
            return false;
        }
        flags &= ~mask;
        flagsChanged(mask);
        return true;
    }

    public boolean isMyself() {
        return has(NodeFlags.MYSELF);
    }

    public boolean isPrimary() {
        return has(NodeFlags.PRIMARY);
    }

    public boolean isReplica() {
        return has(NodeFlags.REPLICA);
    }

    public boolean inHandshake() {
        return has(NodeFlags.HANDSHAKE);
    }

    public boolean isFailed() {
        return has(NodeFlags.FAIL);
    }

    public boolean isSuspected() {
        return has(NodeFlags.PFAIL);
    }

    /// {@return whether it is a primary with slots}
    public boolean leadsSlots() {
        return isPrimary() && slotCount > 0;
    }

    /// {@return the primary of a replica if it is known, else the node itself}
    public Node head() {
        return primary == null ? this : primary;
    }

    /// {@return the epoch its slots are claimed under: its own, or its primary's}
    public long claimEpoch() {
        return isReplica() ? (primary == null ? 0 : primary.configEpoch) : configEpoch;
    }

    public int slotCount() {
        return slotCount;
    }

    public SlotSet slots() {
        if (slotSet == null) {
            slotSet = Objects.requireNonNull(slotBits).build();
            slotBits = null;
        }
        return slotSet;
    }

    /// Keeps `same` in place of its own slots if they are equal. That saves memory, and makes the next comparison quick.
    public void shareSlots(SlotSet same) {
        if (same.equals(slots())) {
            slotSet = same;
        }
    }

    private SlotSet.Builder changeSlots() {
        SlotSet.Builder bits = slotBits == null ? slots().toBuilder() : slotBits;
        slotBits = bits;
        slotSet = null;
        changed();
        return bits;
    }

    /// Only for [ClusterTable#bind] and [ClusterTable#unbind].
    void addSlot(int slot) {
        changeSlots().add(slot);
        slotCount++;
    }

    /// Only for [ClusterTable#bind] and [ClusterTable#unbind].
    void removeSlot(int slot) {
        changeSlots().remove(slot);
        slotCount--;
    }

    /// Records the replication offset from its message.
    public void heardOffset(long newOffset, long nowMs) {
        offset = newOffset;
        offsetReceivedMs = nowMs;
        if (nowMs - laterMs >= SETTLED_MS) {
            settledOffset = laterOffset;
            laterOffset = newOffset;
            laterMs = nowMs;
        }
    }

    public DataPosition position() {
        return new DataPosition(
                history == null ? HistoryStamp.UNKNOWN.epoch() : history.epoch(), offset);
    }

    /// {@return whether its process is known to be gone: nothing listens at its address, or another
    /// node does}
    public boolean isGone() {
        return refusedConnects > 0 || has(NodeFlags.NOADDR);
    }

    /// Forgets our vote for a replica of this primary, because it can no longer matter.
    public void settleVote() {
        votedFor = null;
        votedAtMs = 0;
        voteMayWinUntilMs = 0;
    }

    /// {@return the numeric address to connect to, null when it is not known}
    public @Nullable String dialIp() {
        String ip = address.ip();
        if (ip.isEmpty()) {
            return null;
        }
        return NumericAddress.isName(ip) ? resolvedIp : ip;
    }

    /// {@return the name that leads to this node, null when it announces none}
    public @Nullable String lookupName() {
        if (NumericAddress.isName(address.ip())) {
            return address.ip();
        }
        String hostname = address.hostname();
        return hostname != null && NumericAddress.isName(hostname) ? hostname : null;
    }

    public boolean linked() {
        return outbound != null && outbound.open;
    }

    /// {@return replicas that are neither suspected nor failed}
    public int workingReplicas() {
        int count = 0;
        for (Node replica : replicas) {
            if (!replica.has(NodeFlags.PFAIL | NodeFlags.FAIL)) {
                count++;
            }
        }
        return count;
    }

    public void touch() {
        view = null;
    }

    public boolean viewStale() {
        return view == null;
    }

    public NodeView view() {
        if (view == null) {
            view =
                    new NodeView(
                            id,
                            shownAddress(),
                            humanNodename,
                            shardId,
                            NodeFlags.of(flags),
                            primary == null ? null : primary.id,
                            pingSentMs,
                            pongReceivedMs,
                            claimEpoch(),
                            slots(),
                            offset,
                            failureReports.size(),
                            outbound != null && outbound.open ? outbound.createdMs : 0,
                            inbound != null ? inbound.createdMs : 0,
                            internalSecret,
                            endpoints,
                            configuration,
                            announcedMs);
        }
        return view;
    }

    /// A node without an address is shown as Redis shows it. Its ports are kept for when it is
    /// found again.
    private NodeAddress shownAddress() {
        return has(NodeFlags.NOADDR) ? NodeAddress.NONE.withHostname(address.hostname()) : address;
    }

    @Override
    public int compareTo(Node other) {
        return id.compareTo(other.id);
    }

    @Override
    public String toString() {
        return id.value();
    }
}
