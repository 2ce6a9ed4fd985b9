// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;

/// A part of a stream that is read from a file or comes from another node. The parts come in this order: nodes, then facts, then
/// for each group its pending deliveries, its consumers, which delivery belongs to which consumer, and which belong to none. The settings, ids and
/// counters of XADD IDMP come last.
///
/// Each part can be processed on its own, and only a node can be large ([Blob]). The arrays belong to the receiver of the part.
@SuppressWarnings("ArrayRecordComponent") // See the interface.
public sealed interface StreamPart {
    /// How many pending deliveries or ids one part has at most.
    int IDS_MAX = 256;

    /// {@return about how many bytes it takes in memory}
    long bytes();

    /// The entries of one node, which have been checked.
    ///
    /// @param ms of the node's id; nodes and entries can be out of order in a stream that needs a [Repair]
    record Node(long ms, long seq, Blob listpack) implements StreamPart {
        @Override
        public long bytes() {
            return listpack.bytes();
        }
    }

    /// What the stream stores about itself.
    ///
    /// @param complete false when the file's format is too old to have more than length and last id
    record Facts(
            long length,
            long lastMs,
            long lastSeq,
            boolean complete,
            long firstMs,
            long firstSeq,
            long maxDeletedMs,
            long maxDeletedSeq,
            long entriesAdded)
            implements StreamPart {
        @Override
        public long bytes() {
            return 0;
        }
    }

    /// A consumer group.
    ///
    /// @param complete false when the file's format is too old to have `entriesRead`
    record Group(byte[] name, long lastMs, long lastSeq, boolean complete, long entriesRead)
            implements StreamPart {
        @Override
        public long bytes() {
            return name.length;
        }
    }

    /// Pending deliveries of a group.
    ///
    /// @param ids two longs each, in ascending order
    record Pending(byte[] group, long[] ids, long[] deliveredMs, long[] deliveries)
            implements StreamPart {
        @Override
        public long bytes() {
            return group.length + 32L * deliveredMs.length;
        }
    }

    /// A consumer.
    record Consumer(byte[] group, byte[] name, long seenMs, long activeMs) implements StreamPart {
        @Override
        public long bytes() {
            return (long) group.length + name.length;
        }
    }

    /// Which of a group's pending deliveries belong to a consumer.
    ///
    /// @param ids two longs each
    record Owned(byte[] group, byte[] consumer, long[] ids) implements StreamPart {
        @Override
        public long bytes() {
            return (long) group.length + consumer.length + 8L * ids.length;
        }
    }

    /// Pending deliveries of a group that XNACK has released, in the order in which they will be claimed.
    ///
    /// @param ids two longs each
    record Released(byte[] group, long[] ids) implements StreamPart {
        @Override
        public long bytes() {
            return group.length + 8L * ids.length;
        }
    }

    /// For how long a stream remembers the ids of XADD IDMP, and how many of each producer.
    record IdempotencyLimits(int durationSeconds, int idsMax) implements StreamPart {
        public static final int DURATION_SECONDS_MAX = 86_400;
        public static final int IDS_PER_PRODUCER_MAX = 10_000;

        /// What Redis and Dunlin have unless they are configured otherwise.
        public static final IdempotencyLimits DEFAULT = new IdempotencyLimits(100, 100);

        @Override
        public long bytes() {
            return 0;
        }
    }

    /// An id that a producer has used, and the entry that was added with it. The oldest id of a producer comes first.
    record IdempotentId(byte[] producer, byte[] id, long ms, long seq) implements StreamPart {
        @Override
        public long bytes() {
            return (long) producer.length + id.length;
        }
    }

    /// How many idempotent ids were ever added, and how many duplicates were seen.
    record IdempotencyCounts(long added, long duplicates) implements StreamPart {
        @Override
        public long bytes() {
            return 0;
        }
    }
}
