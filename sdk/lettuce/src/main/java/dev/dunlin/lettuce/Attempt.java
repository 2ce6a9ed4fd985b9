// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.RedisException;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandWrapper;
import io.lettuce.core.protocol.RedisCommand;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One try to get a request's reply, as a command of Lettuce. A transaction is one command too, so it is written, redirected and lost only as a whole.
///
/// Thread: Lettuce's, from the write to the end.
final class Attempt<K, V> extends Command<K, V, Void> {
    private final Request<K, V> request;
    private final List<String> prefix;
    private final Replies<K, V> replies;
    private final Consumer<Attempt<K, V>> onEnd;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean fetches;
    private volatile boolean unanswered;

    Attempt(Request<K, V> request, RedisCodec<K, V> codec, Consumer<Attempt<K, V>> onEnd) {
        super(request.command.getType(), null, request.routingArgs);
        this.request = request;
        this.onEnd = onEnd;
        prefix = request.prefix();
        fetches = request.unconfirmed != null;
        replies = new Replies<>(codec, request.parts.size());
        output = replies;
    }

    /// {@return the attempt inside Lettuce's wrappers, if this is one}
    static @Nullable Attempt<?, ?> in(@Nullable Object message) {
        return message instanceof RedisCommand<?, ?, ?> command
                        && CommandWrapper.unwrap(command) instanceof Attempt<?, ?> attempt
                ? attempt
                : null;
    }

    /// Called just before each write to a channel.
    ///
    /// @param period see [Watch#sentIn]
    /// @return whether the node forgets the watched keys of this channel
    boolean prepareFor(Object period) {
        Watch watch = request.watch;
        if (watch != null && request.isTransaction) {
            fetches |= !watch.holdsIn(period);
        } else if (watch != null) {
            watch.sentIn(period);
        }
        return request.isTransaction || request.name().equals("UNWATCH");
    }

    @Override
    public void encode(ByteBuf out) {
        unanswered = true;
        replies.clear();
        for (Encoded part : request.parts.subList(0, request.parts.size() - 1)) {
            part.writeTo(out, List.of());
        }
        request.parts
                .getLast()
                .writeTo(
                        out,
                        fetches
                                ? Stream.concat(prefix.stream(), Stream.of("FETCH")).toList()
                                : prefix);
    }

    /// Called after each reply. {@return whether it was the last}
    boolean tookLastReply() {
        unanswered = !replies.areComplete();
        return !unanswered;
    }

    boolean leavesTransactionOpen() {
        return request.isTransaction && VerdictRules.leavesTransactionOpen(replies.getError());
    }

    double blockingMs() {
        return request.blockingMs;
    }

    boolean fetches() {
        return fetches;
    }

    /// {@return whether it has been written, and its replies are missing}
    boolean isUnanswered() {
        return unanswered;
    }

    List<Reply> replies() {
        return replies.all();
    }

    @Nullable Throwable failure() {
        return exception;
    }

    @Override
    public void complete() {
        end(null);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return end(failure);
    }

    @Override
    public void cancel() {
        end(new RedisException("Connection closed"));
    }

    private boolean end(@Nullable Throwable failure) {
        if (ended.getAndSet(true)) {
            return false;
        }
        exception = failure;
        super.complete();
        onEnd.accept(this);
        return true;
    }
}
