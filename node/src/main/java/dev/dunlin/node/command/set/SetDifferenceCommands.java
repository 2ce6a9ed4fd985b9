// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.collection.SetValue;

/// SDIFF, SDIFFSTORE and SDIFFCARD: the members of the first set that are in none of the others.
///
/// There are two ways, and as in Redis the cheaper one is used. The first looks up each member of the first set in the others
/// until one has it. It is good if the first set is small, or shares many members with the others; intsets are merged instead. The second copies the first
/// set and removes the members of the others from the copy. It is good if the others are small.
///
/// Thread: handlers run on the node's loop and never block.
final class SetDifferenceCommands {
    private SetDifferenceCommands() {}

    static void sdiff(CommandContext ctx, Args args, ReplyWriter reply) {
        int[] refs = SetAlgebra.sources(ctx, args, 1, args.count() - 1);
        if (isEmpty(refs)) {
            reply.set(0);
            return;
        }
        if (mayMerge(ctx, refs)) {
            SetAlgebra.reply(merge(ctx, refs, Long.MAX_VALUE), reply);
            return;
        }
        SetValue first = ctx.values().sets();
        if (isLookingCheaper(ctx, refs)) {
            SetAlgebra.sortBySize(ctx, refs, 1, false);
            SetAlgebra.reply(first, new OtherSets(ctx, refs).pickLacking(first), reply);
            return;
        }
        boolean integers = first.open(refs[0]).kind() == ValueKind.SET_INTSET;
        SetValue result =
                ctx.values()
                        .setDrafts()
                        .draft(integers ? ValueKind.SET_INTSET : ValueKind.SET_TABLE);
        takeOut(first, refs, result);
        SetAlgebra.reply(result, reply);
    }

    static void sdiffstore(CommandContext ctx, Args args, ReplyWriter reply) {
        int[] refs = SetAlgebra.sources(ctx, args, 2, args.count() - 2);
        if (isEmpty(refs)) {
            SetAlgebra.storeNothing(ctx, args, reply);
            return;
        }
        if (mayMerge(ctx, refs)) {
            SetValue merged = merge(ctx, refs, Long.MAX_VALUE);
            merged.compactIntegers();
            SetAlgebra.store(ctx, args, merged, reply);
            return;
        }
        SetValue first = ctx.values().sets();
        SetValue result = ctx.values().setDrafts().draft(ValueKind.SET_INTSET);
        result.beginAdding(first.open(refs[0]).count());
        if (isLookingCheaper(ctx, refs)) {
            SetAlgebra.sortBySize(ctx, refs, 1, false);
            var others = new OtherSets(ctx, refs);
            first.open(refs[0])
                    .forEach(member -> {
                        if (!others.anyContains(member)) {
                            result.add(member);
                        }
                    });
        } else {
            takeOut(first, refs, result);
        }
        SetAlgebra.store(ctx, args, result, reply);
    }

    static void sdiffcard(CommandContext ctx, Args args, ReplyWriter reply) {
        var request = SetCount.parse(args, false);
        int[] named = request.sources(ctx, args);
        if (isEmpty(named)) {
            reply.integer(0);
            return;
        }
        int[] refs = SetAlgebra.distinct(named);
        if (mayMerge(ctx, refs)) {
            SetAlgebra.replyCount(merge(ctx, refs, request.limit()), request.limit(), reply);
            return;
        }
        SetValue first = ctx.values().sets();
        if (isLookingCheaper(ctx, refs)) {
            SetAlgebra.sortBySize(ctx, refs, 1, false);
            var others = new OtherSets(ctx, refs);
            reply.integer(
                    request.count(first.open(refs[0]), 0, member -> !others.anyContains(member)));
            return;
        }
        SetValue result = ctx.values().setDrafts().draft(ValueKind.SET_TABLE);
        takeOut(first, refs, result);
        SetAlgebra.replyCount(result, request.limit(), reply);
    }

    private static boolean mayMerge(CommandContext ctx, int[] refs) {
        return SetAlgebra.areIntsets(ctx, refs) && isLookingCheaper(ctx, refs);
    }

    private static SetValue merge(CommandContext ctx, int[] refs, long countMax) {
        return ctx.values().setDrafts().draftOfIntsets(refs, false, countMax);
    }

    /// {@return whether the result must be empty: the first set does not exist, or is also one of the others}
    private static boolean isEmpty(int[] refs) {
        boolean empty = refs[0] == CommandContext.MISSING;
        for (int i = 1; i < refs.length; i++) {
            empty |= refs[i] == refs[0];
        }
        return empty;
    }

    private static boolean isLookingCheaper(CommandContext ctx, int[] refs) {
        SetValue set = ctx.values().otherSets();
        long ofFirst = set.open(refs[0]).count();
        long looking = 0;
        long takingOut = 0;
        for (int ref : refs) {
            if (ref != CommandContext.MISSING) {
                looking += ofFirst;
                takingOut += set.open(ref).count();
            }
        }
        // Lookups stop at the first hit and copy less, so they count half.
        return looking / 2 <= takingOut;
    }

    private static void takeOut(SetValue set, int[] refs, SetValue result) {
        result.addAll(set.open(refs[0]));
        for (int i = 1; i < refs.length && result.count() > 0; i++) {
            if (refs[i] != CommandContext.MISSING) {
                set.open(refs[i]).forEach(result::remove);
            }
        }
    }
}
