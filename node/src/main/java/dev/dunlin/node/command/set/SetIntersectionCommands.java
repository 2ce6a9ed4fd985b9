// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.support.PickedPlaces;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.collection.SetValue;

/// SINTER, SINTERSTORE and SINTERCARD: each member of the smallest set is looked up in the others, smaller sets first. Intsets are merged.
///
/// Thread: handlers run on the node's loop and never block.
final class SetIntersectionCommands {
    private SetIntersectionCommands() {}

    static void sinter(CommandContext ctx, Args args, ReplyWriter reply) {
        int[] refs = SetAlgebra.sources(ctx, args, 1, args.count() - 1);
        if (SetAlgebra.anyMissing(refs)) {
            reply.set(0);
            return;
        }
        SetValue smallest = smallest(ctx, refs);
        if (refs.length == 1) {
            SetCommands.replyAll(smallest, reply);
            return;
        }
        if (SetAlgebra.areIntsets(ctx, refs)) {
            SetAlgebra.reply(merge(ctx, refs, Long.MAX_VALUE), reply);
            return;
        }
        var others = new OtherSets(ctx, refs);
        var picked = new PickedPlaces();
        smallest.forEach(member -> {
            if (others.allContain(member)) {
                picked.add(member.place());
            }
        });
        SetAlgebra.reply(smallest, picked, reply);
    }

    /// {@return the smallest set, after sorting `refs` by size}
    private static SetValue smallest(CommandContext ctx, int[] refs) {
        SetAlgebra.sortBySize(ctx, refs, 0, true);
        return ctx.values().sets().open(refs[0]);
    }

    static void sinterstore(CommandContext ctx, Args args, ReplyWriter reply) {
        int[] refs = SetAlgebra.sources(ctx, args, 2, args.count() - 2);
        if (SetAlgebra.anyMissing(refs)) {
            SetAlgebra.storeNothing(ctx, args, reply);
            return;
        }
        SetValue smallest = smallest(ctx, refs);
        SetValue result =
                SetAlgebra.areIntsets(ctx, refs)
                        ? merge(ctx, refs, Long.MAX_VALUE)
                        : lookUp(ctx, smallest, refs);
        result.compactIntegers();
        SetAlgebra.store(ctx, args, result, reply);
    }

    private static SetValue lookUp(CommandContext ctx, SetValue smallest, int[] refs) {
        var others = new OtherSets(ctx, refs);
        boolean integers = smallest.kind() == ValueKind.SET_INTSET;
        SetValue result =
                ctx.values()
                        .setDrafts()
                        .draft(integers ? ValueKind.SET_INTSET : ValueKind.SET_LISTPACK);
        result.beginAdding(smallest.count());
        smallest.forEach(member -> {
            if (others.allContain(member)) {
                result.add(member);
            }
        });
        return result;
    }

    private static SetValue merge(CommandContext ctx, int[] refs, long countMax) {
        return ctx.values().setDrafts().draftOfIntsets(refs, true, countMax);
    }

    static void sintercard(CommandContext ctx, Args args, ReplyWriter reply) {
        var request = SetCount.parse(args, false);
        int[] refs = request.sources(ctx, args);
        if (SetAlgebra.anyMissing(refs)) {
            reply.integer(0);
            return;
        }
        SetValue smallest = smallest(ctx, refs);
        if (SetAlgebra.areIntsets(ctx, refs)) {
            SetAlgebra.replyCount(merge(ctx, refs, request.limit()), request.limit(), reply);
            return;
        }
        var others = new OtherSets(ctx, refs);
        reply.integer(request.count(smallest, 0, others::allContain));
    }
}
