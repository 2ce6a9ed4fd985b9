// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.Arrays;
import java.util.BitSet;

/// XCLAIM and XAUTOCLAIM: a consumer takes over pending entries from others.
///
/// Thread: handlers run on the node's loop and never block.
public final class StreamClaimCommands {
    private static final long AUTOCLAIM_COUNT = 100;
    private static final int ATTEMPTS_PER_ENTRY = 10;

    /// The limit of Redis, which allocates an array for so many ids.
    private static final long AUTOCLAIM_COUNT_MAX = Long.MAX_VALUE / 16;

    private StreamClaimCommands() {}

    /// Each claim is remembered for the reply, and logged with the names of its stream, group and consumer.
    private static void requireRoom(CommandContext ctx, Args args, long entries) {
        // An array of ids doubles when it is full.
        HeapRoom.require(3 * 2L * Long.BYTES * entries);
        ctx.requireRoomToLog(entries, (long) args.bytes(1) + args.bytes(2) + args.bytes(3));
    }

    /// Ids in the order in which they were added.
    private static final class Ids {
        private long[] halves = new long[16];
        private int count;

        void add(long ms, long seq) {
            if (2 * count == halves.length) {
                halves = Arrays.copyOf(halves, 2 * halves.length);
            }
            halves[2 * count] = ms;
            halves[2 * count + 1] = seq;
            count++;
        }

        long ms(int number) {
            return halves[2 * number];
        }

        long seq(int number) {
            return halves[2 * number + 1];
        }
    }

    /// The options of XCLAIM, which follow the ids.
    private static final class ClaimOptions {
        private long deliveredMs = -1;
        private long deliveries = -1;
        private boolean force;
        private boolean justIds;
        private final StreamId lastId = new StreamId();

        static ClaimOptions parse(CommandContext ctx, Args args, int first) {
            var options = new ClaimOptions();
            for (int i = first; i < args.count(); i++) {
                boolean more = i + 1 < args.count();
                if (args.is(i, "force")) {
                    options.force = true;
                } else if (args.is(i, "justid")) {
                    options.justIds = true;
                } else if (args.is(i, "idle") && more) {
                    options.deliveredMs = ctx.unixMs() - args.longAt(++i, RespError.XCLAIM_IDLE);
                } else if (args.is(i, "time") && more) {
                    options.deliveredMs = args.longAt(++i, RespError.XCLAIM_TIME);
                } else if (args.is(i, "retrycount") && more) {
                    options.deliveries = args.longAt(++i, RespError.XCLAIM_RETRY_COUNT);
                } else if (args.is(i, "lastid") && more) {
                    StreamIds.parse(args, ++i, options.lastId);
                } else {
                    throw new CommandException(
                            RespError.unrecognizedClaimOption(
                                    RespError.quoted(args.copy(i), Integer.MAX_VALUE)));
                }
            }
            // A primary's clock may be ahead. Its time is kept, so that both have the same.
            boolean future = options.deliveredMs > ctx.unixMs() && !ctx.client().fromPrimary();
            if (options.deliveredMs < 0 || future) {
                options.deliveredMs = ctx.unixMs();
            }
            return options;
        }
    }

    static void xclaim(CommandContext ctx, Args args, ReplyWriter reply) {
        Streams.requireLoadableName(ctx, args, 3);
        StreamValue stream = Streams.read(ctx, args, 1);
        int group = Streams.findGroup(stream, args);
        if (stream == null || group == StreamGroups.MISSING) {
            throw StreamPendingCommands.noSuchGroup(args);
        }
        long minIdleMs = Math.max(0, args.longAt(4, RespError.XCLAIM_MIN_IDLE));
        var id = new StreamId();
        int afterIds = 5;
        while (afterIds < args.count() && StreamIds.tryParse(args, afterIds, id)) {
            afterIds++;
        }
        ClaimOptions options = ClaimOptions.parse(ctx, args, afterIds);
        requireRoom(ctx, args, afterIds - 5L);
        BitSet missing =
                requireRoomForClaims(ctx, stream, args, afterIds, group, minIdleMs, options, reply);
        ctx.effects().none();
        StreamGroups groups = stream.groups();
        boolean advanced = options.lastId.comparedTo(groups.lastId(group, id)) > 0;
        if (advanced) {
            groups.setLastId(group, options.lastId);
            ctx.changed();
        }
        int consumer = consumer(ctx, stream, group, args);
        var claimed = new Ids();
        for (int i = 5; i < afterIds; i++) {
            StreamIds.parse(args, i, id);
            boolean logged;
            if (!missing.get(i)) {
                logged = claim(ctx, stream, args, i, group, consumer, minIdleMs, options, id);
                if (logged) {
                    claimed.add(id.ms(), id.seq());
                }
            } else {
                int delivery = groups.findDelivery(group, id.ms(), id.seq());
                logged = delivery != StreamGroups.MISSING && !groups.isReleased(delivery);
                if (delivery != StreamGroups.MISSING) {
                    drop(ctx, stream, args, args.copy(i), group, delivery, id);
                }
            }
            // The command that is logged for an entry carries the group's last id too.
            advanced &= !logged;
        }
        if (advanced) {
            StreamEffects.groupAdvanced(ctx, stream, args.copy(1), args.copy(2), group);
        }
        replyClaimed(stream, claimed, options.justIds, reply);
    }

