// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

/// Bits that concern one message, not its sender (`mflags[0]` and `mflags[1]` of the header).
public record MessageFlags(int bits) {
    /// The sending primary has paused writes for a manual failover; its offset does not advance.
    public static final int PAUSED = 1;

    /// In a vote request: vote even though the primary is up. In a FAIL message of a primary about
    /// itself: the receiver is to replace it.
    public static final int FORCE_ACK = 1 << 1;

    /// The sender understands extensions, and may have attached some.
    public static final int EXT_DATA = 1 << 2;

    /// The sender counts all nodes as voters, not only the primaries with slots. Only Dunlin sets this bit.
    public static final int ALL_VOTE = 1 << 3;

    /// The sender is in the in-sync set of a lossless shard, as far as it knows. Only Dunlin sets this bit.
    public static final int IN_SYNC = 1 << 4;

    /// The sender understands [KeeperMessage]. Only Dunlin sets this bit.
    public static final int KEEPER = 1 << 5;

    /// The sender is a primary that has restarted and does not serve yet. Only Dunlin sets this
    /// bit.
    public static final int RECOVERING = 1 << 6;

    /// The sender's lease is the short one. Only Dunlin sets this bit; other servers ignore it.
    public static final int SHORT_LEASE = 1 << 7;

    /// The sender is a lossless primary, and the offset in its header is committed. Only Dunlin sets this bit; other servers ignore its byte.
    public static final int COMMITTED = 1 << 11;

    /// The sender's disk hangs or refuses writes. Only Dunlin sets this bit; other servers ignore its byte.
    public static final int DISK_STUCK = 1 << 12;

    /// The sender has the JSON type. A node of 1.3.0 refuses JSON writes while a Dunlin peer omits it.
    /// Only Dunlin sets this bit; other servers ignore its byte.
    public static final int JSON = 1 << 13;

    /// In an answer: an operator has declared the receiver lost. Only Dunlin sets this bit; other servers ignore its byte.
    public static final int LOST = 1 << 14;

    /// The sender understands the short heartbeats of [LinkCodec]. Only Dunlin sets this bit; other servers ignore its byte.
    public static final int SHORT_HEARTBEATS = 1 << 15;

    public static final MessageFlags NONE = new MessageFlags(0);

    /// Keeps only the bits that are defined here.
    public MessageFlags {
        bits &=
                PAUSED
                        | FORCE_ACK
                        | EXT_DATA
                        | ALL_VOTE
                        | IN_SYNC
                        | KEEPER
                        | RECOVERING
                        | SHORT_LEASE
                        | COMMITTED
                        | DISK_STUCK
                        | JSON
                        | LOST
                        | SHORT_HEARTBEATS;
    }

    public boolean has(int mask) {
        return (bits & mask) != 0;
    }

    public MessageFlags with(int mask) {
        return (bits | mask) == bits ? this : new MessageFlags(bits | mask);
    }

    public boolean isPaused() {
        return has(PAUSED);
    }

    public boolean isForceAck() {
        return has(FORCE_ACK);
    }

    public boolean hasExtData() {
        return has(EXT_DATA);
    }
}
