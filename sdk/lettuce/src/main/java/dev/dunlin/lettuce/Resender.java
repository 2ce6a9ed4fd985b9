// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisException;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.internal.ExceptionFactory;
import io.lettuce.core.protocol.TracedCommand;
import io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// Makes attempts until a request has its outcome, or its time is over. [VerdictRules] and [Lane] decide, and this class acts.
///
/// Thread: the sender's.
final class Resender<K, V> {
    private static final int NO_SLOT = -1;

    private final Route<K, V> route;
    private final Ids ids;
    private final EventExecutor owner;
    private final Runnable onFinished;
    private final Map<Integer, Lane<Request<K, V>>> lanes = new HashMap<>();

    Resender(Route<K, V> route, Ids ids, EventExecutor owner, Runnable onFinished) {
        this.route = route;
        this.ids = ids;
        this.owner = owner;
        this.onFinished = onFinished;
    }

    void send(Request<K, V> request) {
        ByteBuffer key =
                route.kind() == Route.Kind.CLUSTER
                        ? request.routingArgs.getFirstEncodedKey()
                        : null;
        int slot = key == null ? NO_SLOT : SlotHash.getSlot(key);
        Lane<Request<K, V>> lane = lanes.computeIfAbsent(slot, _ -> new Lane<>());
        lane.add(request, Commands.isBarrier(request.name()));
        advance(slot, lane);
    }

    boolean isOverdue(Request<K, V> request) {
        return route.isClosed()
                || request.command.isCancelled()
                || System.nanoTime() - request.deadlineNs >= 0;
    }

    /// Any thread may call this for a request that has not reached the sender's.
    void giveUp(Request<K, V> request, Throwable cause) {
        if (request.watch != null) {
            request.watch.lose();
        }
        if (request.id != null && !request.mayHaveRun) {
            ids.release(request.id);
        }
        onFinished.run();
        request.giveUp(cause);
    }

    private void deliver(Request<K, V> request, List<Reply> replies) {
        if (request.watch != null && replies.getLast().error() != null) {
            request.watch.lose();
        }
        if (request.id != null) {
            ids.release(request.id);
        }
        onFinished.run();
        request.deliver(replies);
    }

    private void advance(int slot, Lane<Request<K, V>> lane) {
        for (var place = lane.next(); place != null; place = lane.next()) {
            attempt(slot, lane, place);
        }
        if (lane.isIdle()) {
            lanes.remove(slot, lane);
            return;
        }
        long pauseMs = lane.beginPauseMs();
        if (pauseMs == 0) {
            return;
        }
        try {
            // A client that shuts down cancels the timer.
            owner.schedule(() -> {}, pauseMs, TimeUnit.MILLISECONDS)
                    .addListener(timer -> endPause(slot, lane, timer.isSuccess()));
        } catch (RejectedExecutionException _) {
            endPause(slot, lane, false);
        }
    }

    private void endPause(int slot, Lane<Request<K, V>> lane, boolean running) {
        for (Request<K, V> request : lane.endPause(each -> !running || isOverdue(each))) {
            giveUp(request, Objects.requireNonNullElseGet(request.lastFailure, this::notSent));
        }
        if (running) {
            advance(slot, lane);
        }
    }

    private Throwable notSent() {
        return route.isClosed()
                ? new RedisException("Connection is closed")
                : new RedisCommandTimeoutException(
                        "The command was not sent, because earlier commands have had no reply");
    }

    private void attempt(int slot, Lane<Request<K, V>> lane, Lane.Place<Request<K, V>> place) {
        Request<K, V> request = place.request();
        if (request.id == null && request.idKind() == VerdictRules.IdKind.SESSION) {
            request.id = ids.next();
        }
        long beganNs = System.nanoTime();
        var attempt =
                new Attempt<>(
                        request,
                        route.codec(),
                        ended -> {
                            if (ended.failure() != null) {
                                lane.interrupt();
                            }
                            onOwner(() -> {
                                // The time that a command may block is not time spent on retries.
                                request.deadlineNs +=
                                        (long)
                                                Math.min(
                                                        (double) (System.nanoTime() - beganNs),
                                                        request.blockingMs * 1e6);
                                lane.ended(place, needsResend(request, ended));
                                advance(slot, lane);
                            });
                        });
        boolean resend = request.attempted;
        request.attempted = true;
        route.write(
                request.trace == null ? attempt : new TracedCommand<>(attempt, request.trace),
                resend);
    }

    private void onOwner(Runnable task) {
        try {
            owner.execute(task);
        } catch (RejectedExecutionException _) {
            // The client has shut down, and a caller may still be waiting.
            synchronized (this) {
                task.run();
            }
        }
    }

    /// Finishes the request, unless it needs another attempt.
    private boolean needsResend(Request<K, V> request, Attempt<K, V> attempt) {
        Throwable failure = attempt.failure();
        if (failure != null) {
            request.mayHaveRun |= attempt.isUnanswered() && !attempt.fetches();
            request.lastFailure = failure;
            if (request.resendable
                    && !(request.mayHaveRun && request.effect == Commands.Effect.UNPROTECTED)) {
                return true;
            }
            giveUp(request, failure);
            return false;
        }
        String error = attempt.getError();
        if (error != null) {
            return needsResendAfter(error, request, attempt);
        }
        // Other callers share the channel, and a key that one of them watched has changed.
        if (request.isTransaction
                && request.watch == null
                && attempt.replies().getLast().isNull()) {
            return true;
        }
        deliver(request, attempt.replies());
        return false;
    }

    private boolean needsResendAfter(String error, Request<K, V> request, Attempt<K, V> attempt) {
        long nodeTimeMs = VerdictRules.nodeTimeMs(error);
        if (nodeTimeMs >= 0) {
            ids.setTime(nodeTimeMs);
        }
        RedisException failure = ExceptionFactory.createExecutionException(error);
        request.lastFailure = failure;
        if (VerdictRules.ranOutsideTransaction(attempt.replies())) {
            request.mayHaveRun = true;
            giveUp(
                    request,
                    ExceptionFactory.createExecutionException(
                            attempt.replies().getFirst().error()));
            return false;
        }
        var facts =
                new VerdictRules.Facts(
                        request.idKind(),
                        request.mayHaveRun,
                        attempt.fetches(),
                        route.followsRedirects());
        switch (VerdictRules.verdict(error, facts)) {
            case RESEND -> {
                // A script without an id may have made this error itself, after a write.
                if (request.resendable && request.effect != Commands.Effect.UNPROTECTED) {
                    return true;
                }
                deliver(request, attempt.replies());
            }
            case RESEND_WITH_NEW_ID -> {
                request.id = null;
                return true;
            }
            case FETCH -> {
                request.unconfirmed = explained(attempt.replies());
                return true;
            }
            case NOT_RUN ->
                    deliver(
                            request,
                            Objects.requireNonNullElse(
                                    request.unconfirmed, List.of(Reply.ABORTED)));
            case UNKNOWN -> giveUp(request, failure);
            case DELIVER -> deliver(request, explained(attempt.replies()));
        }
        return false;
    }

    private static List<Reply> explained(List<Reply> replies) {
        String error = replies.getLast().error();
        if (error != null && VerdictRules.lacksIds(error)) {
            return List.of(
                    Reply.ofError(
                            "ERR this server has no request ids, so the write has not run; upgrade Dunlin, or use Lettuce's own client"));
        }
        // If MULTI is refused, EXEC only says that it is missing.
        return replies.getFirst().error() == null ? replies : List.of(replies.getFirst());
    }
}
