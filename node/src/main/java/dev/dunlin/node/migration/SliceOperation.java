// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

/// What a [Slice] can do to its key. Most operations are the commands of the same name, and the target logs them as such.
enum SliceOperation {
    DEL,
    PEXPIREAT,
    PERSIST,
    SETRANGE,
    HSET,
    HDEL,
    HPEXPIREAT,
    SADD,
    SREM,
    ZADD,
    ZREM,
    LPUSH,
    RPUSH,
    LTRIM,
    LSET,
    LINSERT,
    LREM,
    ARMSET,
    ARDELRANGE,
    ARSEEK,
    XADD,
    XDEL,
    XTRIM,
    XSETID,
    XGROUP,
    XCLAIM,
    XNACK,
    XACK,
    XCFGSET,
    XIDMPRECORD,
    /// `count`: fails unless the value has so many elements.
    LENGTH,
    /// `group consumer seen-time active-time`. No command sets these times, so they are not logged.
    CONSUMER_TIMES,
    /// `added duplicates`: the statistics of XADD IDMP, which are not logged either.
    IDEMPOTENCY_COUNTS
}
