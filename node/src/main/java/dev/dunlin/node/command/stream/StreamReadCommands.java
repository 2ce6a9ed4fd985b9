// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.blocking.KeyWaiters;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// XREAD and XREADGROUP.
///
/// Thread: handlers run on the node's loop and never block.
public final class StreamReadCommands {
    /// A blocked CLAIM on more streams is not compared with others, which would take quadratic time.
    private static final int COMPARED_STREAMS_MAX = 16;

    /// A group's read of at most so many new entries from small nodes is not measured while memory is plentiful.
    private static final int UNMEASURED_ENTRIES_MAX = 128;

    private StreamReadCommands() {}

    static void xread(CommandContext ctx, Args args, ReplyWriter reply) {
        read(ctx, args, StreamRead.parse(ctx, args, false), reply);
    }

    static void xreadgroup(CommandContext ctx, Args args, ReplyWriter reply) {
        // The command itself is not logged, only the deliveries that it makes.
        ctx.effects().none();
        StreamRead request = StreamRead.parse(ctx, args, true);
        Streams.requireLoadableName(ctx, args, request.consumer());
        read(ctx, args, request, reply);
    }

    private static void read(CommandContext ctx, Args args, StreamRead request, ReplyWriter reply) {
        resolve(ctx, args, request);
        if (request.ofGroup()) {
            requireRoom(ctx, args, request, reply);
        }
        if (serve(ctx, args, request, reply)) {
            return;
        }
        if (request.timeoutMs() != StreamRead.NO_BLOCK && ctx.mayBlock()) {
            await(ctx, args, request);
        } else {
            reply.nilArray();
        }
    }

    /// Entries are delivered while the reply is written, so the command can wait only before. Measuring reads each entry once more.
    private static void requireRoom(
            CommandContext ctx, Args args, StreamRead request, ReplyWriter reply) {
        long entries = 0;
        long keyBytes = 0;
        boolean measures = reply.isRoomShort();
        for (int i = 0; i < request.streams(); i++) {
            StreamValue stream = Streams.write(ctx, args, request.key(i));
            long length = stream == null ? 0 : stream.length();
            entries += request.count() > 0 ? Math.min(request.count(), length) : length;
            keyBytes = Math.max(keyBytes, args.bytes(request.key(i)));
            measures = measures || (stream != null && mayBeLong(stream, args, request, i));
        }
        // Each delivery is logged with the names of its stream, group and consumer.
        ctx.requireRoomToLog(
                Math.min(entries, request.entriesMax()),
                keyBytes + args.bytes(request.group()) + args.bytes(request.group() + 1));
        if (measures && !ctx.client().fromPrimary()) {
            var budget = new ReadShares(ctx, args, request, reply.resp3());
            long[] _ = budget.divide();
            reply.requireRoom(budget.bytes());
        }
    }

    /// {@return false if a stream's part of the reply is known to be short without reading an entry}
    private static boolean mayBeLong(
            StreamValue stream, Args args, StreamRead request, int number) {
        StreamId behind = request.behind(number, stream.start());
        if (request.count() == 0
                || request.count() > UNMEASURED_ENTRIES_MAX
                || request.claims()
                || !behind.isMax()) {
            return true;
        }
        stream.groups().lastId(findGroup(stream, args, request), behind);
        return newEntries(stream, behind).nodeBytesAhead(request.count())
                > ReplyWriter.SHORT_BYTES_MAX;
    }

