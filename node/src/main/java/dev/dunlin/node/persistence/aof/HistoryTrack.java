// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.SnapshotCut;
import java.util.Optional;

/// Works out to which offset of which replication history an append-only file corresponds, while the file is read: that of the last
/// [HistoryMark], plus the bytes of the commands after it.
///
/// A node that starts from the file can then continue with its primary or its replicas from there, without a full sync.
///
/// Thread: the one that reads the files.
public final class HistoryTrack {
    private ReplicationId id = ReplicationId.NONE;
    private long offset;

    /// Up to where the bytes of the current file are part of `offset`.
    private long position;

    /// Whether commands count from here on. After a base they do not: another server may have written them, which marks nothing.
    private boolean marked;

    /// Whether a line of the current file is not where it was written. A later checksum line in its place ends that: the node has
    /// started from the edited file, and has marked the history with which it went on.
    private boolean shifted;

    private boolean edited;

    private final LogEnd logEnd = new LogEnd();

    /// Takes over what the base says of itself.
    public void base(SnapshotCut cut) {
        id = cut.id();
        offset = cut.offset();
        marked = false;
    }

    /// The commands of the next file begin at `start`.
    public void beginFile(long start) {
        position = start;
        edited |= shifted;
        logEnd.clear();
    }

    /// There is an annotation at `start`.
    ///
    /// @param text without its line feed
    public void annotation(long start, String text) {
        HistoryMark mark = HistoryMark.parse(text).orElse(null);
        if (mark == null) {
            count(start);
            offset += HistoryMark.gapBytes(text);
            if (AofChecksum.isLine(text)) {
                shifted = !AofChecksum.isInPlace(text, start);
            }
        } else {
            shifted |= mark.position() != start;
            // A SELECT directly before the mark is not in the stream, so it has not been counted.
            if (!mark.id().equals(id) || mark.offset() < offset) {
                logEnd.clear();
            }
            id = mark.id();
            offset = mark.offset();
            marked = true;
        }
        position = start + text.length() + 1;
    }

    /// The file is valid up to `end`.
    public void endFile(long end) {
        // A mark may be part of a transaction that is not complete.
        edited |= end < position;
        count(end);
    }

    private void count(long end) {
        if (end > position && !marked) {
            id = ReplicationId.NONE;
        }
        logEnd.add(position, offset, end - position);
        offset += end - position;
    }

    /// {@return the last commands of the current file}
    public LogEnd logEnd() {
        return logEnd;
    }

    /// {@return whether bytes were added to the current file or removed from it, and no node has continued it since}
    public boolean isShifted() {
        return shifted;
    }

    /// {@return the position in the history, or empty when it is not known}
    ///
    /// @param streamDb the database that the last command has left selected
    public Optional<SnapshotCut> cut(int streamDb) {
        return edited || shifted || id.equals(ReplicationId.NONE)
                ? Optional.empty()
                : Optional.of(new SnapshotCut(id, offset, streamDb));
    }
}
