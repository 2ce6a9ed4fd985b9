// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sortedset;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.WorkLimit;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.collection.SetMember;
import dev.dunlin.store.value.collection.SetValue;
import dev.dunlin.store.value.collection.SortedSetBuilder;
import dev.dunlin.store.value.collection.SortedSetValue;
import dev.dunlin.store.value.encoding.PackIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// ZUNION, ZINTER, ZDIFF and their variants.
///
/// Thread: handlers run on the node's loop and never block.
final class SortedSetAlgebraCommands {
    private static final RespError NOT_A_WEIGHT = RespError.of("ERR weight value is not a float");
    private static final RespError NEGATIVE_LIMIT = RespError.of("ERR LIMIT can't be negative");

    /// Copying a member into a union takes about as long as so many lookups.
    private static final int LOOKUPS_PER_COPY = 4;

    private SortedSetAlgebraCommands() {}

    private enum Operation {
        UNION,
        INTERSECTION,
        DIFFERENCE
    }

    /// How the scores of a member that is in several sets are combined.
    private enum Aggregate {
        SUM {
            @Override
            double of(double left, double right) {
                double sum = left + right;
                // As in Redis, the sum of infinity and minus infinity is 0.
                return Double.isNaN(sum) ? 0 : sum;
            }
        },
        MIN {
            @Override
            double of(double left, double right) {
                return right < left ? right : left;
            }
        },
        MAX {
            @Override
            double of(double left, double right) {
                return right > left ? right : left;
            }
        },
        /// Adds up the weights of the sets that have the member.
        COUNT {
            @Override
            double of(double left, double right) {
                return SUM.of(left, right);
            }
        };

        abstract double of(double left, double right);

        /// {@return what is multiplied by the weight of a set in which a member has this score}
        double operand(double score) {
            return this == COUNT ? 1 : score;
        }
    }

    /// One of the sets to combine.
    ///
    /// @param ref the entry, or [CommandContext#MISSING]
    /// @param index null for an input that does without one
    private record Input(int ref, int count, double weight, @Nullable PackIndex index) {}

    /// The parsed arguments.
    private record Request(
            List<Input> inputs, Aggregate aggregate, boolean withScores, long limit) {}

    static void zunion(CommandContext ctx, Args args, ReplyWriter reply) {
        reply(ctx, args, Operation.UNION, "zunion", reply);
    }

    static void zinter(CommandContext ctx, Args args, ReplyWriter reply) {
        reply(ctx, args, Operation.INTERSECTION, "zinter", reply);
    }

    static void zdiff(CommandContext ctx, Args args, ReplyWriter reply) {
        reply(ctx, args, Operation.DIFFERENCE, "zdiff", reply);
    }

    static void zunionstore(CommandContext ctx, Args args, ReplyWriter reply) {
        store(ctx, args, Operation.UNION, "zunionstore", reply);
    }

    static void zinterstore(CommandContext ctx, Args args, ReplyWriter reply) {
        store(ctx, args, Operation.INTERSECTION, "zinterstore", reply);
    }

    static void zdiffstore(CommandContext ctx, Args args, ReplyWriter reply) {
        store(ctx, args, Operation.DIFFERENCE, "zdiffstore", reply);
    }

    static void zintercard(CommandContext ctx, Args args, ReplyWriter reply) {
        Request request = parse(ctx, args, 1, Operation.INTERSECTION, "zintercard", false, true);
        List<Input> inputs = bySize(request.inputs);
        long limit = request.limit == 0 ? Long.MAX_VALUE : request.limit;
        Input smallest = inputs.getFirst();
        if (smallest.count == 0) {
            reply.integer(0);
        } else if (isSet(ctx, smallest.ref)) {
            SetValue set = ctx.values().sets().open(smallest.ref);
            reply.integer(set.count(limit, it -> isInAll(ctx, inputs, it.address(), it.bytes())));
        } else {
            SortedSetValue set = ctx.values().sortedSets().open(smallest.ref);
            reply.integer(
                    set.count(
                            limit,
                            it -> isInAll(ctx, inputs, it.memberAddress(), it.memberBytes())));
        }
    }

    private static boolean isInAll(CommandContext ctx, List<Input> inputs, long member, int bytes) {
        for (int i = 1; i < inputs.size(); i++) {
            Input input = inputs.get(i);
            if (input.ref != inputs.getFirst().ref && !contains(ctx, input, member, bytes)) {
                return false;
            }
        }
        return true;
    }

