// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

/// How far a [LogReader] may lag: `client-output-buffer-limit replica <hard> <soft> <soft
/// seconds>`.
///
/// @param hardBytes a reader that is further behind is overrun at once; 0 for no limit. The size of the backlog counts instead if
///     it is larger, because that much is kept anyway.
/// @param softBytes a reader that is further behind for `softMs` without a break is overrun; 0 for no limit
/// @param softMs how long a reader may stay above `softBytes`
public record LogReaderLimit(long hardBytes, long softBytes, long softMs) {
    /// Redis's default for replicas.
    public static final LogReaderLimit REPLICA = new LogReaderLimit(256L << 20, 64L << 20, 60_000);

    /// Never overrun: the reader's owner makes sure that not too much piles up.
    public static final LogReaderLimit NONE = new LogReaderLimit(0, 0, 0);

    boolean overHard(long lag, long backlogBytes) {
        return hardBytes > 0 && lag > Math.max(hardBytes, backlogBytes);
    }

    boolean overSoft(long lag) {
        return softBytes > 0 && lag > softBytes;
    }
}