    /// Measures the reply of XCLAIM, which can wait only before its first change.
    ///
    /// @return the arguments whose entries are not in the stream
    private static BitSet requireRoomForClaims(
            CommandContext ctx,
            StreamValue stream,
            Args args,
            int afterIds,
            int group,
            long minIdleMs,
            ClaimOptions options,
            ReplyWriter reply) {
        StreamGroups groups = stream.groups();
        var missing = new BitSet();
        var id = new StreamId();
        long bytes = 0;
        StreamCursor cursor = stream.cursor().restart();
        for (int i = 5; i < afterIds; i++) {
            StreamIds.parse(args, i, id);
            if (!cursor.findNext(stream.address(), id.ms(), id.seq())) {
                missing.set(i);
                continue;
            }
            int delivery = groups.findDelivery(group, id.ms(), id.seq());
            if (delivery == StreamGroups.MISSING
                    ? options.force
                    : groups.isIdle(delivery, minIdleMs, ctx.unixMs())) {
                bytes += claimedBytes(stream, options.justIds);
            }
        }
        reply.requireRoom(bytes);
        return missing;
    }

    /// {@return what the entry under the stream's cursor takes in the reply}
    private static long claimedBytes(StreamValue stream, boolean justIds) {
        StreamCursor entry = stream.cursor();
        return justIds
                ? ReadShares.idBytes(stream, entry.ms(), entry.seq())
                : ReadShares.entryBytes(stream, entry);
    }

    private static int consumer(CommandContext ctx, StreamValue stream, int group, Args args) {
        StreamGroups groups = stream.groups();
        int consumer = groups.findConsumer(group, args.address(3), args.bytes(3));
        if (consumer == StreamGroups.MISSING) {
            if (ctx.effects().listening()) {
                StreamEffects.consumerCreated(ctx, args, 1, 2, 3);
            }
            ctx.listeners().emit("xgroup-createconsumer", args, 1);
            ctx.changed();
            return groups.createConsumer(
                    group, args.address(3), args.bytes(3), ctx.unixMs(), StreamGroups.NEVER);
        }
        groups.seenMs(consumer, ctx.unixMs());
        return consumer;
    }

    /// {@return whether the consumer got the entry}
    private static boolean claim(
            CommandContext ctx,
            StreamValue stream,
            Args args,
            int idArgument,
            int group,
            int consumer,
            long minIdleMs,
            ClaimOptions options,
            StreamId id) {
        StreamGroups groups = stream.groups();
        int delivery = groups.findDelivery(group, id.ms(), id.seq());
        if (delivery == StreamGroups.MISSING) {
            if (!options.force) {
                return false;
            }
            delivery =
                    groups.deliver(group, StreamGroups.MISSING, id.ms(), id.seq(), ctx.unixMs(), 1);
        } else if (!groups.isIdle(delivery, minIdleMs, ctx.unixMs())) {
            // The idle time is negative on a replica whose clock is behind, so 0 means no check.
            return false;
        }
        long deliveries = groups.deliveries(delivery);
        if (options.deliveries >= 0) {
            deliveries = options.deliveries;
        } else if (!options.justIds) {
            deliveries = groups.oneMoreDelivery(delivery);
        }
        groups.deliverAgain(group, delivery, consumer, id, options.deliveredMs, deliveries);
        taken(ctx, stream, args, args.copy(idArgument), group, delivery);
        return true;
    }

    private static void taken(
            CommandContext ctx,
            StreamValue stream,
            Args args,
            byte[] idText,
            int group,
            int delivery) {
        StreamGroups groups = stream.groups();
        groups.activeMs(groups.consumer(delivery), ctx.unixMs());
        ctx.changed();
        log(ctx, stream, args, idText, group, delivery);
    }

    /// Removes the pending delivery of an entry that was deleted.
    private static void drop(
            CommandContext ctx,
            StreamValue stream,
            Args args,
            byte[] idText,
            int group,
            int delivery,
            StreamId id) {
        if (stream.groups().isReleased(delivery)) {
            StreamEffects.acknowledged(ctx, args.copy(1), args.copy(2), idText);
        } else {
            log(ctx, stream, args, idText, group, delivery);
        }
        stream.groups().acknowledge(group, delivery, id.ms(), id.seq());
        ctx.changed();
    }

    private static void log(
            CommandContext ctx,
            StreamValue stream,
            Args args,
            byte[] idText,
            int group,
            int delivery) {
        if (ctx.effects().listening()) {
            StreamEffects.delivered(
                    ctx, stream, args.copy(1), args.copy(2), group, idText, delivery);
        }
    }

