// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.vector;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.formats.number.DoubleParser;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.value.vector.VectorSearch;
import dev.dunlin.store.value.vector.VectorSetValue;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// VSIM: the elements of a vector set whose vectors are most similar to a given one.
///
/// Thread: runs on the node's loop.
final class SimilarityCommand {
    private static final int DEFAULT_COUNT = 10;
    private static final int DEFAULT_EFFORT = 100;

    /// How many elements a filter examines for each requested element.
    private static final int STEPS_PER_RESULT = 100;

    /// The work in one slice, in compared bytes of vectors.
    private static final long SLICE_WORK = 1_200_000;

    /// What an element costs besides its vector.
    private static final int WORK_PER_ELEMENT = 2000;

    private static final RespError NO_ELEMENT = RespError.of("ERR element not found in set");
    private static final RespError BAD_COUNT = RespError.of("ERR invalid COUNT");
    private static final RespError BAD_EPSILON = RespError.of("ERR invalid EPSILON");
    private static final RespError BAD_EFFORT = RespError.of("ERR invalid EF");
    private static final RespError BAD_STEPS = RespError.of("ERR invalid FILTER-EF");
    private static final RespError SYNTAX = RespError.of("ERR syntax error in VSIM command");

    private boolean withScores;
    private boolean withAttributes;
    private boolean all;

    /// Whether the search must not stop for other clients. In Redis this keeps it in the main thread.
    private boolean noThread;

    private long count = DEFAULT_COUNT;
    private float farthest = 2;
    private long effort = DEFAULT_EFFORT;
    private long steps;

    /// How long the filter may keep other clients waiting.
    private long limitMs;

    private @Nullable VectorFilter filter;

    private final float[] vector;
    private final int inputDimension;

    private SimilarityCommand(float[] vector, int inputDimension) {
        this.vector = vector;
        this.inputDimension = inputDimension;
    }

    /// VSIM key ELE|FP32|VALUES vector \[WITHSCORES\] \[WITHATTRIBS\] \[COUNT count\] \[EPSILON distance\] \[EF effort\]
    /// \[FILTER expression\] \[FILTER-EF steps\] \[TRUTH\] \[NOTHREAD\]
    static void vsim(CommandContext ctx, Args args, ReplyWriter reply) {
        VectorSetCommands.requireCount(args, 4, Integer.MAX_VALUE);
        int ref = ctx.read(args, 1);
        if (ref == CommandContext.MISSING) {
            reply.array(0);
            return;
        }
        VectorSetValue set = VectorSetCommands.open(ctx, args, ref);
        InputVector vector = vector(set, args);
        var command = new SimilarityCommand(vector.components(), set.inputDimension());
        command.limitMs = ctx.services().settings().get(Directives.BUSY_REPLY_THRESHOLD);
        command.readOptions(args, vector.end());
        VectorSearch search = command.begin(set);
        boolean inOnePiece = command.noThread || !ctx.mayBlock();
        if (command.advance(search, inOnePiece ? Long.MAX_VALUE : slice(set))
                || (!LongSearch.hasRoom(ctx, args, search)
                        && command.advance(search, Long.MAX_VALUE))) {
            command.write(set, search, reply);
        } else {
            LongSearch.continueLater(ctx, args, set, command, search);
        }
    }

    /// {@return how many elements to compare before other clients have their turn; that takes about a tenth of a millisecond}
    static long slice(VectorSetValue set) {
        return SLICE_WORK / (WORK_PER_ELEMENT + set.vectorBytes());
    }

    /// {@return whether the vector has the form of those in the set, which may have been replaced}
    boolean fits(VectorSetValue set) {
        return set.dimension() == vector.length && set.inputDimension() == inputDimension;
    }

    private static InputVector vector(VectorSetValue set, Args args) {
        if (args.is(2, "ele")) {
            int element = set.find(args.address(3), args.bytes(3));
            check(element != Allocator.NULL, NO_ELEMENT);
            return new InputVector(set.vector(element), 0, 4);
        }
        InputVector given = InputVector.plain(args, 2);
        int dimension = given.components().length;
        if (dimension == set.dimension()) {
            return given;
        }
        if (set.inputDimension() == 0) {
            throw new CommandException(VectorSetCommands.otherDimension(dimension, set));
        }
        if (set.inputDimension() != dimension) {
            throw new CommandException(VectorSetCommands.otherInputDimension(dimension, set));
        }
        return new InputVector(set.reduced(given.components()), 0, given.end());
    }

