// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.internal.Exceptions;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.output.MultiOutput;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.CommandWrapper;
import io.lettuce.core.protocol.RedisCommand;
import io.lettuce.core.tracing.TraceContext;
import io.lettuce.core.tracing.TraceContextProvider;
import io.lettuce.core.tracing.Tracing;
import io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Takes the requests of one connection, and holds them in order until they may be sent: until the application flushes, the nodes' time is known,
/// and MULTI is known to be allowed.
///
/// Thread: one of Lettuce's computation threads owns the state, and completes the application's commands. The methods can be called from any.
final class Sender<K, V> {
    private static final int MAX_UNFINISHED = 1_000_000;

    /// A node keeps a session's receipt for 15 minutes.
    private static final Duration MAX_RETRY_TIME = Duration.ofMinutes(10);

    private final Route<K, V> route;
    private final Ids ids;
    private final EventExecutor owner;
    private final Resender<K, V> resender;
    private final AtomicInteger unfinished = new AtomicInteger();
    private final Queue<Request<K, V>> unflushed = new ArrayDeque<>();
    private final Queue<Request<K, V>> held = new ArrayDeque<>();
    private boolean autoFlush = true;
    private boolean asking;
    private boolean multiAllowed;

    Sender(Route<K, V> route, Ids ids) {
        this.route = route;
        this.ids = ids;
        owner = route.connection().getResources().eventExecutorGroup().next();
        resender = new Resender<>(route, ids, owner, unfinished::decrementAndGet);
    }

    /// The parameters are those of a [Request].
    void submit(
            @Nullable List<RedisCommand<K, V, ?>> queued,
            RedisCommand<K, V, ?> command,
            @Nullable Watch watch) {
        var request = new Request<>(queued, command, watch, route);
        request.resendable =
                route.kind() != Route.Kind.NODE || request.effect == Commands.Effect.WRITE;
        request.trace = traceOf(command);
        ClientOptions options = route.connection().getOptions();
        int limit =
                options == null
                        ? MAX_UNFINISHED
                        : Math.min(options.getRequestQueueSize(), MAX_UNFINISHED);
        if (unfinished.incrementAndGet() > limit) {
            resender.giveUp(
                    request,
                    new RedisException(
                            limit
                                    + " commands are waiting for their replies; send more when those have arrived"));
        } else if (route.connection().isClosed() || !onOwner(() -> accept(request))) {
            resender.giveUp(request, new RedisException("Connection is closed"));
        }
    }

    boolean ownsThisThread() {
        return owner.inEventLoop();
    }

    void setAutoFlush(boolean on) {
        onOwner(() -> autoFlush = on);
    }

    void flush() {
        onOwner(this::releaseUnflushed);
    }

    private boolean onOwner(Runnable task) {
        try {
            owner.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    private @Nullable TraceContext traceOf(RedisCommand<K, V, ?> command) {
        Tracing tracing = route.connection().getResources().tracing();
        if (!tracing.isEnabled()) {
            return null;
        }
        TraceContextProvider own = CommandWrapper.unwrap(command, TraceContextProvider.class);
        return (own == null ? tracing.initialTraceContextProvider() : own).getTraceContext();
    }

    private void accept(Request<K, V> request) {
        unflushed.add(request);
        if (autoFlush || route.isClosed()) {
            releaseUnflushed();
        }
    }

    private void releaseUnflushed() {
        for (Request<K, V> request = unflushed.poll();
                request != null;
                request = unflushed.poll()) {
            request.deadlineNs = deadlineNs();
            held.add(request);
        }
        releaseHeld();
    }

    private long deadlineNs() {
        Duration timeout = route.connection().getTimeout();
        return System.nanoTime()
                + (timeout.isZero() || timeout.compareTo(MAX_RETRY_TIME) > 0
                                ? MAX_RETRY_TIME
                                : timeout)
                        .toNanos();
    }

    private void releaseHeld() {
        while (!asking && !held.isEmpty()) {
            Request<K, V> first = held.element();
            boolean needsTime = first.idKind() == VerdictRules.IdKind.SESSION;
            if (first.command.isCancelled()) {
                resender.giveUp(held.remove(), new CancellationException());
            } else if (needsTime && !ids.knowsTime()) {
                holdUntil(askTime());
            } else if (!multiAllowed && (first.isTransaction || first.watch != null)) {
                holdUntil(tryMulti());
            } else {
                resender.send(held.remove());
                if (needsTime && ids.isTimeOld()) {
                    ids.setTime(ids.unixMs());
                    // If this fails, the old time stays, and a node that refuses it sends its own.
                    var _ = askTime();
                }
            }
        }
    }

    private void holdUntil(CompletableFuture<?> answer) {
        asking = true;
        var _ =
                answer.whenComplete((_, failure) -> {
                    if (failure != null) {
                        Throwable cause = Exceptions.unwrap(failure);
                        resender.giveUp(held.remove(), cause);
                        while (!held.isEmpty() && resender.isOverdue(held.element())) {
                            resender.giveUp(held.remove(), cause);
                        }
                    }
                    asking = false;
                    releaseHeld();
                });
    }

    private CompletableFuture<?> askTime() {
        return ask(null, new Command<>(CommandType.TIME, new TimeOutput<>(route.codec())))
                .handle((unixMs, failure) -> {
                    if (failure != null && !(failure instanceof RedisCommandExecutionException)) {
                        throw new CompletionException(failure);
                    }
                    // If the user may not call TIME, the first refused id corrects the local clock.
                    ids.setTime(failure == null ? unixMs : ids.unixMs());
                    return null;
                });
    }

    /// A transaction is sent in one piece. If the node refused its MULTI, as it does for a user without that right, its commands would run alone.
    private CompletableFuture<?> tryMulti() {
        return ask(List.of(), new Command<>(CommandType.EXEC, new MultiOutput<>(route.codec())))
                .thenRun(() -> multiAllowed = true);
    }

    private <T> CompletableFuture<T> ask(
            @Nullable List<RedisCommand<K, V, ?>> queued, RedisCommand<K, V, T> command) {
        var future = new AsyncCommand<>(command);
        var request = new Request<>(queued, future, null, route);
        request.resendable = true;
        request.deadlineNs = held.isEmpty() ? deadlineNs() : held.element().deadlineNs;
        unfinished.incrementAndGet();
        resender.send(request);
        return future;
    }

    /// Reads the reply to TIME as milliseconds, without the application's codec.
    private static final class TimeOutput<K, V> extends CommandOutput<K, V, Long> {
        TimeOutput(RedisCodec<K, V> codec) {
            super(codec, null);
        }

        @Override
        public void set(ByteBuffer bytes) {
            long number = Long.parseLong(decodeString(bytes));
            output = output == null ? number * 1000 : output + number / 1000;
        }
    }
}
