// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.StatefulRedisConnectionImpl;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.json.JsonParser;
import io.lettuce.core.protocol.PushHandler;
import io.lettuce.core.protocol.RedisCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A connection to one node. It keeps a transaction to itself until EXEC, so that a reconnect cannot separate its commands from their MULTI.
///
/// Thread: the callers'. As in Lettuce, only one at a time may use a connection during a transaction.
final class OnceConnection<K, V> extends StatefulRedisConnectionImpl<K, V> {
    private final Route<K, V> route;
    private final Sender<K, V> sender;
    private volatile @Nullable List<RedisCommand<K, V, ?>> queued;
    private volatile @Nullable Watch watch;

    OnceConnection(
            RedisChannelWriter writer,
            PushHandler pushes,
            RedisCodec<K, V> codec,
            Supplier<JsonParser> parser,
            Ids ids,
            Route.Kind kind) {
        super(writer, pushes, codec, Preset.RETRY_FOR, parser);
        route = new Route<>(this, codec, kind);
        sender = new Sender<>(route, ids);
    }

    /// Lets writes follow their slot if this node fails.
    void resendThrough(RedisChannelHandler<K, V> cluster) {
        route.resendThrough(cluster);
    }

    @Override
    public <T> RedisCommand<K, V, T> dispatch(RedisCommand<K, V, T> command) {
        String name = Commands.name(command);
        List<RedisCommand<K, V, ?>> transaction = queued;
        if (transaction != null && (name.equals("MULTI") || name.equals("WATCH"))) {
            command.completeExceptionally(
                    new RedisCommandExecutionException(
                            "ERR " + name + " inside MULTI is not allowed"));
            return command;
        }
        RedisCommand<K, V, T> prepared = preProcessCommand(command);
        if (name.equals("MULTI")) {
            queued = new ArrayList<>();
            Reply.OK.deliverTo(prepared);
        } else if (transaction == null) {
            send(name, prepared);
        } else if (name.equals("EXEC")) {
            queued = null;
            sender.submit(transaction, prepared, endWatch());
        } else if (name.equals("DISCARD")) {
            queued = null;
            if (watch != null) {
                async().unwatch();
            }
            Reply.OK.deliverTo(prepared);
        } else {
            transaction.add(prepared);
            // Lettuce counts this as the reply QUEUED.
            prepared.complete();
        }
        return postProcessCommand(prepared);
    }

    private void send(String name, RedisCommand<K, V, ?> command) {
        if (name.equals("WATCH")) {
            Watch current =
                    Objects.requireNonNullElseGet(watch, () -> new Watch(command.getArgs()));
            watch = current;
            sender.submit(null, command, current);
        } else {
            if (name.equals("UNWATCH")) {
                watch = null;
            }
            sender.submit(null, command, null);
        }
    }

    private @Nullable Watch endWatch() {
        Watch ended = watch;
        watch = null;
        return ended;
    }

    @Override
    public Collection<RedisCommand<K, V, ?>> dispatch(
            Collection<? extends RedisCommand<K, V, ?>> commands) {
        return commands.stream().<RedisCommand<K, V, ?>>map(command -> dispatch(command)).toList();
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
