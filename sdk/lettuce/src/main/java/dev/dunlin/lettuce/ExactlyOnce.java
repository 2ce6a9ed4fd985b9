// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TransactionResult;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.resource.ClientResources;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes Lettuce clients that add an id to each write, and send it again with that id until they have its reply.
///
/// The timeout of the URI is how long a node may be silent before its connection is replaced: 2 s, unless you set another than Lettuce's default.
/// The timeout of a connection is how long a command is retried: 30 s, unless you call `setTimeout`. A write that may have run by then fails with
/// an [UnknownOutcomeException].
public final class ExactlyOnce {
    private ExactlyOnce() {}

    /// {@return a client for a standalone node, or for one shard through its primary port or its Sentinel ports}
    public static RedisClient client(RedisURI uri) {
        return new OnceClient(null, Preset.withTimeout(uri));
    }

    /// {@return the same as `client(uri)`, with resources that the caller shuts down}
    public static RedisClient client(ClientResources resources, RedisURI uri) {
        return new OnceClient(resources, Preset.withTimeout(uri));
    }

    /// {@return a client for a cluster}
    public static RedisClusterClient clusterClient(List<RedisURI> seeds) {
        return new OnceClusterClient(null, Preset.withTimeout(seeds));
    }

    /// {@return the same as `clusterClient(seeds)`, with resources that the caller shuts down}
    public static RedisClusterClient clusterClient(
            ClientResources resources, List<RedisURI> seeds) {
        return new OnceClusterClient(resources, Preset.withTimeout(seeds));
    }

    /// {@return the options that a client starts with, to which you can add your own}
    public static ClientOptions.Builder options() {
        return ClientOptions.builder().socketOptions(Preset.socketOptions());
    }

    /// {@return the options that a cluster client starts with, to which you can add your own}
    public static ClusterClientOptions.Builder clusterOptions() {
        return ClusterClientOptions.builder()
                .socketOptions(Preset.socketOptions())
                .topologyRefreshOptions(Preset.refreshOptions());
    }

    /// Gives your own id, such as a payment's, to the write or transaction that `call` sends from this thread. For as long as the node keeps the
    /// receipt, a day by default, every call with this id gets the first reply and does not run.
    ///
    /// @param id 1 to 256 bytes in UTF-8
    /// @return what `call` returns
    /// @throws IllegalStateException if `call` has sent no write through a client of this class
    public static <T extends @Nullable Object> T withId(String id, Supplier<T> call) {
        return OwnId.during(id, call);
    }

    /// Runs the commands that `body` queues as one transaction, on the node that has their slot. Many threads can do so on one connection.
    /// `body` must not wait for a reply, because nothing is sent before it returns.
    ///
    /// @param connection one of a client that [#clusterClient] has made
    public static <K, V> RedisFuture<TransactionResult> transaction(
            StatefulRedisClusterConnection<K, V> connection,
            Consumer<RedisClusterAsyncCommands<K, V>> body) {
        if (connection instanceof OnceClusterConnection<K, V> once) {
            return once.transaction(body);
        }
        throw new IllegalArgumentException(
                "This connection has no request ids; make its client with ExactlyOnce.clusterClient");
    }
}
