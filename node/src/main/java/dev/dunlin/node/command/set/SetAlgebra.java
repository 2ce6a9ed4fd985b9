// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.support.PickedPlaces;
import dev.dunlin.node.command.support.WorkLimit;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.collection.SetValue;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/// What intersections, unions and differences have in common: where their sets come from, and where the results go.
///
/// Thread: the node's loop.
final class SetAlgebra {
    private SetAlgebra() {}

    /// {@return the entries of the sets that the arguments name, [CommandContext#MISSING] for each key that does not exist}
    ///
    /// @throws CommandException WRONGTYPE when any of the keys holds another type
    static int[] sources(CommandContext ctx, Args args, int first, int count) {
        int[] refs = new int[count];
        double members = 0;
        for (int i = 0; i < count; i++) {
            refs[i] = ctx.require(ctx.read(args, first + i), ValueKind::isSet);
            members +=
                    refs[i] == CommandContext.MISSING
                            ? 0
                            : ctx.values().otherSets().open(refs[i]).count();
        }
        WorkLimit.requireSteps(ctx, members);
        return refs;
    }

    /// {@return the sets that exist, each once, in the order in which they were named}
    static int[] distinct(int[] refs) {
        Set<Integer> seen = new HashSet<>();
        int[] distinct = new int[refs.length];
        for (int ref : refs) {
            if (ref != CommandContext.MISSING && seen.add(ref)) {
                distinct[seen.size() - 1] = ref;
            }
        }
        return Arrays.copyOf(distinct, seen.size());
    }

    /// {@return whether all sets that exist are intsets} These are in order, so they can be merged.
    static boolean areIntsets(CommandContext ctx, int[] refs) {
        for (int ref : refs) {
            if (ref != CommandContext.MISSING
                    && Entry.kind(ctx.entry(ref)) != ValueKind.SET_INTSET) {
                return false;
            }
        }
        return true;
    }

    static boolean anyMissing(int[] refs) {
        for (int ref : refs) {
            if (ref == CommandContext.MISSING) {
                return true;
            }
        }
        return false;
    }

    /// Sorts sets by size. Those of equal size stay in the order in which they were named.
    static void sortBySize(CommandContext ctx, int[] refs, int from, boolean ascending) {
        SetValue set = ctx.values().otherSets();
        long[] order = new long[refs.length - from];
        for (int i = 0; i < order.length; i++) {
            int ref = refs[from + i];
            long count = ref == CommandContext.MISSING ? 0 : set.open(ref).count();
            order[i] = (ascending ? count : -count) << Integer.SIZE | i;
        }
        Arrays.sort(order);
        int[] named = Arrays.copyOfRange(refs, from, refs.length);
        for (int i = 0; i < order.length; i++) {
            refs[from + i] = named[(int) order[i]];
        }
    }

    /// Replies with members that were picked from a set.
    static void reply(SetValue set, PickedPlaces picked, ReplyWriter reply) {
        reply.set(picked.count());
        replyMembers(set, picked, reply);
    }

    /// Same, after a header that the caller has written.
    static void replyMembers(SetValue set, PickedPlaces picked, ReplyWriter reply) {
        for (int i = 0; i < picked.count(); i++) {
            SetCommands.reply(set.show(picked.get(i)), reply);
        }
    }

    /// Completes a command whose result is a draft: replies with its members and discards it.
    static void reply(SetValue draft, ReplyWriter reply) {
        try {
            SetCommands.replyAll(draft, reply);
        } finally {
            draft.discard();
        }
    }

    /// Completes a command whose result is a draft: replies with its size, up to a limit, and discards it.
    static void replyCount(SetValue draft, long limit, ReplyWriter reply) {
        long count = Math.min(draft.count(), limit);
        draft.discard();
        reply.integer(count);
    }

    /// Completes a command whose result is a draft: stores it under the key in the first argument, in place of any old
    /// value, and replies with its size.
    static void store(CommandContext ctx, Args args, SetValue draft, ReplyWriter reply) {
        draft.endAdding();
        int count = draft.count();
        if (count == 0) {
            draft.discard();
            storeNothing(ctx, args, reply);
            return;
        }
        int old = ctx.write(args, 1);
        if (old != CommandContext.MISSING) {
            ctx.database().delete(args.slot(1), old, args.hash(1));
        }
        draft.attach(
                ctx.database(),
                args.slot(1),
                args.address(1),
                args.bytes(1),
                args.hash(1),
                Database.NO_EXPIRY);
        ctx.changed(args, 1);
        reply.integer(count);
    }

    /// Completes a command whose result is to be stored but is empty: deletes the key in the first argument,
    /// because there are no empty sets.
    static void storeNothing(CommandContext ctx, Args args, ReplyWriter reply) {
        ctx.deleteTarget(args, 1);
        reply.integer(0);
    }
}
