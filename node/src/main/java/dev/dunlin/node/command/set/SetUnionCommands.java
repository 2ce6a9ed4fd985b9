// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.collection.SetValue;

/// SUNION, SUNIONSTORE and SUNIONCARD: the members of all sets are copied into one.
///
/// Thread: handlers run on the node's loop and never block.
final class SetUnionCommands {
    private SetUnionCommands() {}

    static void sunion(CommandContext ctx, Args args, ReplyWriter reply) {
        int[] refs = SetAlgebra.distinct(SetAlgebra.sources(ctx, args, 1, args.count() - 1));
        SetValue set = ctx.values().sets();
        if (refs.length <= 1) {
            SetCommands.replyAll(refs.length == 0 ? null : set.open(refs[0]), reply);
            return;
        }
        boolean integers = true;
        int largest = 0;
        for (int ref : refs) {
            integers &= set.open(ref).kind() == ValueKind.SET_INTSET;
            largest = Math.max(largest, set.count());
        }
        // The result is discarded after the reply, so it need not be compact.
        SetValue drafts = ctx.values().setDrafts();
        SetValue result =
                integers ? drafts.draft(ValueKind.SET_INTSET) : drafts.draftTable(largest);
        addAll(set, refs, result);
        SetAlgebra.reply(result, reply);
    }

    static void sunionstore(CommandContext ctx, Args args, ReplyWriter reply) {
        int[] refs = SetAlgebra.distinct(SetAlgebra.sources(ctx, args, 2, args.count() - 2));
        SetValue result = ctx.values().setDrafts().draft(ValueKind.SET_INTSET);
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
}
