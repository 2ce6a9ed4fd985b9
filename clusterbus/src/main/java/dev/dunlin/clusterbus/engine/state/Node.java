// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What the engine knows about one node; this node has such an entry too.
///
/// Nodes are compared by identity and ordered by id. Roles, slots and membership are changed only
/// through [ClusterTable] and `Roles`, which keep both ends of each relation consistent. Invariant:
/// exactly one of PRIMARY and REPLICA is set; `primary` is null for a primary.
public final class Node implements Comparable<Node> {

    private static final int CAPABILITIES =
            NodeFlags.EXTENSIONS_SUPPORTED | NodeFlags.LIGHT_PUBLISH;

    private NodeId id;
    private int flags;
    public NodeAddress address;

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

    // Each rule has its own state. ArchitectureTest says which package may assign its fields.
    public final PeerPings pings = new PeerPings();
    public final PeerFailure failure = new PeerFailure();
    public final PeerLease lease = new PeerLease();
    public final PeerGrant grant = new PeerGrant();
    public final PeerVote vote = new PeerVote();
    public final PeerRestart restart = new PeerRestart();
    public final PeerLinks links = new PeerLinks();
    public final PeerLookup lookup = new PeerLookup();
    public final PeerGossip gossip = new PeerGossip();
    public final PeerDetails details = new PeerDetails();
    public final PeerRecord record = new PeerRecord();
    public final PeerHeader header = new PeerHeader();

    private @Nullable NodeView view;

    /// Called when its role, its health, its slots or its shard have changed.
    private Runnable onChange = () -> {};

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
    void addSlots(SlotRange range) {
        changeSlots().add(range);
        slotCount += range.count();
    }

    /// Only for [ClusterTable#bind] and [ClusterTable#unbind].
    void removeSlots(SlotRange range) {
        changeSlots().remove(range);
        slotCount -= range.count();
    }

    public DataPosition position() {
        return new DataPosition(
                details.history == null ? HistoryStamp.UNKNOWN.epoch() : details.history.epoch(),
                header.offset);
    }

    /// {@return whether its process is known to be gone: nothing listens at its address, or another
    /// node does}
    public boolean isGone() {
        return links.refusedConnects > 0 || has(NodeFlags.NOADDR);
    }

    /// {@return the numeric address to connect to, null when it is not known}
    public @Nullable String dialIp() {
        String ip = address.ip();
        if (ip.isEmpty()) {
            return null;
        }
        return NumericAddress.isName(ip) ? lookup.resolvedIp : ip;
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
        return links.outbound != null && links.outbound.open;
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
                            details.humanNodename,
                            shardId,
                            NodeFlags.of(flags),
                            primary == null ? null : primary.id,
                            pings.pingSentMs,
                            pings.pongReceivedMs,
                            claimEpoch(),
                            slots(),
                            header.offset,
                            failure.reportCount(),
                            links.outbound != null && links.outbound.open
                                    ? links.outbound.createdMs
                                    : 0,
                            links.inbound != null ? links.inbound.createdMs : 0,
                            details.internalSecret,
                            details.endpoints,
                            details.configuration,
                            details.announcedMs,
                            details.replicates(),
                            details.size,
                            has(NodeFlags.NOADDR) ? lookup.lostAddress : null,
                            restart.position,
                            header.offsetIsCommitted,
                            details.log);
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