    /// Blocks the client until there are entries. A client that reads for a group is also woken when the stream or the group
    /// is deleted, and gets an error.
    private static void await(CommandContext ctx, Args args, StreamRead request) {
        byte[][] again = args.copyAll();
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < request.streams(); i++) {
            keys.add(again[request.key(i)]);
            if (StreamIds.isSign(args, request.id(i), '$')
                    || StreamIds.isSign(args, request.id(i), '+')) {
                // `$` means the last entry at this moment; when the command runs
                // again, another one may be the last.
                again[request.id(i)] =
                        request.behind(i, new StreamId()).toString().getBytes(US_ASCII);
            }
        }
        ctx.block(
                again,
                new KeyWaiters.Wish(
                        keys,
                        ValueKind::isStream,
                        request.ofGroup(),
                        request.timeoutMs(),
                        ReplyWriter::nilArray,
                        request.claims() ? claimWaitMs(ctx, args, request) : 0,
                        conditions(again, request)));
    }

    /// {@return for each stream, what decides whether the command finds entries in it: the group, or else the id}
    private static List<?> conditions(byte[][] command, StreamRead request) {
        int streams = request.streams();
        if (!request.ofGroup()) {
            return IntStream.range(0, streams)
                    .mapToObj(i -> Bytes.wrap(command[request.id(i)]))
                    .toList();
        }
        Bytes group = Bytes.wrap(command[request.group()]);
        if (!request.claims()) {
            return Collections.nCopies(streams, group);
        }
        if (streams > COMPARED_STREAMS_MAX) {
            return Collections.nCopies(streams, new Object());
        }
        // The time of the next try depends on all streams.
        List<Bytes> keys =
                IntStream.range(0, streams)
                        .mapToObj(i -> Bytes.wrap(command[request.key(i)]))
                        .toList();
        return Collections.nCopies(streams, List.of(group, request.minIdleMs(), keys));
    }

    /// {@return after how long to look for idle entries again}
    private static long claimWaitMs(CommandContext ctx, Args args, StreamRead request) {
        long waitMs = IdleEntries.WAIT_MS_MAX;
        for (int i = 0; i < request.streams(); i++) {
            StreamValue stream = Objects.requireNonNull(Streams.write(ctx, args, request.key(i)));
            waitMs = Math.min(waitMs, idleEntries(ctx, stream, args, request).waitMs());
        }
        return waitMs;
    }

    static IdleEntries idleEntries(
            CommandContext ctx, StreamValue stream, Args args, StreamRead request) {
        return new IdleEntries(
                stream, findGroup(stream, args, request), request.minIdleMs(), ctx.unixMs());
    }

    /// {@return how many idle entries the command may claim from a stream, up to `max`}
    private static long claimable(
            CommandContext ctx, StreamValue stream, Args args, StreamRead request, long max) {
        return request.claims() ? idleEntries(ctx, stream, args, request).count(max) : 0;
    }

    /// Works out the ids to read after.
    ///
    /// @throws CommandException when an id is invalid, a key does not hold a stream, or a group does not exist
    static void resolve(CommandContext ctx, Args args, StreamRead request) {
        var id = new StreamId();
        for (int i = 0; i < request.streams(); i++) {
            StreamValue stream = Streams.read(ctx, args, request.key(i));
            if (request.ofGroup() && findGroup(stream, args, request) == StreamGroups.MISSING) {
                throw noSuchGroup(args, request.key(i), request.group());
            }
            int argument = request.id(i);
            if (StreamIds.isSign(args, argument, '$')) {
                if (request.ofGroup()) {
                    throw new CommandException(RespError.XREADGROUP_WITH_LAST_ID);
                }
                id.setMin();
                if (stream != null) {
                    stream.lastId(id);
                }
            } else if (StreamIds.isSign(args, argument, '+')) {
                if (request.ofGroup()) {
                    throw new CommandException(RespError.XREADGROUP_WITH_PLUS);
                }
                // The last entry, or the next one if there is none.
                id.setMin();
                if (stream != null && stream.length() > 0) {
                    stream.lastEntryId(id).decrement();
                } else if (stream != null) {
                    stream.lastId(id);
                }
            } else if (StreamIds.isSign(args, argument, '>')) {
                if (!request.ofGroup()) {
                    throw new CommandException(RespError.XREAD_WITH_NEW_ID);
                }
                id.setMax();
            } else {
                StreamIds.parse(args, argument, id);
            }
            request.setBehind(i, id);
        }
    }

    private static CommandException noSuchGroup(Args args, int key, int group) {
        return new CommandException(
                RespError.noSuchGroupToRead(
                        RespError.quoted(args.copy(key), Integer.MAX_VALUE),
                        RespError.quoted(args.copy(group), Integer.MAX_VALUE)));
    }

    static int findGroup(@Nullable StreamValue stream, Args args, StreamRead request) {
        return stream == null
                ? StreamGroups.MISSING
                : stream.groups().find(args.address(request.group()), args.bytes(request.group()));
    }

    /// Replies with the entries that can be read now. A stream or group that does not exist has none.
    ///
    /// @return false when there are no entries; then nothing was written
    static boolean serve(CommandContext ctx, Args args, StreamRead request, ReplyWriter reply) {
        var behind = new StreamId();
        long[] counts =
                request.limitsWholeReply()
                        ? new ReadShares(ctx, args, request, reply.resp3()).divide()
                        : null;
        long ready =
                counts == null
                        ? countReady(ctx, args, request, behind)
                        : Arrays.stream(counts).filter(count -> count >= 0).count();
        if (ready > 0) {
            if (reply.resp3()) {
                reply.map(ready);
            } else {
                reply.array(ready);
            }
        }
        for (int i = 0; i < request.streams(); i++) {
            StreamValue stream = Streams.read(ctx, args, request.key(i));
            long count = counts == null ? request.count() : counts[i];
            if (count == ReadShares.NOT_REACHED) {
                break;
            }
            boolean serves =
                    count != ReadShares.LEFT_OUT && isReady(ctx, stream, args, request, i, behind);
            if (serves) {
                if (!reply.resp3()) {
                    reply.array(2);
                }
                reply.bulk(args.address(request.key(i)), args.bytes(request.key(i)));
            }
            if (stream != null && request.ofGroup()) {
                serveGroup(
                        ctx, stream, args, request, i, serves ? count : ReadShares.LEFT_OUT, reply);
            } else if (stream != null && serves) {
                behind.increment();
                Streams.replyRange(
                        stream,
                        stream.cursor().forward(stream.address(), behind, new StreamId().setMax()),
                        count,
                        reply);
            }
        }
        return ready > 0;
    }

    private static int countReady(
            CommandContext ctx, Args args, StreamRead request, StreamId behind) {
        int ready = 0;
        for (int i = 0; i < request.streams(); i++) {
            StreamValue stream = Streams.read(ctx, args, request.key(i));
            if (isReady(ctx, stream, args, request, i, behind)
                    && (!request.ofGroup()
                            || leavesSomething(ctx, stream, args, request, i, behind))) {
                ready++;
            }
        }
        return ready;
    }

    /// @param count the most entries, 0 for all; with [ReadShares#LEFT_OUT], the consumer is only marked as seen
    private static void serveGroup(
            CommandContext ctx,
            StreamValue stream,
            Args args,
            StreamRead request,
            int number,
            long count,
            ReplyWriter reply) {
        int group = findGroup(stream, args, request);
        if (group == StreamGroups.MISSING) {
            return;
        }
        int consumer = consumer(ctx, stream, args, request, number);
        if (count == ReadShares.LEFT_OUT) {
            return;
        }
        StreamId behind = request.behind(number, new StreamId());
        if (behind.isMax()) {
            deliver(
                    ctx,
                    stream,
                    args,
                    request,
                    number,
                    consumer,
                    count == 0 ? Long.MAX_VALUE : count,
                    reply);
        } else {
            behind.increment();
            List<byte[]> ids = history(ctx, stream, group, consumer, behind, count, reply);
            StreamEffects.deliveredAgain(
                    ctx, args, request.key(number), request.group(), request.consumer(), ids);
        }
    }

    /// {@return whether the reply contains a stream: if it has new entries, or if the consumer's history
    /// was asked for, even an empty one}
    ///
    /// @param behind is set to the id after which the entries begin
    static boolean isReady(
            CommandContext ctx,
            @Nullable StreamValue stream,
            Args args,
            StreamRead request,
            int number,
            StreamId behind) {
        request.behind(number, behind);
        if (stream == null) {
            return false;
        }
        if (request.ofGroup()) {
            int group = findGroup(stream, args, request);
            if (group == StreamGroups.MISSING || !behind.isMax()) {
                return group != StreamGroups.MISSING;
            }
            stream.groups().lastId(group, behind);
            if (claimable(ctx, stream, args, request, 1) > 0) {
                return true;
            }
        }
        return stream.length() > 0 && stream.lastEntryId(new StreamId()).comparedTo(behind) > 0;
    }

    /// {@return whether entries are left for this stream if the command named it before. Each mention advances the group}
    private static boolean leavesSomething(
            CommandContext ctx,
            @Nullable StreamValue stream,
            Args args,
            StreamRead request,
            int number,
            StreamId behind) {
        if (stream == null || !request.behind(number, new StreamId()).isMax()) {
            return true;
        }
        long each = request.count() == 0 ? Long.MAX_VALUE : request.count();
        long taken = 0;
        for (int i = 0; i < number; i++) {
            if (args.same(request.key(i), request.key(number))
                    && request.behind(i, new StreamId()).isMax()) {
                taken += Math.min(each, Long.MAX_VALUE - 1 - taken);
            }
        }
        if (taken == 0) {
            return true;
        }
        long idle = claimable(ctx, stream, args, request, taken + 1);
        if (request.claims() && request.minIdleMs() == 0 && (idle > 0 || !request.noAck())) {
            // What an earlier mention has delivered can be claimed again at once.
            return true;
        }
        return idle + newEntries(stream, behind).countAhead(taken + 1 - idle) > taken;
    }

    /// {@return the cursor before the entries after an id}
    static StreamCursor newEntries(StreamValue stream, StreamId after) {
        var start = new StreamId().set(after);
        var end = new StreamId();
        // No entry comes after the highest id, and none has the lowest.
        return stream.cursor()
                .forward(stream.address(), start, start.increment() ? end.setMax() : end);
    }

    private static int consumer(
            CommandContext ctx, StreamValue stream, Args args, StreamRead request, int number) {
        StreamGroups groups = stream.groups();
        int group = findGroup(stream, args, request);
        int name = request.consumer();
        int consumer = groups.findConsumer(group, args.address(name), args.bytes(name));
        if (consumer != StreamGroups.MISSING) {
            groups.seenMs(consumer, ctx.unixMs());
            return consumer;
        }
        if (ctx.effects().listening()) {
            StreamEffects.consumerCreated(
                    ctx, args, request.key(number), request.group(), request.consumer());
        }
        ctx.listeners().emit("xgroup-createconsumer", args, request.key(number));
        ctx.changed();
        return groups.createConsumer(
                group, args.address(name), args.bytes(name), ctx.unixMs(), StreamGroups.NEVER);
    }

    /// Replies with idle entries if the command claims them, and then with entries that the group has not read yet. Advances the group.
    private static void deliver(
            CommandContext ctx,
            StreamValue stream,
            Args args,
            StreamRead request,
            int number,
            int consumer,
            long count,
            ReplyWriter reply) {
        StreamGroups groups = stream.groups();
        int group = findGroup(stream, args, request);
        StreamId id = groups.lastId(group, new StreamId());
        long claimed = claimable(ctx, stream, args, request, count);
        StreamCursor cursor = newEntries(stream, id);
        long entries = claimed == count ? 0 : cursor.countAhead(count - claimed);
        reply.array(claimed + entries);
        if (claimed > 0) {
            IdleEntries idle = idleEntries(ctx, stream, args, request);
            for (long i = 0; i < claimed; i++) {
                logDelivery(ctx, stream, args, request, number, idle.takeNext(consumer, reply));
            }
            ctx.changed(claimed);
            cursor = newEntries(stream, id);
        }
        for (long i = 0; i < entries; i++) {
            cursor.next();
            id.set(cursor.ms(), cursor.seq());
            advance(stream, group, id);
            reply.array(request.claims() ? 4 : 2);
            Streams.replyIdAndFields(stream, cursor, reply);
            if (request.claims()) {
                // Idle time and earlier deliveries.
                reply.integer(0);
                reply.integer(0);
            }
            if (!request.noAck()) {
                deliver(ctx, groups, group, consumer, id);
                logDelivery(ctx, stream, args, request, number, id);
            }
        }
        if (entries > 0) {
            ctx.changed();
            StreamEffects.groupAdvanced(
                    ctx, stream, args.copy(request.key(number)), args.copy(request.group()), group);
        }
    }

    private static void logDelivery(
            CommandContext ctx,
            StreamValue stream,
            Args args,
            StreamRead request,
            int number,
            StreamId id) {
        if (ctx.effects().listening()) {
            int group = findGroup(stream, args, request);
            StreamEffects.delivered(
                    ctx,
                    stream,
                    args.copy(request.key(number)),
                    args.copy(request.group()),
                    group,
                    StreamId.text(id.ms(), id.seq()),
                    stream.groups().findDelivery(group, id.ms(), id.seq()));
        }
    }

    /// Advances a group to an entry, and counts the entries it has read as Redis does.
    private static void advance(StreamValue stream, int group, StreamId id) {
        StreamGroups groups = stream.groups();
        StreamId last = groups.lastId(group, new StreamId());
        if (id.comparedTo(last) <= 0) {
            return;
        }
        long read = groups.entriesRead(group);
        // If entries were trimmed or deleted ahead of the group, adding one would miss them.
        boolean maySkip =
                stream.startsAfter(last.ms(), last.seq())
                        || stream.mayHaveDeletedFrom(last.ms(), last.seq());
        if (read != StreamGroups.UNKNOWN && !maySkip) {
            // After a wrong ENTRIESREAD or ENTRIESADDED, the count may be at its limit already.
            groups.entriesRead(group, Math.min(read, stream.entriesAdded() - 1) + 1);
        } else if (stream.entriesAdded() > 0) {
            groups.entriesRead(group, stream.entriesUpTo(id.ms(), id.seq()));
        }
        groups.setLastId(group, id);
    }

    private static void deliver(
            CommandContext ctx, StreamGroups groups, int group, int consumer, StreamId id) {
        long unixMs = ctx.unixMs();
        int made = groups.deliver(group, consumer, id.ms(), id.seq(), unixMs, 1);
        if (made == StreamGroups.MISSING) {
            // XGROUP SETID has moved the group back, and the entry is pending already.
            int delivery = groups.findDelivery(group, id.ms(), id.seq());
            groups.deliverAgain(group, delivery, consumer, id, unixMs, 1);
        }
        groups.activeMs(consumer, unixMs);
    }

    /// Replies with entries that the consumer has received but not acknowledged.
    ///
    /// @return the ids of the entries that were delivered again, if the log has a reader
    private static List<byte[]> history(
            CommandContext ctx,
            StreamValue stream,
            int group,
            int consumer,
            StreamId start,
            long count,
            ReplyWriter reply) {
        StreamGroups groups = stream.groups();
        long max = count == 0 ? Long.MAX_VALUE : count;
        long entries = 0;
        for (long at = groups.seekConsumer(consumer, start.ms(), start.seq());
                at != StreamGroups.NONE && entries < max;
                at = groups.next(at)) {
            entries++;
        }
        reply.array(entries);
        List<byte[]> ids = new ArrayList<>();
        var id = new StreamId();
        StreamCursor cursor = stream.cursor().restart();
        long at = groups.seekConsumer(consumer, start.ms(), start.seq());
        for (long i = 0; i < entries; i++) {
            if (cursor.findNext(stream.address(), groups.ms(at), groups.seq(at))) {
                Streams.replyEntry(stream, cursor, reply);
                int delivery = groups.delivery(at);
                groups.deliverAgain(
                        group,
                        delivery,
                        consumer,
                        id.set(groups.ms(at), groups.seq(at)),
                        ctx.unixMs(),
                        groups.oneMoreDelivery(delivery));
                if (ctx.effects().listening()) {
                    ids.add(StreamId.text(groups.ms(at), groups.seq(at)));
                }
            } else {
                reply.array(2);
                Streams.replyId(stream, groups.ms(at), groups.seq(at), reply);
                reply.nilArray();
            }
            at = groups.next(at);
        }
        ctx.changed();
        return ids;
    }
}
