// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.protocol.RedisCommand;

/// Where the attempts of one connection go. Thread: any.
final class Route<K, V> {
    enum Kind {
        STANDALONE,
        CLUSTER,
        /// One node of a cluster, which the application or Lettuce has chosen. Only a write is sent again, because the node may be gone.
        NODE
    }

    private final RedisChannelHandler<K, V> connection;
    private final RedisCodec<K, V> codec;
    private final Kind kind;
    private volatile RedisChannelHandler<K, V> forResends;

    Route(RedisChannelHandler<K, V> connection, RedisCodec<K, V> codec, Kind kind) {
        this.codec = codec;
        this.connection = connection;
        this.kind = kind;
        forResends = connection;
    }

    void resendThrough(RedisChannelHandler<K, V> cluster) {
        forResends = cluster;
    }

    RedisChannelHandler<K, V> connection() {
        return connection;
    }

    RedisCodec<K, V> codec() {
        return codec;
    }

    Kind kind() {
        return kind;
    }

    boolean followsRedirects() {
        return forResends instanceof OnceClusterConnection<K, V>;
    }

    boolean isClosed() {
        return forResends.isClosed();
    }

    void write(RedisCommand<K, V, ?> attempt, boolean resend) {
        try {
            (resend ? forResends : connection).getChannelWriter().write(attempt);
        } catch (RuntimeException e) {
            attempt.completeExceptionally(e);
        }
    }
}
