// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.protocol.RedisCommand;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The timeouts of docs/applications/connecting.md, and the settings of Lettuce on which this package relies.
final class Preset {
    static final Duration RETRY_FOR = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// Lettuce's own delay grows to 30 s, which would outlast the retries.
    private static final Delay RECONNECT_DELAY =
            Delay.exponential(Duration.ZERO, Duration.ofMillis(500), 2, TimeUnit.MILLISECONDS);

    private Preset() {}

    static List<RedisURI> withTimeout(List<RedisURI> uris) {
        return uris.stream().map(Preset::withTimeout).toList();
    }

    static RedisURI withTimeout(RedisURI uri) {
        RedisURI.Builder copy = RedisURI.builder(uri).withTimeout(timeout(uri));
        if (uri.getSentinelMasterId() != null) {
            copy.withSentinelMasterId(uri.getSentinelMasterId());
        }
        uri.getSentinels().forEach(sentinel -> copy.withSentinel(withTimeout(sentinel)));
        return copy.build();
    }

    private static Duration timeout(RedisURI uri) {
        Duration timeout = uri.getTimeout();
        return timeout.isZero() || timeout.equals(RedisURI.DEFAULT_TIMEOUT_DURATION)
                ? TIMEOUT
                : timeout;
    }

    static SocketOptions socketOptions() {
        return SocketOptions.builder().connectTimeout(TIMEOUT).build();
    }

    static ClusterTopologyRefreshOptions refreshOptions() {
        return ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(TIMEOUT).build();
    }

    /// Keeps Lettuce from replaying or expiring an [Attempt]. Each then ends with its reply or with its channel, and is never sent after its end.
    ///
    /// @param timeout for the connections without ids, such as those for Pub/Sub
    static ClientOptions leavingRetriesToSender(ClientOptions options, Duration timeout) {
        return options.mutate()
                .autoReconnect(true)
                .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                .timeoutOptions(timeouts(timeout::toMillis))
                .build();
    }

    /// Lets a call of the synchronous API wait for the [Sender], which knows whether the write may have run.
    /// On the sender's own thread, as in a callback, that wait would never end, so it fails at once.
    static ClientOptions waitingFor(Sender<?, ?> sender, ClientOptions options) {
        return options.mutate()
                .timeoutOptions(timeouts(() -> sender.ownsThisThread() ? 1 : 0))
                .build();
    }

    private static TimeoutOptions timeouts(LongSupplier timeoutMs) {
        var source =
                new TimeoutOptions.TimeoutSource() {
                    @Override
                    public long getTimeout(RedisCommand<?, ?, ?> command) {
                        return Attempt.in(command) == null ? timeoutMs.getAsLong() : 0;
                    }
                };
        return TimeoutOptions.builder().timeoutSource(source).build();
    }

    /// {@return the builder, set up for attempts if its connection is one of this package}
    static ConnectionBuilder prepare(ConnectionBuilder builder) {
        if (!(builder.connection() instanceof OnceConnection<?, ?>
                || builder.connection() instanceof OnceClusterConnection<?, ?>)) {
            return builder;
        }
        ClientResources resources = builder.clientResources();
        Duration silence = timeout(builder.getRedisURI());
        return builder.clientResources(reconnectingQuickly(resources))
                .commandHandler(() ->
                        new AttemptHandler(
                                builder.clientOptions(), resources, builder.endpoint(), silence));
    }

    /// A copy from `mutate()` would start timers that nobody shuts down.
    private static ClientResources reconnectingQuickly(ClientResources resources) {
        return (ClientResources)
                Proxy.newProxyInstance(
                        ClientResources.class.getClassLoader(),
                        new Class<?>[] {ClientResources.class},
                        (_, method, arguments) ->
                                method.getName().equals("reconnectDelay")
                                        ? RECONNECT_DELAY
                                        : method.invoke(resources, arguments));
    }
}
