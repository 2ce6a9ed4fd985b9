// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.log;

/// How far a reader of the log may lag: `client-output-buffer-limit replica <hard> <soft> <soft seconds>`, and `repl-spill-limit`.
///
/// @param hardBytes how much the log may keep in memory for a [LogReader], beyond the backlog; 0 for no limit
/// @param lastingBytes the same for longer than a large write needs to reach the disk or the replica; 0 for no limit
/// @param softBytes a replica that lags more is dropped when it has read nothing for `softMs`; 0 for no limit
/// @param spillBytes how far a replica may lag if its log is on disk; 0 to use no disk
/// @param borrowingBytes replaces `hardBytes` and `lastingBytes` while the node has free memory; 0 for no limit
public record LogReaderLimit(
        long hardBytes,
        long lastingBytes,
        long softBytes,
        long softMs,
        long spillBytes,
        long borrowingBytes) {
    /// The default for replicas.
    public static final LogReaderLimit REPLICA =
            new LogReaderLimit(256L << 20, 0, 64L << 20, 60_000, 4L << 30);

    /// Never overrun: the reader's owner makes sure that not too much piles up.
    public static final LogReaderLimit NONE = new LogReaderLimit(0, 0, 0, 0, 0);

    /// A limit that free memory does not raise.
    public LogReaderLimit(
            long hardBytes, long lastingBytes, long softBytes, long softMs, long spillBytes) {
        this(hardBytes, lastingBytes, softBytes, softMs, spillBytes, hardBytes);
    }

    boolean overBorrowing(long lagBytes, long backlogBytes) {
        return borrowingBytes > 0 && lagBytes - backlogBytes > borrowingBytes;
    }

    public boolean overHard(long lagBytes, long backlogBytes) {
        return hardBytes > 0 && lagBytes - backlogBytes > hardBytes;
    }
}
