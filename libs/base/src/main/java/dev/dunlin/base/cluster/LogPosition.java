// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

/// A place in a replication log.
///
/// @param history the replication id
public record LogPosition(String history, long offset) {
    public static LogPosition parse(String text) {
        String[] parts = Fields.split(text, "@", 2);
        return new LogPosition(parts[0], Long.parseLong(parts[1]));
    }

    /// {@return how new data that ends here is, compared with other data of its shard}
    public DataPosition inShard() {
        return new DataPosition(stamp().epoch(), offset);
    }

    /// {@return whether [#inShard] says which of the two is later} A restart begins a history in the same epoch, and may repeat offsets.
    public boolean isComparableWith(LogPosition other) {
        HistoryStamp mine = stamp();
        HistoryStamp theirs = other.stamp();
        return history.equals(other.history)
                || (mine.shard() == theirs.shard()
                        && Math.min(mine.epoch(), theirs.epoch()) >= 0
                        && mine.epoch() != theirs.epoch());
    }

    private HistoryStamp stamp() {
        return history.matches("[0-9a-f]{40}")
                ? HistoryStamp.ofReplicationId(history)
                : HistoryStamp.UNKNOWN;
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return history + "@" + offset;
    }

    @Override
    public String toString() {
        return encode();
    }
}
