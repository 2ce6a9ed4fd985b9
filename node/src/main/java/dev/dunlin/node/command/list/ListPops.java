// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.list;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.value.collection.ListValue;

/// Removes elements from lists and replies with them, both for commands that find elements at once and for
/// clients that have waited for them.
///
/// Nothing here knows which command is running: the caller says which arguments are keys. A method that returns whether there was
/// an element has either replied with it, or done nothing at all.
///
/// Thread: the node's loop.
final class ListPops {
    private static final byte[] LPOP = "LPOP".getBytes(UTF_8);
    private static final byte[] RPOP = "RPOP".getBytes(UTF_8);

    private ListPops() {}

    /// Removes an element from one end of a list and replies with it.
    ///
    /// @return whether there was one
    /// @throws CommandException WRONGTYPE
    static boolean pop(CommandContext ctx, Args args, int key, boolean left, ReplyWriter reply) {
        ListValue list = Lists.write(ctx, args, key);
        if (list == null) {
            return false;
        }
        list.seek(left ? 0 : -1);
        reply(list, reply);
        list.removeFromEnd(left, 1);
        ctx.event(left ? "lpop" : "rpop");
        Lists.removed(ctx, args, key, list, 1);
        return true;
    }

    /// Removes up to `countMax` elements, which must be at least 1, from one end of a list and replies with an array of them.
    ///
    /// @return how many were removed
    static long popMany(
            CommandContext ctx,
            Args args,
            int key,
            ListValue list,
            boolean left,
            long countMax,
            ReplyWriter reply) {
        long count = Math.min(countMax, list.count());
        reply.array(count);
        list.seek(left ? 0 : -1);
        for (long i = 0; i < count; i++) {
            if (i > 0) {
                step(list, left);
            }
            reply(list, reply);
        }
        list.removeFromEnd(left, count);
        ctx.event(left ? "lpop" : "rpop");
        Lists.removed(ctx, args, key, list, count);
        return count;
    }

    /// Removes up to `countMax` elements from one end of a list and replies with an array of the key and the array of elements.
    /// The logged command contains the exact number.
    ///
    /// @return whether there were any
    /// @throws CommandException WRONGTYPE
    static boolean popWithKey(
            CommandContext ctx,
            Args args,
            int key,
            boolean left,
            long countMax,
            ReplyWriter reply) {
        ListValue list = Lists.write(ctx, args, key);
        if (list == null) {
            return false;
        }
        reply.array(2);
        reply.bulk(args.address(key), args.bytes(key));
        long count = popMany(ctx, args, key, list, left, countMax, reply);
        if (ctx.effects().listening()) {
            ctx.effects()
                    .instead(
                            left ? LPOP : RPOP,
                            args.copy(key),
                            Long.toString(count).getBytes(UTF_8));
        }
        return true;
    }

    /// Moves an element from one end of a list to one end of another list, or of the same one, and replies with it.
    ///
    /// @return whether there was one
    /// @throws CommandException WRONGTYPE
    static boolean move(
            CommandContext ctx,
            Args args,
            int source,
            int target,
            boolean fromLeft,
            boolean toLeft,
            ReplyWriter reply) {
        int ref = ctx.require(ctx.write(args, source), ValueKind::isList);
        if (ref == CommandContext.MISSING) {
            return false;
        }
        int targetRef = ctx.require(ctx.write(args, target), ValueKind::isList);
        if (ref == targetRef) {
            rotate(ctx, args, source, fromLeft, toLeft, ref, reply);
            return true;
        }
        ListValue list = Lists.open(ctx, args, source, ref);
        list.seek(fromLeft ? 0 : -1);
        reply(list, reply);
        // The source's memory does not move while the target grows, so the
        // element's address stays valid.
        push(
                target(ctx, args, target, targetRef),
                toLeft,
                list.elementAddress(),
                list.elementBytes());
        ctx.event(toLeft ? "lpush" : "rpush");
        ctx.changed(args, target, 0);
        ctx.event(fromLeft ? "lpop" : "rpop");
        Lists.open(ctx, args, source, ref).removeFromEnd(fromLeft, 1);
        Lists.removed(ctx, args, source, list, 1);
        return true;
    }

    static ListValue target(CommandContext ctx, Args args, int target, int ref) {
        return ref != CommandContext.MISSING
                ? Lists.open(ctx, args, target, ref)
                : Lists.create(ctx, args, target);
    }

    private static void rotate(
            CommandContext ctx,
            Args args,
            int key,
            boolean fromLeft,
            boolean toLeft,
            int ref,
            ReplyWriter reply) {
        ListValue list = Lists.open(ctx, args, key, ref);
        list.seek(fromLeft ? 0 : -1);
        reply(list, reply);
        Allocator allocator = ctx.keyspace().allocator();
        int bytes = list.elementBytes();
        int kept = allocator.allocate(Math.max(1, bytes));
        long text = allocator.address(kept);
        Memory.copy(list.elementAddress(), text, bytes);
        list.removeFromEnd(fromLeft, 1);
        push(list, toLeft, text, bytes);
        allocator.free(kept);
        list.shrink();
        ctx.event(toLeft ? "lpush" : "rpush");
        ctx.changed(args, key);
        ctx.listeners().emit(fromLeft ? "lpop" : "rpop", args, key);
    }

    private static void push(ListValue list, boolean left, long text, int bytes) {
        list.makeRoom(bytes, list.entryBytes(text, bytes), 1);
        list.push(left, text, bytes);
    }

    /// Replies with the list's current element.
    static void reply(ListValue list, ReplyWriter reply) {
        list.show();
        reply.bulk(list.elementAddress(), list.elementBytes());
    }

    /// Steps to the next element, away from the left or the right end.
    static boolean step(ListValue list, boolean left) {
        return left ? list.next() : list.previous();
    }

    /// {@return whether an argument says LEFT and not RIGHT}
    ///
    /// @throws CommandException when it says neither
    static boolean isLeft(Args args, int argument) {
        if (args.is(argument, "left")) {
            return true;
        }
        if (args.is(argument, "right")) {
            return false;
        }
        throw new CommandException(RespError.SYNTAX);
    }
}
