// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.support.PickedPlaces;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.collection.SetValue;

/// SUNION, SUNIONSTORE and SUNIONCARD: the members of all sets are copied into one, unless a few lookups can replace that.
///
/// Thread: handlers run on the node's loop and never block.
final class SetUnionCommands {
    /// For a reply, looking up each member in the sets before it is faster than copying it, if there are at most so many sets.
    private static final int LOOKED_UP_SETS_MAX = 4;

    /// That notes the new members on the Java heap, so larger unions are copied too.
    private static final int LOOKED_UP_MEMBERS_MAX = 1 << 17;

    private SetUnionCommands() {}

    static void sunion(CommandContext ctx, Args args, ReplyWriter reply) {
        int[] refs = SetAlgebra.distinct(SetAlgebra.sources(ctx, args, 1, args.count() - 1));
        SetValue set = ctx.values().sets();
        if (refs.length <= 1) {
            SetCommands.replyAll(refs.length == 0 ? null : set.open(refs[0]), reply);
            return;
        }
        boolean integers = SetAlgebra.areIntsets(ctx, refs);
        int largest = largestCount(ctx, refs);
        if (!integers && refs.length <= LOOKED_UP_SETS_MAX && largest <= LOOKED_UP_MEMBERS_MAX) {
            replyWithoutCopy(ctx, refs, reply);
            return;
        }
        // The result is discarded after the reply, so it need not be compact.
        SetValue drafts = ctx.values().setDrafts();
        SetValue result =
                integers ? drafts.draft(ValueKind.SET_INTSET) : drafts.draftTable(largest);
        addAll(set, refs, result);
        SetAlgebra.reply(result, reply);
    }

    private static void replyWithoutCopy(CommandContext ctx, int[] refs, ReplyWriter reply) {
        SetAlgebra.sortBySize(ctx, refs, 0, false);
        SetValue set = ctx.values().sets();
        var further = new PickedPlaces[refs.length];
        long count = set.open(refs[0]).count();
        for (int i = 1; i < refs.length; i++) {
            int[] withEarlier = new int[i + 1];
            withEarlier[0] = refs[i];
            System.arraycopy(refs, 0, withEarlier, 1, i);
            further[i] = new OtherSets(ctx, withEarlier).pickLacking(set);
            count += further[i].count();
        }
        reply.set(count);
        set.open(refs[0]).forEach(member -> SetCommands.reply(member, reply));
        for (int i = 1; i < refs.length; i++) {
            SetAlgebra.replyMembers(set.open(refs[i]), further[i], reply);
        }
    }

    static void sunionstore(CommandContext ctx, Args args, ReplyWriter reply) {
        int[] refs = SetAlgebra.distinct(SetAlgebra.sources(ctx, args, 2, args.count() - 2));
        SetValue result = ctx.values().setDrafts().draft(ValueKind.SET_INTSET);
        // Enough if the other sets add as many members as the largest has.
        result.beginAdding(Math.clamp(2L * largestCount(ctx, refs), 0, Integer.MAX_VALUE));
        addAll(ctx.values().sets(), refs, result);
        SetAlgebra.store(ctx, args, result, reply);
    }

    /// Copies only the members that the largest set lacks.
    static void sunioncard(CommandContext ctx, Args args, ReplyWriter reply) {
        var request = SetCount.parse(args, true);
        int[] refs = SetAlgebra.distinct(request.sources(ctx, args));
        if (refs.length == 0) {
            reply.integer(0);
            return;
        }
        SetAlgebra.sortBySize(ctx, refs, 0, false);
        SetValue largest = ctx.values().otherSets().open(refs[0]);
        SetValue further = ctx.values().setDrafts().draft(ValueKind.SET_TABLE);
        long count = Math.min(largest.count(), request.limit());
        for (int i = 1; i < refs.length && count < request.limit(); i++) {
            SetValue set = ctx.values().sets().open(refs[i]);
            count =
                    request.count(
                            set, count, member -> !largest.contains(member) && further.add(member));
        }
        further.discard();
        reply.integer(count);
    }

    private static void addAll(SetValue set, int[] refs, SetValue result) {
        for (int ref : refs) {
            result.addAll(set.open(ref));
        }
    }

    private static int largestCount(CommandContext ctx, int[] refs) {
        int largest = 0;
        for (int ref : refs) {
            largest = Math.max(largest, ctx.values().otherSets().open(ref).count());
        }
        return largest;
    }
}
