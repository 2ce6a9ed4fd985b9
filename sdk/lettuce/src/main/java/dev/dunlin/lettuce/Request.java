// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.internal.ExceptionFactory;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.RedisCommand;
import io.lettuce.core.tracing.TraceContext;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A command of the application, or a whole transaction, from its first attempt to its last.
///
/// Thread: the caller's makes it, and the sender's owns it then. An attempt reads only what is final.
final class Request<K, V> {
    private static final Encoded MULTI = Encoded.of(new Command<>(CommandType.MULTI, null));

    /// For a transaction, its EXEC.
    final RedisCommand<K, V, ?> command;

    /// What an attempt sends. Only the last gets the id.
    final List<Encoded> parts;

    final boolean isTransaction;
    final Commands.Effect effect;
    final @Nullable String ownId;
    final @Nullable Watch watch;

    /// Lettuce routes by the first key of these.
    final CommandArgs<K, V> routingArgs;

    final double blockingMs;
    private final List<RedisCommand<K, V, ?>> queued;

    @Nullable TraceContext trace;
    Ids.@Nullable Id id;
    long deadlineNs;
    boolean resendable;
    boolean attempted;

    /// Whether an attempt that could run has gone unanswered.
    boolean mayHaveRun;

    /// The error to deliver if the node has no receipt. While it is set, attempts only fetch.
    @Nullable List<Reply> unconfirmed;

    @Nullable Throwable lastFailure;

    /// @param queued the commands of a transaction, or null for a single command
    /// @param watch what this transaction depends on, or what this WATCH adds to
    Request(
            @Nullable List<RedisCommand<K, V, ?>> queued,
            RedisCommand<K, V, ?> command,
            @Nullable Watch watch,
            Route<K, V> route) {
        this.command = command;
        this.watch = watch;
        this.queued = queued == null ? List.of() : queued;
        isTransaction = queued != null;
        Encoded last = Encoded.of(command);
        List<Encoded> body =
                isTransaction ? this.queued.stream().map(Encoded::of).toList() : List.of(last);
        parts =
                isTransaction
                        ? Stream.of(List.of(MULTI), body, List.of(last))
                                .flatMap(List::stream)
                                .toList()
                        : body;
        blockingMs = Commands.blockingMs(last);
        routingArgs = routingArgs(route.codec());

        boolean writes =
                body.stream()
                        .anyMatch(part -> Commands.effect(part.name()) == Commands.Effect.WRITE);
        ownId = writes ? OwnId.take() : null;
        // After WATCH, only an id lets the node refuse a transaction whose keys it no longer
        // watches.
        boolean needsId = ownId != null || (isTransaction && watch != null);
        effect =
                needsId
                        ? Commands.Effect.WRITE
                        : body.stream()
                                .map(part -> effect(part, route.kind()))
                                .max(Comparator.naturalOrder())
                                .orElse(Commands.Effect.NONE);
    }

    private static Commands.Effect effect(Encoded part, Route.Kind route) {
        return route != Route.Kind.STANDALONE && Commands.lacksKeys(part)
                ? Commands.Effect.UNPROTECTED
                : Commands.effect(part.name());
    }

    private CommandArgs<K, V> routingArgs(RedisCodec<K, V> codec) {
        for (RedisCommand<K, V, ?> each : queued) {
            if (each.getArgs() != null
                    && each.getArgs().getFirstEncodedKey() != null
                    && Commands.effect(Commands.name(each)) != Commands.Effect.UNPROTECTED) {
                return each.getArgs();
            }
        }
        if (command.getArgs() != null) {
            return command.getArgs();
        }
        return watch == null
                ? new CommandArgs<>(codec)
                : new CommandArgs<>(codec).addAll(watch.keys());
    }

    String name() {
        return parts.getLast().name();
    }

    VerdictRules.IdKind idKind() {
        if (effect != Commands.Effect.WRITE) {
            return VerdictRules.IdKind.NONE;
        }
        return ownId == null ? VerdictRules.IdKind.SESSION : VerdictRules.IdKind.OWN;
    }

    /// {@return the words before the command, without FETCH}
    List<String> prefix() {
        if (ownId != null) {
            return List.of("ONCE", "ID", ownId);
        }
        return id == null ? List.of() : List.of("ONCE", "SEQ", id.text());
    }

    /// @param replies one for each part, or only the last
    void deliver(List<Reply> replies) {
        try {
            for (int i = 1; i < replies.size() - 1; i++) {
                String error = replies.get(i).error();
                if (error != null) {
                    queued.get(i - 1)
                            .completeExceptionally(
                                    ExceptionFactory.createExecutionException(error));
                }
            }
            String error = replies.getLast().error();
            if (error != null) {
                queued.forEach(each ->
                        each.completeExceptionally(
                                ExceptionFactory.createExecutionException(error)));
            }
            replies.getLast().deliverTo(command);
        } catch (RuntimeException e) {
            // The command's output or its codec cannot read this reply.
            fail(e);
        }
    }

    /// Ends the request without a reply.
    void giveUp(Throwable cause) {
        List<String> prefix = prefix();
        fail(
                mayHaveRun && !prefix.isEmpty()
                        ? new UnknownOutcomeException(prefix.getLast(), cause)
                        : cause);
    }

    private void fail(Throwable failure) {
        queued.forEach(each -> each.completeExceptionally(failure));
        command.completeExceptionally(failure);
    }
}