    private void readOptions(Args args, int from) {
        for (int i = from; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (args.is(i, "withscores")) {
                withScores = true;
            } else if (args.is(i, "withattribs")) {
                withAttributes = true;
            } else if (args.is(i, "truth")) {
                all = true;
            } else if (more && args.is(i, "count")) {
                count = positive(args, ++i, BAD_COUNT);
            } else if (more && args.is(i, "epsilon")) {
                i++;
                double value = DoubleParser.parse(args.address(i), args.bytes(i));
                check(value > 0, BAD_EPSILON);
                farthest = (float) value;
            } else if (more && args.is(i, "ef")) {
                effort = positive(args, ++i, BAD_EFFORT);
            } else if (more && args.is(i, "filter-ef")) {
                steps = positive(args, ++i, BAD_STEPS);
            } else if (more && args.is(i, "filter")) {
                filter = filter(args.copy(++i));
            } else {
                check(args.is(i, "nothread"), SYNTAX);
                noThread = true;
            }
        }
    }

    private static long positive(Args args, int argument, RespError error) {
        long value = args.longAt(argument, error);
        check(value > 0, error);
        return value;
    }

    private static VectorFilter filter(byte[] expression) {
        try {
            return new VectorFilter(expression);
        } catch (FilterParser.SyntaxException e) {
            int from = e.position() < expression.length ? e.position() : 0;
            byte[] rest = Arrays.copyOfRange(expression, from, expression.length);
            throw new CommandException(
                    RespError.ofBytes(
                            "ERR syntax error in FILTER expression near: "
                                    + RespError.quoted(rest, rest.length)));
        }
    }

    /// Continues the search until about `visitsMax` elements have been compared.
    ///
    /// @return whether it has ended, or its filter has given up
    boolean advance(VectorSearch search, long visitsMax) {
        VectorFilter chosen = filter;
        if (chosen == null) {
            return search.advance(visitsMax);
        }
        chosen.startDeadline(limitMs);
        return search.advance(visitsMax) || chosen.failure() != null;
    }

    /// Begins the search.
    VectorSearch begin(VectorSetValue set) {
        VectorFilter chosen = filter;
        if (chosen != null) {
            // The search tests its first element at once.
            chosen.startDeadline(limitMs);
        }
        IntPredicate accepts =
                chosen == null
                        ? null
                        : element ->
                                set.attributeBytes(element) > 0
                                        && chosen.accepts(
                                                set.attributeAddress(element),
                                                set.attributeBytes(element));
        long stepsMax = steps > 0 ? steps : Math.min(count, Integer.MAX_VALUE) * STEPS_PER_RESULT;
        return set.search(vector.clone(), Math.max(count, effort), all, accepts, stepsMax);
    }

    void write(VectorSetValue set, VectorSearch search, ReplyWriter reply) {
        RespError failure = filter == null ? null : filter.failure();
        if (failure != null) {
            reply.error(failure);
            return;
        }
        int found = (int) Math.min(count, search.count());
        int near = 0;
        while (near < found && search.distance(near) / 2 <= farthest) {
            near++;
        }
        int properties = (withScores ? 1 : 0) + (withAttributes ? 1 : 0);
        if (reply.resp3() && properties > 0) {
            reply.map(near);
        } else {
            reply.array((long) near * (1 + properties));
        }
        for (int i = 0; i < near; i++) {
            int element = search.element(i);
            VectorSetCommands.name(set, element, reply);
            if (reply.resp3() && properties == 2) {
                reply.array(2);
            }
            if (withScores) {
                reply.number(1.0 - search.distance(i) / 2.0);
            }
            if (withAttributes) {
                VectorSetCommands.attribute(set, element, reply);
            }
        }
    }
}
