// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.ConnectionFuture;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StatefulRedisConnectionImpl;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.protocol.PushHandler;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A standalone client whose connections are [OnceConnection]s.
final class OnceClient extends RedisClient {
    private final Ids ids = new Ids();
    private final Duration timeout;

    OnceClient(@Nullable ClientResources resources, RedisURI uri) {
        super(resources, uri);
        timeout = uri.getTimeout();
        setOptions(ExactlyOnce.options().build());
    }

    @Override
    public void setOptions(ClientOptions options) {
        super.setOptions(Preset.leavingRetriesToSender(options, timeout));
    }

    @Override
    public <K, V> StatefulRedisConnection<K, V> connect(RedisCodec<K, V> codec) {
        return FirstConnect.retry(() -> super.connect(codec));
    }

    @Override
    protected <K, V> StatefulRedisConnectionImpl<K, V> newStatefulRedisConnection(
            RedisChannelWriter writer,
            PushHandler pushes,
            RedisCodec<K, V> codec,
            Duration timeout) {
        return new OnceConnection<>(
                writer, pushes, codec, getOptions().getJsonParser(), ids, Route.Kind.STANDALONE);
    }

    @Override
    protected <K, V, T extends RedisChannelHandler<K, V>>
            ConnectionFuture<T> initializeChannelAsync(ConnectionBuilder builder) {
        return super.initializeChannelAsync(Preset.prepare(builder));
    }
}
