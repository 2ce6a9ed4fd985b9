// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;

/// How the parts of a stream are laid out in native memory.
///
/// ```
/// stream     0                12      16       20       28        44         60               76              84            88
/// (an        | chain of nodes | index | groups | length | last id | first id | max deleted id | entries added | idempotency | released |
///  entry's
///  value)      in order         IdTree: table, 0 when there never was one                                       IdempotentIds, of all groups
///                               id -> node                                                                      or 0
///
/// group      0         16             24        28          32           36            in the table of groups; the key is its name
///            | last id | entries read | pending | consumers | idle order | last turn |
///                                       IdTree:   table       IdTree, or 0
///                                       id -> delivery
///
/// consumer   0           8             16                                              in the table of consumers; the key is its name
///            | seen time | active time | pending |
///
/// delivery   0               8                16         20
///            | delivery time | delivery count | consumer | turn |                      in its group's tree, and in its consumer's
/// ```
///
/// An id is two longs: milliseconds and sequence. Groups and consumers never change their size, so they never move. A turn is a number that
/// orders the deliveries of one millisecond.
///
/// Thread: stateless; streams belong to the node's loop.
public final class StreamLayout {
    public static final int STREAM_BYTES = 92;
    public static final int GROUP_BYTES = 40;
    public static final int CONSUMER_BYTES = 20;
    public static final int DELIVERY_BYTES = 24;

    // Of a stream
    public static final int INDEX = 12;
    public static final int GROUPS = 16;
    public static final int LENGTH = 20;
    public static final int LAST_ID = 28;
    public static final int FIRST_ID = 44;
    public static final int MAX_DELETED_ID = 60;
    public static final int ENTRIES_ADDED = 76;
    public static final int IDEMPOTENCY = 84;
    public static final int RELEASED = 88;

    // Of a group
    public static final int GROUP_LAST_ID = 0;
    public static final int ENTRIES_READ = 16;
    public static final int GROUP_PENDING = 24;
    public static final int CONSUMERS = 28;
    public static final int IDLE_ORDER = 32;
    public static final int LAST_TURN = 36;

    // Of a consumer
    public static final int SEEN_TIME = 0;
    public static final int ACTIVE_TIME = 8;
    public static final int CONSUMER_PENDING = 16;

    // Of a delivery
    public static final int DELIVERY_TIME = 0;
    public static final int DELIVERY_COUNT = 8;
    public static final int DELIVERY_CONSUMER = 16;
    public static final int DELIVERY_TURN = 20;

    /// Offset of an id's sequence from its milliseconds.
    public static final int SEQUENCE = 8;

    private StreamLayout() {}

    /// {@return the upper half of the id that a node's content begins with}
    static long nodeMs(long content) {
        return Long.reverseBytes(Memory.getLong(content));
    }

    static long nodeSeq(long content) {
        return Long.reverseBytes(Memory.getLong(content + SEQUENCE));
    }

    /// {@return the tree of nodes of the stream whose value is at `stream`}
    public static int index(long stream) {
        return Memory.getInt(stream + INDEX);
    }

    /// {@return the table of groups, or [dev.dunlin.store.offheap.Allocator#NULL]}
    public static int groups(long stream) {
        return Memory.getInt(stream + GROUPS);
    }

    /// {@return the stream's state in [IdempotentIds], or [dev.dunlin.store.offheap.Allocator#NULL]}
    public static int idempotency(long stream) {
        return Memory.getInt(stream + IDEMPOTENCY);
    }

    /// {@return how many pending entries of all groups XNACK has released}
    public static int released(long stream) {
        return Memory.getInt(stream + RELEASED);
    }
}
