// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;

/// A part of a stream that is read from a file or comes from another node. The parts come in this order: nodes, then facts, then
/// for each group its pending deliveries, its consumers, and which delivery belongs to which consumer.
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
    /// @param ms of the node's id, which is higher than the ids of the nodes before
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
}
