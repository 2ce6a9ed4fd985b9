// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.support.WorkLimit;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.collection.SetMember;
import dev.dunlin.store.value.collection.SetValue;
import java.util.ArrayList;
import java.util.List;

/// SPOP and SRANDMEMBER: random members, each as likely as any other.
///
/// As in Redis, SPOP is logged as SREM of the members that it removed, or as DEL if its count covers the whole set.
///
/// Thread: handlers run on the node's loop and never block.
final class SetRandomCommands {

    private static final byte[] SREM = "SREM".getBytes(UTF_8);

    /// At most so many members are in one SREM, as in Redis since 7.2.
    private static final int LOGGED_TOGETHER_MAX = 1024;

    private SetRandomCommands() {}

    static void spop(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() == 2) {
            popOne(ctx, args, reply);
            return;
        }
        if (args.count() > 3) {
            throw new CommandException(RespError.SYNTAX);
        }
        long count = args.longAt(2, RespError.POSITIVE_RANGE);
        if (count < 0) {
            throw new CommandException(RespError.POSITIVE_RANGE);
        }
        SetValue set = Sets.write(ctx, args, 1);
        if (set == null || count == 0) {
            reply.set(0);
        } else if (count >= set.count()) {
            SetCommands.replyAll(set, reply);
            ctx.delete(args, 1, set.ref(), set.count());
            if (ctx.effects().listening()) {
                ctx.effects().instead(ctx.deletes().deletionWord(), args.copy(1));
            }
        } else {
            popSome(ctx, args, set, (int) count, reply);
        }
    }

    private static void popOne(CommandContext ctx, Args args, ReplyWriter reply) {
        SetValue set = Sets.write(ctx, args, 1);
        if (set == null) {
            reply.nil();
            return;
        }
        SetMember member = set.random(ctx.random());
        SetCommands.reply(member, reply);
        if (ctx.effects().listening()) {
            ctx.effects().instead(SREM, args.copy(1), copy(member));
        }
        set.remove(member);
        SetCommands.removed(ctx, args, 1, set, 1);
    }

    private static void popSome(
            CommandContext ctx, Args args, SetValue set, int count, ReplyWriter reply) {
        HeapRoom.require((long) count * Integer.BYTES);
        ctx.requireRoomToLog(count / LOGGED_TOGETHER_MAX, args.bytes(1));
        boolean logged = ctx.effects().listening();
        List<byte[]> removal = new ArrayList<>(List.of(SREM, args.copy(1)));
        long[] removalBytes = {0};
        reply.set(count);
        set.pop(
                count,
                ctx.random(),
                popped -> {
                    // One member waits to be logged while the next is copied.
                    HeapRoom.require(logged ? 3L * popped.longestBytes() : 0);
                    reply.requireRoom(popped.bytes() + (long) ReplyWriter.ELEMENT_BYTES * count);
                },
                member -> {
                    SetCommands.reply(member, reply);
                    if (logged) {
                        removal.add(copy(member));
                        removalBytes[0] += member.bytes();
                    }
                    if (removal.size() == 2 + LOGGED_TOGETHER_MAX
                            || removalBytes[0] >= HeapBudget.UNCHECKED_BYTES) {
                        removalBytes[0] = 0;
                        logged(ctx, removal);
                    }
                });
        if (removal.size() > 2) {
            logged(ctx, removal);
        }
        ctx.changed(args, 1, count);
    }

    private static void logged(CommandContext ctx, List<byte[]> removal) {
        ctx.effects().instead(removal.toArray(new byte[0][]));
        removal.subList(2, removal.size()).clear();
    }

    private static byte[] copy(SetMember member) {
        return HeapRoom.copy(member.address(), member.bytes());
    }

    static void srandmember(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() == 2) {
            SetValue set = Sets.read(ctx, args, 1);
            if (set == null) {
                reply.nil();
            } else {
                SetCommands.reply(set.random(ctx.random()), reply);
            }
            return;
        }
        if (args.count() > 3) {
            throw new CommandException(RespError.SYNTAX);
        }
        long count = args.longAt(2);
        if (count == Long.MIN_VALUE) {
            throw new CommandException(RespError.outOfRange(-Long.MAX_VALUE, Long.MAX_VALUE));
        }
        SetValue set = Sets.read(ctx, args, 1);
        if (set == null || count == 0) {
            reply.array(0);
        } else if (count < 0) {
            repeated(ctx, set, -count, reply);
        } else {
            int wanted = (int) Math.min(count, set.count());
            reply.array(wanted);
            set.forEachRandom(wanted, ctx.random(), member -> SetCommands.reply(member, reply));
        }
    }

    private static void repeated(CommandContext ctx, SetValue set, long count, ReplyWriter reply) {
        WorkLimit.requireDraws(count);
        reply.array(count);
        for (long i = 0; i < count; i++) {
            SetCommands.reply(set.random(ctx.random()), reply);
        }
    }
}
