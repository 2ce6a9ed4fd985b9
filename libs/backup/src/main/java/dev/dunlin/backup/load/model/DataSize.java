// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import dev.dunlin.backup.log.CommandText;
import java.util.List;
import java.util.Set;

/// The length of some commands, and a generous upper bound of the memory that they take in Dunlin or Redis. The bound shows that data
/// clearly fits; where it does not, the data is measured.
///
/// Pure. Thread: one at a time.
public final class DataSize {
    /// More than any server has, and small enough to be added up.
    private static final long UNBOUNDED = 1L << 48;

    /// For the entry of a key, an element or a pending delivery, with its indexes. Each of these takes at least one word.
    private static final int WORD_BYTES_MAX = 128;

    /// Allocators round a size up by at most this part.
    private static final int ROUNDING_PART = 4;

    /// Beyond that, a string that grows may get twice the room that it needs.
    private static final int GROWTH_MAX = 3;

    /// Redis needs most, compared with Dunlin, for tiny keys with a TTL and for large sets of short members.
    private static final int REDIS_FACTOR_MAX = 4;

    /// A payload can be compressed a hundredfold, and a JSON document is a tree that can be several times as large as its text.
    private static final int PAYLOAD_GROWTH_MAX = 1024;

    /// The writes that store little more than their arguments. Others can store any amount, like COPY, SETBIT or a script.
    private static final Set<String> PROPORTIONAL =
            Set.of(
                    ("SET SETNX SETEX PSETEX GETSET GETDEL GETEX APPEND INCR INCRBY DECR DECRBY"
                                    + " DEL UNLINK RENAME RENAMENX MOVE PERSIST EXPIRE EXPIREAT PEXPIRE PEXPIREAT"
                                    + " HSET HMSET HSETNX HSETEX HINCRBY HDEL HGETDEL HPERSIST HPEXPIREAT"
                                    + " LPUSH RPUSH LPUSHX RPUSHX LPOP RPOP LMPOP LMOVE RPOPLPUSH LINSERT LSET LREM LTRIM"
                                    + " SADD SREM SMOVE ZADD ZINCRBY ZREM ZPOPMIN ZPOPMAX ZMPOP"
                                    + " ZREMRANGEBYSCORE ZREMRANGEBYRANK ZREMRANGEBYLEX"
                                    + " XADD XDEL XTRIM XSETID XGROUP XCLAIM XACK")
                            .split(" ", -1));

    private long bytes;
    private long overheadBytesMax;

    /// {@return the bytes of all arguments}
    public long bytes() {
        return bytes;
    }

    public long memoryBytesMax() {
        return bytes * GROWTH_MAX + overheadBytesMax;
    }

    /// {@return the most memory that Redis or Valkey needs for the data, of which a Dunlin node needs `measuredBytes`}
    public long inRedisBytesMax(long measuredBytes) {
        return Math.min(
                measuredBytes * REDIS_FACTOR_MAX,
                measuredBytes + measuredBytes / ROUNDING_PART + overheadBytesMax);
    }

    /// Adds a command that rebuilds a part of a snapshot's key.
    public void addRebuilding(List<byte[]> command) {
        long length = add(command);
        if (CommandText.name(command).startsWith("RESTORE")) {
            addOverhead(length * PAYLOAD_GROWTH_MAX);
        }
    }

    /// Adds the memory of a sketch, which its payload need not show.
    public void addSketch(long sketchBytes) {
        bytes += sketchBytes;
    }

    public void addLogged(List<byte[]> command) {
        add(command);
        if (!PROPORTIONAL.contains(CommandText.name(command))) {
            addOverhead(UNBOUNDED);
        }
    }

    public void add(DataSize other) {
        bytes += other.bytes;
        addOverhead(other.overheadBytesMax);
    }

    private long add(List<byte[]> command) {
        long length = 0;
        for (int i = 1; i < command.size(); i++) {
            length += command.get(i).length;
        }
        bytes += length;
        addOverhead((long) command.size() * WORD_BYTES_MAX);
        return length;
    }

    private void addOverhead(long moreBytes) {
        overheadBytesMax = Math.min(UNBOUNDED, overheadBytesMax + moreBytes);
    }
}
