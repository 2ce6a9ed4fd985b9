// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.list;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.blocking.KeyWaiters;
import dev.dunlin.node.command.support.KeyWait;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.collection.ListValue;
import java.util.ArrayList;
import java.util.List;

/// LMOVEM and BLMOVEM: they move several elements from the list in argument 1 to that in argument 2.
///
/// As in Redis 8.10, all elements are popped before any is pushed, which shows when both keys are the same. The log
/// gets pushes and one pop, which older servers can apply.
///
/// Thread: handlers run on the node's loop and never block; clients do.
///
/// @param countMin with fewer elements in the source, none is moved
/// @param keepsOrder true for BULK; with OBO, elements are pushed in the order in which they were popped
record ListMove(
        boolean fromLeft, boolean toLeft, long countMin, long countMax, boolean keepsOrder) {
    static final List<KeySpec> KEYS =
            List.of(
                    KeySpec.first("RW", "access", "delete"),
                    KeySpec.range(2, 0, 1, "RW", "insert"));

    private static final int SOURCE = 1;
    private static final int TARGET = 2;

    /// About what the copy of an element takes of the Java heap besides its bytes.
    private static final int ELEMENT_BYTES = 72;

    /// A logged push ends once its elements take this much, so that it stays within a replica's limits for a request.
    private static final int PUSH_BYTES = 64 << 10;

    static void lmovem(CommandContext ctx, Args args, ReplyWriter reply) {
        if (!parse(args, ListPops.isLeft(args, 3), ListPops.isLeft(args, 4), 5)
                .run(ctx, args, reply)) {
            reply.nilArray();
        }
    }

    static void blmovem(CommandContext ctx, Args args, ReplyWriter reply) {
        boolean fromLeft = ListPops.isLeft(args, 3);
        boolean toLeft = ListPops.isLeft(args, 4);
        long timeoutMs = KeyWait.timeoutOfSeconds(ctx, args, 5);
        ListMove move = parse(args, fromLeft, toLeft, 6);
        if (move.run(ctx, args, reply)) {
            return;
        }
        if (!ctx.mayBlock()) {
            reply.nilArray();
            return;
        }
        // With the count as its condition, it does not delay clients that need fewer elements.
        ctx.block(
                args,
                new KeyWaiters.Wish(
                        List.of(args.copy(SOURCE)),
                        ValueKind::isList,
                        false,
                        timeoutMs,
                        ReplyWriter::nilArray,
                        0,
                        List.of(move.countMin)));
    }

    /// @param options where `COUNT|EXACTLY n OBO|BULK` may stand
    private static ListMove parse(Args args, boolean fromLeft, boolean toLeft, int options) {
        if (args.count() == options) {
            return new ListMove(fromLeft, toLeft, 1, 1, true);
        }
        CommandException.check(args.count() == options + 3, RespError.SYNTAX);
        boolean exactly = args.is(options, "exactly");
        CommandException.check(exactly || args.is(options, "count"), RespError.SYNTAX);
        long count = args.longAt(options + 1, ListCommands.POP_COUNT);
        CommandException.check(count > 0, ListCommands.POP_COUNT);
        boolean bulk = args.is(options + 2, "bulk");
        CommandException.check(bulk || args.is(options + 2, "obo"), RespError.SYNTAX);
        return new ListMove(fromLeft, toLeft, exactly ? count : 1, count, bulk);
    }

    /// Moves the elements, and replies with them in the order that they have in the target.
    ///
    /// @return false if there are too few; then nothing was changed or written
    private boolean run(CommandContext ctx, Args args, ReplyWriter reply) {
        int ref = ctx.require(ctx.write(args, SOURCE), ValueKind::isList);
        long length =
                ref == CommandContext.MISSING ? 0 : Lists.open(ctx, args, SOURCE, ref).count();
        if (length < countMin) {
            return false;
        }
        int targetRef = ctx.require(ctx.write(args, TARGET), ValueKind::isList);
        boolean sameKey = ref == targetRef;
        long count = Math.min(countMax, length);
        List<Blob> popped = copyElements(ctx, args, Lists.open(ctx, args, SOURCE, ref), count);
        List<Blob> moved = (keepsOrder ? !fromLeft : toLeft) ? popped.reversed() : popped;
        reply.array(count);
        moved.forEach(element -> reply.bulk(element.array()));

        // A list that is emptied loses its TTL, so one that moves as a whole grows first.
        boolean whole = sameKey && count == length;
        boolean popsFirst = sameKey && !whole;
        boolean popsLeft = whole ? !toLeft : fromLeft;
        List<Blob> pushed = toLeft ? moved.reversed() : moved;
        if (ctx.effects().listening()) {
            List<byte[][]> commands = pushes(args.copy(TARGET), pushed);
            byte[][] pop = {
                word(popsLeft ? "LPOP" : "RPOP"), args.copy(SOURCE), word(Long.toString(count))
            };
            commands.add(popsFirst ? 0 : commands.size(), pop);
            commands.forEach(ctx.effects()::instead);
        }

        ListValue list = ListPops.target(ctx, args, TARGET, targetRef);
        if (popsFirst) {
            list.removeFromEnd(popsLeft, count);
        }
        list.pushAll(toLeft, pushed);
        // As in Redis, one list notifies its pop first.
        String pushEvent = toLeft ? "lpush" : "rpush";
        String popEvent = fromLeft ? "lpop" : "rpop";
        ctx.event(sameKey ? popEvent : pushEvent);
        ctx.changed(args, TARGET, 0);
        list = Lists.open(ctx, args, SOURCE, sameKey ? list.ref() : ref);
        if (!popsFirst) {
            list.removeFromEnd(popsLeft, count);
        }
        ctx.event(sameKey ? pushEvent : popEvent);
        Lists.removed(ctx, args, SOURCE, list, count);
        return true;
    }

    /// {@return the elements in the order in which they are popped}
    ///
    /// @throws CommandException if the Java heap or the log has no room for them
    private List<Blob> copyElements(CommandContext ctx, Args args, ListValue list, long count) {
        long bytes = count * ELEMENT_BYTES;
        HeapRoom.require(bytes);
        list.seek(fromLeft ? 0 : -1);
        for (long i = 0; i < count; i++, ListPops.step(list, fromLeft)) {
            bytes += list.show().elementBytes();
        }
        HeapRoom.require(bytes);
        ctx.requireRoomToLog(Math.min(count, bytes / PUSH_BYTES + 1), args.bytes(TARGET));
        ctx.requireRoomToLog(1, bytes);
        List<Blob> elements = new ArrayList<>((int) count);
        list.seek(fromLeft ? 0 : -1);
        for (long i = 0; i < count; i++, ListPops.step(list, fromLeft)) {
            list.show();
            elements.add(Blob.of(HeapRoom.copy(list.elementAddress(), list.elementBytes())));
        }
        return elements;
    }

    private List<byte[][]> pushes(byte[] key, List<Blob> elements) {
        List<byte[][]> commands = new ArrayList<>();
        for (var rest = elements.iterator(); rest.hasNext(); ) {
            List<byte[]> words = new ArrayList<>(List.of(word(toLeft ? "LPUSH" : "RPUSH"), key));
            long bytes = 0;
            while (rest.hasNext() && bytes < PUSH_BYTES) {
                words.add(rest.next().array());
                bytes += ELEMENT_BYTES + words.getLast().length;
            }
            commands.add(words.toArray(byte[][]::new));
        }
        return commands;
    }

    private static byte[] word(String text) {
        return text.getBytes(UTF_8);
    }
}
