// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.AbstractRedisAsyncCommands;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.TransactionResult;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.ClusterPushHandler;
import io.lettuce.core.cluster.StatefulRedisClusterConnectionImpl;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.json.JsonParser;
import io.lettuce.core.output.MultiOutput;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.ConnectionIntent;
import io.lettuce.core.protocol.RedisCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A connection to a cluster. Lettuce has split a command over several slots before it arrives here, so each part gets its own id.
final class OnceClusterConnection<K, V> extends StatefulRedisClusterConnectionImpl<K, V> {
    private final Sender<K, V> sender;

    OnceClusterConnection(
            RedisChannelWriter writer,
            ClusterPushHandler pushes,
            RedisCodec<K, V> codec,
            Supplier<JsonParser> parser,
            Ids ids) {
        super(writer, pushes, codec, Preset.RETRY_FOR, parser);
        sender = new Sender<>(new Route<>(this, codec, Route.Kind.CLUSTER), ids);
    }

    @Override
    public <T> RedisCommand<K, V, T> dispatch(RedisCommand<K, V, T> command) {
        switch (Commands.name(command)) {
            // Lettuce remembers these for the next reconnect.
            case "AUTH", "READONLY", "READWRITE" -> super.dispatch(command);
            // These would go to another node than the commands between them.
            case "MULTI", "EXEC", "WATCH" ->
                    throw new UnsupportedOperationException(
                            "Use ExactlyOnce.transaction, or for WATCH the connection of the key's node");
            default -> sender.submit(null, command, null);
        }
        return command;
    }

    @Override
    public Collection<RedisCommand<K, V, ?>> dispatch(
            Collection<? extends RedisCommand<K, V, ?>> commands) {
        return commands.stream().<RedisCommand<K, V, ?>>map(command -> dispatch(command)).toList();
    }

    RedisFuture<TransactionResult> transaction(Consumer<RedisClusterAsyncCommands<K, V>> body) {
        var results = new MultiOutput<>(codec);
        var exec = new AsyncCommand<>(new Command<>(CommandType.EXEC, results));
        List<RedisCommand<K, V, ?>> queued = new ArrayList<>();
        var ended = new AtomicBoolean();
        body.accept(
                new AbstractRedisAsyncCommands<>(this, codec, parser) {
                    @Override
                    public <T> AsyncCommand<K, V, T> dispatch(RedisCommand<K, V, T> command) {
                        if (ended.get() || Commands.controlsTransaction(Commands.name(command))) {
                            throw new IllegalStateException(
                                    "Queue commands only before the transaction's body returns, and leave MULTI and EXEC to ExactlyOnce");
                        }
                        var future = new AsyncCommand<>(command);
                        results.add(future);
                        queued.add(future);
                        return future;
                    }
                });
        ended.set(true);
        sender.submit(queued, exec, null);
        return exec;
    }

    @Override
    public StatefulRedisConnection<K, V> getConnection(String nodeId, ConnectionIntent intent) {
        return adopt(super.getConnection(nodeId, intent));
    }

    @Override
    public StatefulRedisConnection<K, V> getConnection(
            String host, int port, ConnectionIntent intent) {
        return adopt(super.getConnection(host, port, intent));
    }

    @Override
    public CompletableFuture<StatefulRedisConnection<K, V>> getConnectionAsync(
            String nodeId, ConnectionIntent intent) {
        return super.getConnectionAsync(nodeId, intent).thenApply(this::adopt);
    }

    @Override
    public CompletableFuture<StatefulRedisConnection<K, V>> getConnectionAsync(
            String host, int port, ConnectionIntent intent) {
        return super.getConnectionAsync(host, port, intent).thenApply(this::adopt);
    }

    private StatefulRedisConnection<K, V> adopt(StatefulRedisConnection<K, V> node) {
        ((OnceConnection<K, V>) node).resendThrough(this);
        return node;
    }

    @Override
    public void setOptions(ClientOptions options) {
        super.setOptions(Preset.waitingFor(sender, options));
    }

    @Override
    public void setAutoFlushCommands(boolean autoFlush) {
        sender.setAutoFlush(autoFlush);
    }

    @Override
    public void flushCommands() {
        sender.flush();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> closed = super.closeAsync();
        sender.flush();
        return closed;
    }
}