    private static void reply(
            CommandContext ctx, Args args, Operation operation, String name, ReplyWriter reply) {
        Request request = parse(ctx, args, 1, operation, name, false, false);
        SortedSetBuilder result = combine(ctx, operation, request);
        try {
            SortedSets.header(reply, result.count(), request.withScores);
            result.forEach((member, bytes, score) -> {
                if (request.withScores && reply.resp3()) {
                    reply.array(2);
                }
                reply.bulk(member, bytes);
                if (request.withScores) {
                    reply.number(score);
                }
            });
        } finally {
            result.discard();
        }
    }

    private static void store(
            CommandContext ctx, Args args, Operation operation, String name, ReplyWriter reply) {
        Request request = parse(ctx, args, 2, operation, name, true, false);
        reply.integer(SortedSets.store(ctx, args, 1, combine(ctx, operation, request), 1));
    }

    // Arguments

    private static Request parse(
            CommandContext ctx,
            Args args,
            int numkeys,
            Operation operation,
            String name,
            boolean stores,
            boolean counts) {
        long keys = args.longAt(numkeys);
        if (keys < 1) {
            throw new CommandException(
                    RespError.of("ERR at least 1 input key is needed for '" + name + "' command"));
        }
        if (keys > args.count() - numkeys - 1) {
            throw new CommandException(RespError.SYNTAX);
        }
        int count = (int) keys;
        var refs = new int[count];
        for (int i = 0; i < count; i++) {
            refs[i] =
                    ctx.require(ctx.read(args, numkeys + 1 + i), SortedSetAlgebraCommands::isInput);
        }
        var weights = new double[count];
        Arrays.fill(weights, 1);
        Aggregate aggregate = Aggregate.SUM;
        boolean withScores = false;
        long limit = 0;
        boolean aggregates = operation != Operation.DIFFERENCE && !counts;
        for (int i = numkeys + 1 + count; i < args.count(); i++) {
            int remaining = args.count() - i;
            if (aggregates && remaining >= count + 1 && args.is(i, "weights")) {
                for (int k = 0; k < count; k++) {
                    weights[k] = weight(ctx, args, ++i);
                }
            } else if (aggregates && remaining >= 2 && args.is(i, "aggregate")) {
                aggregate = aggregate(args, ++i);
            } else if (!stores && !counts && args.is(i, "withscores")) {
                withScores = true;
            } else if (counts && remaining >= 2 && args.is(i, "limit")) {
                limit = args.longAt(++i, NEGATIVE_LIMIT);
                if (limit < 0) {
                    throw new CommandException(NEGATIVE_LIMIT);
                }
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        List<Input> inputs = new ArrayList<>();
        double members = 0;
        for (int i = 0; i < count; i++) {
            PackIndex index = i < PackIndex.INPUTS_MAX ? new PackIndex() : null;
            inputs.add(new Input(refs[i], size(ctx, refs[i]), weights[i], index));
            members += inputs.getLast().count;
        }
        WorkLimit.requireSteps(ctx, members);
        return new Request(inputs, aggregate, withScores, limit);
    }

    private static double weight(CommandContext ctx, Args args, int argument) {
        double weight = SortedSets.scoreAt(ctx, args, argument);
        if (Double.isNaN(weight)) {
            throw new CommandException(NOT_A_WEIGHT);
        }
        return weight;
    }

    private static Aggregate aggregate(Args args, int argument) {
        for (Aggregate aggregate : Aggregate.values()) {
            if (args.is(argument, aggregate.name().toLowerCase(Locale.ROOT))) {
                return aggregate;
            }
        }
        throw new CommandException(RespError.SYNTAX);
    }

    // Inputs: only this part knows which types they may have

    private static boolean isInput(int kind) {
        return ValueKind.isSortedSet(kind) || ValueKind.isSet(kind);
    }

    /// {@return whether an input is a plain set, whose members all count with a score of 1}
    private static boolean isSet(CommandContext ctx, int ref) {
        return ValueKind.isSet(Entry.kind(ctx.entry(ref)));
    }

    private static int size(CommandContext ctx, int ref) {
        if (ref == CommandContext.MISSING) {
            return 0;
        }
        return isSet(ctx, ref)
                ? ctx.values().sets().open(ref).count()
                : ctx.values().sortedSets().open(ref).count();
    }

    /// Is called with each member and its score.
    @FunctionalInterface
    private interface MemberVisitor {
        void visit(long member, int bytes, double score);
    }

    private static void forEach(CommandContext ctx, Input input, MemberVisitor visitor) {
        if (input.count == 0) {
            return;
        }
        if (isSet(ctx, input.ref)) {
            ctx.values()
                    .sets()
                    .open(input.ref)
                    .forEach(member -> visitor.visit(member.address(), member.bytes(), 1));
        } else {
            ctx.values()
                    .sortedSets()
                    .open(input.ref)
                    .forEach(element ->
                            visitor.visit(
                                    element.memberAddress(),
                                    element.memberBytes(),
                                    element.score()));
        }
    }

    private static boolean contains(CommandContext ctx, Input input, long member, int bytes) {
        if (input.count == 0) {
            return false;
        }
        PackIndex index = input.index;
        if (isSet(ctx, input.ref)) {
            SetValue set = ctx.values().otherSets().open(input.ref);
            SetMember wanted = ctx.values().member().ofText(member, bytes);
            return index == null ? set.contains(wanted) : set.contains(wanted, index);
        }
        SortedSetValue set = ctx.values().otherSortedSets().open(input.ref);
        return index == null ? set.find(member, bytes) : set.find(member, bytes, index);
    }

    /// {@return the score of the member that [#contains] has just found}
    private static double foundScore(CommandContext ctx, Input input) {
        return isSet(ctx, input.ref) ? 1 : ctx.values().otherSortedSets().score();
    }

    // Combining

    private static SortedSetBuilder combine(
            CommandContext ctx, Operation operation, Request request) {
        var result = new SortedSetBuilder(ctx.keyspace());
        switch (operation) {
            case UNION -> unite(ctx, request, result);
            case INTERSECTION -> intersect(ctx, request, result);
            case DIFFERENCE -> subtract(ctx, request, result);
        }
        return result;
    }

    private static List<Input> bySize(List<Input> inputs) {
        List<Input> sorted = new ArrayList<>(inputs);
        sorted.sort(Comparator.comparingInt(Input::count));
        return sorted;
    }

    /// {@return the score times its weight; as in Redis, infinity times 0 is 0}
    private static double weighted(double weight, double score) {
        double product = weight * score;
        return Double.isNaN(product) ? 0 : product;
    }

    private static void unite(CommandContext ctx, Request request, SortedSetBuilder result) {
        List<Input> inputs = bySize(request.inputs);
        // The two largest inputs; further ones often add little.
        result.beginSearchable(
                (long) inputs.getLast().count
                        + (inputs.size() > 1 ? inputs.get(inputs.size() - 2).count : 0));
        for (Input input : inputs) {
            forEach(
                    ctx,
                    input,
                    (member, bytes, score) -> {
                        double value = weighted(input.weight, request.aggregate.operand(score));
                        int there = result.find(member, bytes);
                        if (there == Allocator.NULL) {
                            result.add(member, bytes, value);
                        } else {
                            result.score(there, request.aggregate.of(result.score(there), value));
                        }
                    });
        }
    }

    private static void intersect(CommandContext ctx, Request request, SortedSetBuilder result) {
        List<Input> inputs = bySize(request.inputs);
        Input smallest = inputs.getFirst();
        forEach(
                ctx,
                smallest,
                (member, bytes, score) -> {
                    double value = weighted(smallest.weight, request.aggregate.operand(score));
                    for (int i = 1; i < inputs.size(); i++) {
                        Input input = inputs.get(i);
                        if (!contains(ctx, input, member, bytes)) {
                            return;
                        }
                        double other = foundScore(ctx, input);
                        value =
                                request.aggregate.of(
                                        value, input.weight * request.aggregate.operand(other));
                    }
                    result.add(member, bytes, value);
                });
    }

    /// Each member of the first input is looked up in the others. Those that are much smaller are united before, so the work grows only with the sum
    /// of all sizes.
    private static void subtract(CommandContext ctx, Request request, SortedSetBuilder result) {
        Input first = request.inputs.getFirst();
        List<Input> searched = new ArrayList<>();
        List<Input> small = new ArrayList<>();
        for (Input other : request.inputs.subList(1, request.inputs.size())) {
            if (other.ref == first.ref) {
                return;
            }
            if (other.count > 0) {
                (other.count < first.count / LOOKUPS_PER_COPY ? small : searched).add(other);
            }
        }
        if (small.size() < 2) {
            searched.addAll(small);
            subtract(ctx, first, searched, null, result);
            return;
        }
        var united = new SortedSetBuilder(ctx.keyspace());
        try {
            unite(ctx, new Request(small, Aggregate.SUM, false, 0), united);
            subtract(ctx, first, searched, united, result);
        } finally {
            united.discard();
        }
    }

    private static void subtract(
            CommandContext ctx,
            Input first,
            List<Input> searched,
            @Nullable SortedSetBuilder united,
            SortedSetBuilder result) {
        forEach(
                ctx,
                first,
                (member, bytes, score) -> {
                    for (int i = 0; i < searched.size(); i++) {
                        if (contains(ctx, searched.get(i), member, bytes)) {
                            return;
                        }
                    }
                    if (united == null || united.find(member, bytes) == Allocator.NULL) {
                        result.add(member, bytes, score);
                    }
                });
    }
}
