// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/// Says in which shard and under which configEpoch a replication history began (ADR 32).
///
/// The stamp is part of the replication id. So it is in every dump file, append-only file and
/// replica that has the data, whichever server wrote them.
///
/// ```
/// | random 16 | d01d11d5 | shard 6 | epoch 10 |     hexadecimal digits
/// ```
///
/// @param shard 24 bits of a hash of the shard id
public record HistoryStamp(int shard, long epoch) {
    /// The data belongs to no history.
    public static final HistoryStamp NONE = new HistoryStamp(0, -2);

    /// The history was begun by another server, outside a cluster, or before stamps were stored.
    public static final HistoryStamp UNKNOWN = new HistoryStamp(0, -1);

    private static final String MARK = "d01d11d5";
    private static final int MARK_AT = 16;
    private static final int SHARD_AT = 24;
    private static final int EPOCH_AT = 30;
    private static final int ID_DIGITS = 40;
    private static final long EPOCH_MAX = (1L << 40) - 1;

    /// {@return the stamp of a history that a primary of `shard` begins under `configEpoch`}
    public static HistoryStamp of(ShardId shard, long configEpoch) {
        return new HistoryStamp(hash(shard), Math.clamp(configEpoch, 0, EPOCH_MAX));
    }

    /// {@return the stamp in a replication id of 40 lower-case hexadecimal digits}
    public static HistoryStamp ofReplicationId(String id) {
        if (!id.startsWith(MARK, MARK_AT)) {
            return id.chars().allMatch(digit -> digit == '0') ? NONE : UNKNOWN;
        }
        return new HistoryStamp(
                HexFormat.fromHexDigits(id, SHARD_AT, EPOCH_AT),
                HexFormat.fromHexDigitsToLong(id, EPOCH_AT, ID_DIGITS));
    }

    /// {@return a new replication id that has this stamp}
    public String newReplicationId(RandomGenerator random) {
        if (epoch < 0) {
            return Ids.random(random);
        }
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(random.nextLong())
                + MARK
                + hex.toHexDigits(shard, EPOCH_AT - SHARD_AT)
                + hex.toHexDigits(epoch, ID_DIGITS - EPOCH_AT);
    }

    /// {@return whether the history is known to be that of a shard other than `mine`}
    public boolean isForeignTo(ShardId mine) {
        return epoch >= 0 && shard != hash(mine);
    }

    private static int hash(ShardId shard) {
        return shard.value().hashCode() & 0xffffff;
    }
}
