// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.ConnectionFuture;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StatefulRedisConnectionImpl;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterPushHandler;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.StatefulRedisClusterConnectionImpl;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.json.JsonParser;
import io.lettuce.core.protocol.PushHandler;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster client whose connections are [OnceClusterConnection]s, and whose connections to single nodes are [OnceConnection]s.
final class OnceClusterClient extends RedisClusterClient {
    private final Ids ids = new Ids();

    OnceClusterClient(@Nullable ClientResources resources, List<RedisURI> seeds) {
        super(resources, seeds);
        setOptions(ExactlyOnce.clusterOptions().build());
    }

    @Override
    public void setOptions(ClusterClientOptions options) {
        super.setOptions(
                (ClusterClientOptions)
                        Preset.leavingRetriesToSender(options, getFirstUri().getTimeout()));
    }

    @Override
    public <K, V> StatefulRedisClusterConnection<K, V> connect(RedisCodec<K, V> codec) {
        return FirstConnect.retry(() -> super.connect(codec));
    }

    @Override
    protected <V, K> StatefulRedisClusterConnectionImpl<K, V> newStatefulRedisClusterConnection(
            RedisChannelWriter writer,
            ClusterPushHandler pushes,
            RedisCodec<K, V> codec,
            Duration timeout,
            Supplier<JsonParser> parser) {
        return new OnceClusterConnection<>(writer, pushes, codec, parser, ids);
    }

    @Override
    protected <K, V> StatefulRedisConnectionImpl<K, V> newStatefulRedisConnection(
            RedisChannelWriter writer,
            PushHandler pushes,
            RedisCodec<K, V> codec,
            Duration timeout,
            Supplier<JsonParser> parser) {
        return new OnceConnection<>(writer, pushes, codec, parser, ids, Route.Kind.NODE);
    }

    @Override
    protected <K, V, T extends RedisChannelHandler<K, V>>
            ConnectionFuture<T> initializeChannelAsync(ConnectionBuilder builder) {
        return super.initializeChannelAsync(Preset.prepare(builder));
    }
}
