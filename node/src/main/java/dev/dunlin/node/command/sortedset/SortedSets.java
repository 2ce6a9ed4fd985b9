// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sortedset;

import dev.dunlin.formats.number.DoubleParser;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.support.Lookup;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.SortedSetBuilder;
import dev.dunlin.store.value.collection.SortedSetValue;
import org.jspecify.annotations.Nullable;

/// Looks up the sorted sets that commands name.
///
/// Thread: the node's loop.
final class SortedSets {
    private static final Lookup<SortedSetValue> LOOKUP =
            new Lookup<>(ValueKind::isSortedSet, Values::sortedSets);

    private SortedSets() {}

    /// {@return the same as [Lookup#read]}
    static @Nullable SortedSetValue read(CommandContext ctx, Args args, int argument) {
        return LOOKUP.read(ctx, args, argument);
    }

    /// {@return the same as [Lookup#write]}
    static @Nullable SortedSetValue write(CommandContext ctx, Args args, int argument) {
        return LOOKUP.write(ctx, args, argument);
    }

    /// {@return the same as [Lookup#create]}
    static SortedSetValue create(CommandContext ctx, Args args, int argument) {
        return LOOKUP.create(ctx, args, argument);
    }

    /// Records that so many elements were removed, and deletes the set if none is left.
    static void removed(
            CommandContext ctx, Args args, int argument, SortedSetValue set, long elements) {
        if (set.count() == 0) {
            ctx.delete(args, argument, set.ref(), elements);
        } else {
            ctx.changed(args, argument, elements);
        }
    }

    /// Stores a result under a key, in place of any old value. An empty result deletes the key.
    ///
    /// @param changes how many changes to record
    /// @return how many elements there are
    static int store(
            CommandContext ctx, Args args, int argument, SortedSetBuilder result, long changes) {
        int count = result.count();
        if (count == 0) {
            result.discard();
            ctx.deleteTarget(args, argument);
            return 0;
        }
        int old = ctx.write(args, argument);
        if (old != CommandContext.MISSING) {
            ctx.database().delete(args.slot(argument), old, args.hash(argument));
        }
        result.store(
                ctx.values().sortedSets(),
                ctx.database(),
                args.slot(argument),
                args.address(argument),
                args.bytes(argument),
                args.hash(argument));
        ctx.changed(args, argument, changes);
        return count;
    }

    /// Writes the header of a list of elements. With scores, they are pairs in RESP3 and one flat array in RESP2.
    static void header(ReplyWriter reply, long elements, boolean withScores) {
        reply.array(withScores && !reply.resp3() ? elements * 2 : elements);
    }

    /// Writes one element of such a list.
    static void element(ReplyWriter reply, SortedSetValue element, boolean withScores) {
        if (withScores && reply.resp3()) {
            reply.array(2);
        }
        reply.bulk(element.memberAddress(), element.memberBytes());
        if (withScores) {
            score(reply, element);
        }
    }

    /// Writes the score of the element that a set shows.
    static void score(ReplyWriter reply, SortedSetValue element) {
        if (element.hasScoreText() && !reply.resp3()) {
            reply.bulk(element.scoreTextAddress(), element.scoreTextBytes());
        } else {
            reply.number(element.score());
        }
    }

    /// {@return a score or a weight; NaN if the argument is none} What the primary has accepted is not refused for being too small.
    static double scoreAt(CommandContext ctx, Args args, int argument) {
        return DoubleParser.parse(
                args.address(argument), args.bytes(argument), ctx.client().fromPrimary());
    }
}
