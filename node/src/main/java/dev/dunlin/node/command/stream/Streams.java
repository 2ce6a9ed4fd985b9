// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.Lookup;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamIdText;
import dev.dunlin.store.value.stream.StreamValue;
import org.jspecify.annotations.Nullable;

/// Looks up the streams that commands name, and writes their entries to replies.
///
/// Thread: the node's loop.
final class Streams {
    private static final Lookup<StreamValue> LOOKUP =
            new Lookup<>(ValueKind::isStream, Values::streams);

    /// Names of groups and consumers pass through the Java heap when a stream is loaded, several at a time.
    private static final long NAME_BYTES_MAX = HeapBudget.maxBytes() / 32;

    private static final RespError NAME_TOO_LONG =
            RespError.of(
                    "ERR the name of a group or consumer is longer than "
                            + NAME_BYTES_MAX
                            + " bytes; shorten it, or raise DUNLIN_HEAP");

    private static final RespError ID_TOO_LONG =
            RespError.of(
                    "ERR a producer ID or idempotent ID is longer than "
                            + NAME_BYTES_MAX
                            + " bytes; shorten it, or raise DUNLIN_HEAP");

    private Streams() {}

    /// Refuses a name for a group or consumer with which the stream could not be loaded again.
    static void requireLoadableName(CommandContext ctx, Args args, int argument) {
        if (args.bytes(argument) > NAME_BYTES_MAX && !ctx.client().fromPrimary()) {
            throw new CommandException(NAME_TOO_LONG);
        }
    }

    /// Refuses a producer or an idempotent id with which the stream could not be loaded again.
    static void requireLoadableId(CommandContext ctx, Args args, int argument) {
        CommandException.check(
                args.bytes(argument) <= NAME_BYTES_MAX || ctx.client().fromPrimary(), ID_TOO_LONG);
    }

    /// {@return the stream under a key, or null if there is no such key. It is open for changes too, because reading
    /// entries can change consumer groups}
    ///
    /// @throws CommandException WRONGTYPE
    static @Nullable StreamValue read(CommandContext ctx, Args args, int argument) {
        return LOOKUP.found(ctx, args, argument, ctx.read(args, argument));
    }

    /// {@return the same as [Lookup#write]}
    static @Nullable StreamValue write(CommandContext ctx, Args args, int argument) {
        return LOOKUP.write(ctx, args, argument);
    }

    /// {@return the same as [Lookup#create]}
    static StreamValue create(CommandContext ctx, Args args, int argument) {
        return LOOKUP.create(ctx, args, argument);
    }

    static void replyId(StreamValue stream, long ms, long seq, ReplyWriter reply) {
        StreamIdText text = stream.idText().write(ms, seq);
        reply.bulk(text.address(), text.bytes());
    }

    static void replyId(StreamValue stream, StreamId id, ReplyWriter reply) {
        replyId(stream, id.ms(), id.seq(), reply);
    }

    /// Writes the name of a delivery's consumer, which is empty for a released entry.
    static void replyConsumer(StreamGroups groups, int delivery, ReplyWriter reply) {
        int consumer = groups.consumer(delivery);
        if (consumer == StreamGroups.MISSING) {
            reply.bulk("");
        } else {
            reply.bulk(groups.nameAddress(consumer), groups.nameBytes(consumer));
        }
    }

    /// Writes the cursor's current entry.
    static void replyEntry(StreamValue stream, StreamCursor cursor, ReplyWriter reply) {
        reply.array(2);
        replyIdAndFields(stream, cursor, reply);
    }

    /// Writes the first two elements of an entry.
    static void replyIdAndFields(StreamValue stream, StreamCursor cursor, ReplyWriter reply) {
        replyId(stream, cursor.ms(), cursor.seq(), reply);
        long fields = cursor.fieldCount();
        reply.array(2 * fields);
        for (long i = 0; i < fields; i++) {
            cursor.nextField();
            reply.bulk(cursor.fieldAddress(), cursor.fieldBytes());
            reply.bulk(cursor.valueAddress(), cursor.valueBytes());
        }
    }

    /// Writes the entries ahead of the cursor.
    ///
    /// @param count the most entries to write, 0 for all
    static void replyRange(StreamValue stream, StreamCursor cursor, long count, ReplyWriter reply) {
        long entries = cursor.countAhead(count == 0 ? Long.MAX_VALUE : count);
        reply.array(entries);
        for (long i = 0; i < entries; i++) {
            cursor.next();
            replyEntry(stream, cursor, reply);
        }
    }

    /// {@return the group that argument 2 names, or [StreamGroups#MISSING]}
    static int findGroup(@Nullable StreamValue stream, Args args) {
        return stream == null
                ? StreamGroups.MISSING
                : stream.groups().find(args.address(2), args.bytes(2));
    }
}
