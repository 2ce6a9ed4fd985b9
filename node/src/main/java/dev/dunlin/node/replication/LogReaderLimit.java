// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

/// How far a reader of the log may lag: `client-output-buffer-limit replica <hard> <soft> <soft seconds>`, and `repl-spill-limit`.
///
/// @param hardBytes how much the log may keep in memory for a [LogReader], beyond the backlog; 0 for no limit
/// @param lastingBytes the same for longer than a large write needs to reach the disk or the replica; 0 for no limit
/// @param softBytes a replica that lags more is dropped when it has read nothing for `softMs`; 0 for no limit
/// @param spillBytes how far a replica may lag if its log is on disk; 0 to use no disk
public record LogReaderLimit(
        long hardBytes, long lastingBytes, long softBytes, long softMs, long spillBytes) {
    /// The default for replicas.
    public static final LogReaderLimit REPLICA =
            new LogReaderLimit(256L << 20, 0, 64L << 20, 60_000, 4L << 30);

    /// Never overrun: the reader's owner makes sure that not too much piles up.
    public static final LogReaderLimit NONE = new LogReaderLimit(0, 0, 0, 0, 0);

    boolean overHard(long lagBytes, long backlogBytes) {
        return hardBytes > 0 && lagBytes - backlogBytes > hardBytes;
    }
}
