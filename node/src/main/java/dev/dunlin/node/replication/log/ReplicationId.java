// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.log;

import dev.dunlin.base.cluster.HistoryStamp;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Identifies one history of writes: 40 hexadecimal characters.
///
/// Two nodes with the same id and the same offset have the same data. Peers ignore case when they compare ids, so this class
/// keeps them in lower case.
///
/// @param hex 40 lower-case hexadecimal characters
public record ReplicationId(String hex) {
    /// Length of an id on the wire.
    public static final int CHARACTERS = 40;

    /// Forty zeros, which stand for "no history". INFO shows them as `master_replid2` before the first promotion.
    public static final ReplicationId NONE = new ReplicationId("0".repeat(CHARACTERS));

    /// Stands for data that lacks a write, or has part of a transaction, and so matches no offset of any history. Dumps and
    /// append-only files carry it like any other id, so a node still knows after a restart.
    public static final ReplicationId DIVERGED = new ReplicationId("dead".repeat(CHARACTERS / 4));

    public ReplicationId {
        if (!isHex(hex)) {
            throw new IllegalArgumentException("not a replication id: " + hex);
        }
    }

    /// {@return a new random id} Use a secure generator in production, and a seeded one in tests.
    public static ReplicationId random(RandomGenerator random) {
        byte[] bytes = new byte[CHARACTERS / 2];
        random.nextBytes(bytes);
        return new ReplicationId(HexFormat.of().formatHex(bytes));
    }

    /// {@return the id in `text`, in upper or lower case, or empty when it is not valid} A replica that sends an invalid id gets
    /// a full sync, as in Redis.
    public static Optional<ReplicationId> parse(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        return isHex(lower) ? Optional.of(new ReplicationId(lower)) : Optional.empty();
    }

    /// {@return in which shard and epoch of a cluster this history began}
    public HistoryStamp stamp() {
        return equals(DIVERGED) ? HistoryStamp.NONE : HistoryStamp.ofReplicationId(hex);
    }

    private static boolean isHex(String text) {
        if (text.length() != CHARACTERS) {
            return false;
        }
        for (int i = 0; i < CHARACTERS; i++) {
            char c = text.charAt(i);
            if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return hex;
    }

    /// Written by hand because each write compares two ids, and the method that a record generates is slow until it is compiled.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ReplicationId id && hex.equals(id.hex);
    }

    @Override
    public int hashCode() {
        return hex.hashCode();
    }
}
