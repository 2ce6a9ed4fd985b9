// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.vector;

import static dev.dunlin.node.command.Rows.ofModule;
import static dev.dunlin.node.command.args.CommandException.check;
import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.WRITE;

import dev.dunlin.formats.rdb.VectorSetFormat;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.WorkLimit;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.value.vector.VectorSetValue;
import java.util.List;
import java.util.Locale;

/// VADD and the other commands about vector sets, except VSIM.
///
/// Thread: handlers run on the node's loop and never block.
public final class VectorSetCommands {
    private static final int DEFAULT_EFFORT = 200;
    private static final int DEFAULT_LINKS = 16;
    private static final int EFFORT_MAX = 1_000_000;

    /// A longer matrix could not be saved, because it is one string there.
    private static final long MATRIX_BYTES_MAX = 512L << 20;

    private static final RespError BAD_EFFORT = RespError.of("ERR invalid EF");
    private static final RespError BAD_LINKS = RespError.of("ERR invalid M");
    private static final RespError BAD_OPTION = RespError.of("ERR invalid option after element");
    private static final RespError BAD_VEMB_OPTION = RespError.of("ERR invalid option");
    private static final RespError OTHER_QUANTIZATION =
            RespError.of("ERR asked quantization mismatch with existing vector set");
    private static final RespError OTHER_LINKS =
            RespError.of("ERR asked M value mismatch with existing vector set");
    private static final RespError NOT_REDUCED =
            RespError.of("ERR cannot add projection to existing set without projection");
    private static final RespError TOO_LARGE_TO_REDUCE =
            RespError.of("ERR the vector and the REDUCE dimension are too large together");
    private static final RespError NO_KEY = RespError.of("ERR key does not exist");
    private static final RespError BAD_COUNT = RespError.of("ERR COUNT value is not an integer");

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name            handler                         flags
        ofModule("vadd",         -5, VectorSetCommands::vadd,        WRITE, DENYOOM),
        ofModule("vrem",          3, VectorSetCommands::vrem,        WRITE),
        ofModule("vsim",         -4, SimilarityCommand::vsim,        READONLY),
        ofModule("vcard",         2, VectorSetCommands::vcard,       READONLY, FAST),
        ofModule("vdim",          2, VectorSetCommands::vdim,        READONLY, FAST),
        ofModule("vemb",         -3, VectorSetCommands::vemb,        READONLY, FAST),
        ofModule("vsetattr",      4, VectorSetCommands::vsetattr,    WRITE, FAST),
        ofModule("vgetattr",      3, VectorSetCommands::vgetattr,    READONLY, FAST),
        ofModule("vlinks",       -3, VectorSetCommands::vlinks,      READONLY, FAST),
        ofModule("vinfo",         2, VectorSetCommands::vinfo,       READONLY, FAST),
        ofModule("vrandmember",  -2, VectorSetCommands::vrandmember, READONLY),
        ofModule("vrange",       -4, VrangeCommand::vrange,          READONLY),
        ofModule("vismember",     3, VectorSetCommands::vismember,   READONLY)); }
    // spotless:on

    private VectorSetCommands() {}

    /// {@return the set under the key in argument 1, or null if there is none}
    static VectorSetValue open(CommandContext ctx, Args args, int ref) {
        ctx.require(ref, kind -> kind == ValueKind.VECTOR_SET);
        return ctx.values().vectorSets().open(ctx.database(), args.slot(1), ref, args.hash(1));
    }

    static RespError otherDimension(int dimension, VectorSetValue set) {
        return RespError.of(
                "ERR Vector dimension mismatch - got "
                        + dimension
                        + " but set has "
                        + set.dimension());
    }

    static RespError otherInputDimension(int dimension, VectorSetValue set) {
        return RespError.of(
                "ERR Input dimension mismatch for projection - got "
                        + dimension
                        + " but projection expects "
                        + set.inputDimension());
    }

    /// Refuses a command that does not have between `min` and `max` arguments, its name included.
    static void requireCount(Args args, int min, int max) {
        if (args.count() < min || args.count() > max) {
            throw wrongCount(args);
        }
    }

    /// In Redis these commands have names in upper case, which only this error shows.
    private static CommandException wrongCount(Args args) {
        return new CommandException(RespError.wrongArity(args.text(0).toUpperCase(Locale.ROOT)));
    }

    /// What follows the element of a VADD.
    private record Options(int effort, int links, int quantization, int attribute) {
        /// CAS only says that another thread may look for neighbours; here that is not needed to keep the node responsive.
        static Options read(Args args, int from) {
            int effort = DEFAULT_EFFORT;
            int links = DEFAULT_LINKS;
            int quantization = VectorSetFormat.BYTES;
            int attribute = 0;
            for (int i = from; i < args.count(); i++) {
                boolean more = i + 1 < args.count();
                if (more && args.is(i, "ef")) {
                    effort = args.intAt(++i, 1, EFFORT_MAX, BAD_EFFORT);
                } else if (more && args.is(i, "m")) {
                    links =
                            args.intAt(
                                    ++i,
                                    VectorSetFormat.LINKS_MIN,
                                    VectorSetFormat.LINKS_MAX,
                                    BAD_LINKS);
                } else if (more && args.is(i, "setattr")) {
                    attribute = ++i;
                } else if (args.is(i, "noquant")) {
                    quantization = VectorSetFormat.PLAIN;
                } else if (args.is(i, "bin")) {
                    quantization = VectorSetFormat.BITS;
                } else if (args.is(i, "q8")) {
                    quantization = VectorSetFormat.BYTES;
                } else {
                    check(args.is(i, "cas"), BAD_OPTION);
                }
            }
            return new Options(effort, links, quantization, attribute);
        }
    }

    /// VADD key \[REDUCE dimension\] FP32|VALUES vector element \[CAS\] \[NOQUANT|Q8|BIN\] \[EF effort\] \[SETATTR text\] \[M links\]
    private static void vadd(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 5, Integer.MAX_VALUE);
        InputVector vector = InputVector.reducible(args, 2);
        int element = vector.end();
        if (element >= args.count()) {
            throw wrongCount(args);
        }
        Options options = Options.read(args, element + 1);
        int ref = ctx.write(args, 1);
        VectorSetValue set =
                ref == CommandContext.MISSING
                        ? create(ctx, args, vector, options)
                        : open(ctx, args, ref);
        if (ref != CommandContext.MISSING) {
            checkFits(set, vector, options);
        }
        int attribute = options.attribute();
        boolean added =
                set.put(
                        args.address(element),
                        args.bytes(element),
                        set.reduced(vector.components()),
                        attribute == 0 ? 0 : args.address(attribute),
                        attribute == 0 ? 0 : args.bytes(attribute),
                        options.effort());
        ctx.changed(args, 1);
        reply.truth(added);
    }

    private static VectorSetValue create(
            CommandContext ctx, Args args, InputVector vector, Options options) {
        int dimension = vector.components().length;
        int reduceTo = vector.reduceTo();
        check(4L * dimension * reduceTo <= MATRIX_BYTES_MAX, TOO_LARGE_TO_REDUCE);
        // Redis 8.8 cannot load a set that enlarges its vectors. Older logs may still create one.
        check(reduceTo <= dimension || ctx.client().fromPrimary(), InputVector.INVALID);
        VectorSetValue set =
                ctx.values()
                        .vectorSets()
                        .create(
                                ctx.database(),
                                args.slot(1),
                                args.address(1),
                                args.bytes(1),
                                args.hash(1),
                                Database.NO_EXPIRY);
        set.shape(
                reduceTo > 0 ? reduceTo : dimension,
                reduceTo > 0 ? dimension : 0,
                options.links(),
                options.quantization());
        return set;
    }

    private static void checkFits(VectorSetValue set, InputVector vector, Options options) {
        int dimension = vector.components().length;
        boolean reduces = set.inputDimension() > 0;
        check(set.quantization() == options.quantization(), OTHER_QUANTIZATION);
        check(set.links() == options.links(), OTHER_LINKS);
        if (set.dimension() != (reduces ? vector.reduceTo() : dimension)) {
            throw new CommandException(otherDimension(dimension, set));
        }
        check(reduces || vector.reduceTo() == 0, NOT_REDUCED);
        if (reduces && set.inputDimension() != dimension) {
            throw new CommandException(otherInputDimension(dimension, set));
        }
    }

    private static void vrem(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 3, 3);
        int ref = ctx.write(args, 1);
        int element = find(ctx, args, ref);
        if (element != Allocator.NULL) {
            VectorSetValue set = ctx.values().vectorSets();
            if (set.size() == 1) {
                ctx.delete(args, 1, ref);
            } else {
                set.remove(element);
                ctx.changed(args, 1);
            }
        }
        reply.truth(element != Allocator.NULL);
    }

    /// {@return the element in argument 2 of a set that was looked up and is open then, or [Allocator#NULL]}
    private static int find(CommandContext ctx, Args args, int ref) {
        return ref == CommandContext.MISSING
                ? Allocator.NULL
                : open(ctx, args, ref).find(args.address(2), args.bytes(2));
    }

    private static void vismember(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 3, 3);
        reply.truth(find(ctx, args, ctx.read(args, 1)) != Allocator.NULL);
    }

    private static void vcard(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 2, 2);
        int ref = ctx.read(args, 1);
        reply.integer(ref == CommandContext.MISSING ? 0 : open(ctx, args, ref).size());
    }

    private static void vdim(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 2, 2);
        int ref = ctx.read(args, 1);
        check(ref != CommandContext.MISSING, NO_KEY);
        reply.integer(open(ctx, args, ref).dimension());
    }

    /// VEMB key element \[RAW\]
    private static void vemb(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 3, Integer.MAX_VALUE);
        for (int i = 3; i < args.count(); i++) {
            check(args.is(i, "raw"), BAD_VEMB_OPTION);
        }
        int element = find(ctx, args, ctx.read(args, 1));
        if (element == Allocator.NULL) {
            reply.nil();
            return;
        }
        VectorSetValue set = ctx.values().vectorSets();
        if (args.count() > 3) {
            boolean ranged = set.quantization() == VectorSetFormat.BYTES;
            reply.array(ranged ? 4 : 3);
            reply.simple(quantizationName(set));
            reply.bulk(set.vectorAddress(element), set.vectorBytes());
            reply.number(set.length(element));
            if (ranged) {
                reply.number(set.range(element));
            }
            return;
        }
        float[] vector = set.vector(element);
        reply.array(vector.length);
        for (float component : vector) {
            reply.number(component);
        }
    }

    private static String quantizationName(VectorSetValue set) {
        return switch (set.quantization()) {
            case VectorSetFormat.PLAIN -> "f32";
            case VectorSetFormat.BYTES -> "int8";
            default -> "bin";
        };
    }

    /// VSETATTR key element text; an empty text removes the attribute.
    private static void vsetattr(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 4, 4);
        int element = find(ctx, args, ctx.write(args, 1));
        if (element != Allocator.NULL) {
            ctx.values().vectorSets().attribute(element, args.address(3), args.bytes(3));
            ctx.changed(args, 1);
        }
        reply.truth(element != Allocator.NULL);
    }

    private static void vgetattr(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 3, 3);
        int element = find(ctx, args, ctx.read(args, 1));
        if (element == Allocator.NULL) {
            reply.nil();
        } else {
            attribute(ctx.values().vectorSets(), element, reply);
        }
    }

    static void attribute(VectorSetValue set, int element, ReplyWriter reply) {
        if (set.attributeBytes(element) == 0) {
            reply.nil();
        } else {
            reply.bulk(set.attributeAddress(element), set.attributeBytes(element));
        }
    }

    static void name(VectorSetValue set, int element, ReplyWriter reply) {
        reply.bulk(set.nameAddress(element), set.nameBytes(element));
    }

    /// VLINKS key element \[WITHSCORES\]: the neighbours in each layer of the graph, the highest first.
    private static void vlinks(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 3, 4);
        boolean withScores = args.count() == 4;
        if (withScores && !args.is(3, "withscores")) {
            throw wrongCount(args);
        }
        int element = find(ctx, args, ctx.read(args, 1));
        if (element == Allocator.NULL) {
            reply.nil();
            return;
        }
        VectorSetValue set = ctx.values().vectorSets();
        reply.array(set.top(element) + 1L);
        for (int layer = set.top(element); layer >= 0; layer--) {
            int[] links = set.links(element, layer);
            if (withScores) {
                reply.map(links.length);
            } else {
                reply.array(links.length);
            }
            for (int linked : links) {
                name(set, linked, reply);
                if (withScores) {
                    reply.number((float) (1.0 - set.distance(element, linked) / 2.0));
                }
            }
        }
    }

    private static void vinfo(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 2, 2);
        int ref = ctx.read(args, 1);
        if (ref == CommandContext.MISSING) {
            reply.nilArray();
            return;
        }
        VectorSetValue set = open(ctx, args, ref);
        reply.map(9);
        reply.simple("quant-type");
        reply.simple(quantizationName(set));
        fact(reply, "hnsw-m", set.links());
        fact(reply, "vector-dim", set.dimension());
        fact(reply, "projection-input-dim", set.inputDimension());
        fact(reply, "size", set.size());
        fact(reply, "max-level", set.top());
        fact(reply, "attributes-count", set.attributes());
        fact(reply, "vset-uid", set.number());
        fact(reply, "hnsw-max-node-uid", set.lastId());
    }

    private static void fact(ReplyWriter reply, String name, long value) {
        reply.simple(name);
        reply.integer(value);
    }

    /// VRANDMEMBER key \[count\]; a negative count allows an element to come more than once.
    private static void vrandmember(CommandContext ctx, Args args, ReplyWriter reply) {
        requireCount(args, 2, 3);
        boolean counted = args.count() == 3;
        long count = counted ? args.longAt(2, BAD_COUNT) : 1;
        if (count < -Long.MAX_VALUE / 2) {
            throw new CommandException(RespError.VALUE_OUT_OF_RANGE);
        }
        int ref = count == 0 ? CommandContext.MISSING : ctx.read(args, 1);
        if (ref == CommandContext.MISSING) {
            if (counted) {
                reply.array(0);
            } else {
                reply.nil();
            }
            return;
        }
        VectorSetValue set = open(ctx, args, ref);
        if (!counted) {
            name(set, set.random(ctx.random()), reply);
        } else if (count > 0) {
            int wanted = (int) Math.min(count, set.size());
            reply.array(wanted);
            set.forEachRandom(wanted, ctx.random(), element -> name(set, element, reply));
        } else {
            WorkLimit.requireDraws(-count);
            reply.array(-count);
            for (long i = count; i < 0; i++) {
                name(set, set.random(ctx.random()), reply);
            }
        }
    }
}