    private static void replyClaimed(
            StreamValue stream, Ids claimed, boolean justIds, ReplyWriter reply) {
        reply.array(claimed.count);
        StreamCursor cursor = stream.cursor().restart();
        for (int i = 0; i < claimed.count; i++) {
            if (justIds) {
                Streams.replyId(stream, claimed.ms(i), claimed.seq(i), reply);
            } else {
                cursor.findNext(stream.address(), claimed.ms(i), claimed.seq(i));
                Streams.replyEntry(stream, cursor, reply);
            }
        }
    }

    /// What XAUTOCLAIM will find.
    ///
    /// @param deliveries how many it looks at
    /// @param missing those of them whose entries are not in the stream
    private record Scan(int deliveries, BitSet missing, long replyBytes) {}

    private static Scan scan(
            CommandContext ctx,
            StreamValue stream,
            int group,
            StreamId start,
            long count,
            long minIdleMs,
            boolean justIds) {
        StreamGroups groups = stream.groups();
        var missing = new BitSet();
        int seen = 0;
        long found = 0;
        long bytes = 0;
        StreamCursor cursor = stream.cursor().restart();
        for (long at = groups.seekGroup(group, start.ms(), start.seq());
                at != StreamGroups.NONE && found < count && seen < count * ATTEMPTS_PER_ENTRY;
                at = groups.next(at), seen++) {
            if (!cursor.findNext(stream.address(), groups.ms(at), groups.seq(at))) {
                missing.set(seen);
                bytes += ReadShares.idBytes(stream, groups.ms(at), groups.seq(at));
                found++;
            } else if (groups.isIdle(groups.delivery(at), minIdleMs, ctx.unixMs())) {
                bytes += claimedBytes(stream, justIds);
                found++;
            }
        }
        return new Scan(seen, missing, bytes);
    }

    static void xautoclaim(CommandContext ctx, Args args, ReplyWriter reply) {
        Streams.requireLoadableName(ctx, args, 3);
        long minIdleMs = Math.max(0, args.longAt(4, RespError.XAUTOCLAIM_MIN_IDLE));
        var id = new StreamId();
        StreamIds.parseStart(args, 5, id);
        long count = AUTOCLAIM_COUNT;
        boolean justIds = false;
        for (int i = 6; i < args.count(); i++) {
            if (args.is(i, "count") && i + 1 < args.count()) {
                count = args.longAt(++i, RespError.COUNT_NOT_POSITIVE);
                if (count < 1 || count > AUTOCLAIM_COUNT_MAX) {
                    throw new CommandException(RespError.COUNT_NOT_POSITIVE);
                }
            } else if (args.is(i, "justid")) {
                justIds = true;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        StreamValue stream = Streams.read(ctx, args, 1);
        int group = Streams.findGroup(stream, args);
        if (stream == null || group == StreamGroups.MISSING) {
            throw StreamPendingCommands.noSuchGroup(args);
        }
        ctx.effects().none();
        StreamGroups groups = stream.groups();
        requireRoom(ctx, args, Math.min(count, groups.groupPending(group)));
        Scan scan = scan(ctx, stream, group, id, count, minIdleMs, justIds);
        reply.requireRoom(scan.replyBytes);
        int consumer = consumer(ctx, stream, group, args);
        var claimed = new Ids();
        var deleted = new Ids();
        long at = groups.seekGroup(group, id.ms(), id.seq());
        for (int i = 0; i < scan.deliveries; i++) {
            int delivery = groups.delivery(at);
            id.set(groups.ms(at), groups.seq(at));
            if (scan.missing.get(i)) {
                drop(ctx, stream, args, StreamId.text(id.ms(), id.seq()), group, delivery, id);
                deleted.add(id.ms(), id.seq());
                at = groups.seekGroup(group, id.ms(), id.seq());
                continue;
            }
            // The idle time is negative if the clock has gone back since the delivery.
            if (groups.isIdle(delivery, minIdleMs, ctx.unixMs())) {
                groups.deliverAgain(
                        group,
                        delivery,
                        consumer,
                        id,
                        ctx.unixMs(),
                        justIds ? groups.deliveries(delivery) : groups.oneMoreDelivery(delivery));
                byte[] idText = StreamId.text(id.ms(), id.seq());
                taken(ctx, stream, args, idText, group, delivery);
                claimed.add(id.ms(), id.seq());
            }
            // The group's own tree did not change, so the position is still valid.
            at = groups.next(at);
        }
        reply.array(3);
        if (at == StreamGroups.NONE) {
            Streams.replyId(stream, 0, 0, reply);
        } else {
            Streams.replyId(stream, groups.ms(at), groups.seq(at), reply);
        }
        replyClaimed(stream, claimed, justIds, reply);
        reply.array(deleted.count);
        for (int i = 0; i < deleted.count; i++) {
            Streams.replyId(stream, deleted.ms(i), deleted.seq(i), reply);
        }
    }
}
