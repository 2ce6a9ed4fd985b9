// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.WRITE;
import static dev.dunlin.node.command.sketch.Sketches.fact;
import static dev.dunlin.node.command.sketch.Sketches.row;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.sketch.TDigestLayout;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.sketch.TDigest;
import java.util.List;

/// TDIGEST.ADD and the other commands that create, change and describe t-digests. [TDigestQueries] has those that ask them.
///
/// Thread: handlers run on the node's loop and never block.
public final class TDigestCommands {
    static final RespError OVERFLOW = RespError.of("ERR T-Digest: overflow detected");
    static final RespError WRONG_KEYWORD = RespError.of("ERR T-Digest: wrong keyword");
    private static final int DEFAULT_COMPRESSION = 100;
    private static final byte[] QUANTILE = "TDIGEST.QUANTILE".getBytes(US_ASCII);
    private static final byte[] ZERO = {'0'};
    private static final RespError EXISTS = RespError.of("ERR T-Digest: key already exists");
    private static final RespError NO_KEY = RespError.of("ERR T-Digest: key does not exist");
    static final RespError TOO_LARGE = RespError.of("ERR T-Digest: allocation failed");
    private static final RespError COMPRESSION_NOT_A_NUMBER =
            RespError.of("ERR T-Digest: error parsing compression parameter");
    private static final RespError COMPRESSION_RANGE =
            RespError.of("ERR T-Digest: compression parameter needs to be a positive integer");
    private static final RespError NOT_A_NUMBER =
            RespError.of("ERR T-Digest: error parsing val parameter");
    private static final RespError NOT_FINITE =
            RespError.of("ERR T-Digest: val parameter needs to be a finite number");

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //  name                    handler                         flags
        row("tdigest.create",       TDigestCommands::create,        WRITE, DENYOOM),
        row("tdigest.add",          TDigestCommands::add,           WRITE, DENYOOM),
        row("tdigest.reset",        TDigestCommands::reset,         WRITE, DENYOOM),
        row("tdigest.merge",        TDigestMerge::merge,            WRITE, DENYOOM)
                .reaching(Sketches::sources),
        row("tdigest.info",         TDigestCommands::info,          READONLY),
        row("tdigest.min",          TDigestQueries::min,            READONLY),
        row("tdigest.max",          TDigestQueries::max,            READONLY),
        row("tdigest.quantile",     TDigestQueries::quantile,       READONLY),
        row("tdigest.cdf",          TDigestQueries::cdf,            READONLY),
        row("tdigest.trimmed_mean", TDigestQueries::trimmedMean,    READONLY),
        row("tdigest.rank",         TDigestQueries::rank,           READONLY),
        row("tdigest.revrank",      TDigestQueries::revrank,        READONLY),
        row("tdigest.byrank",       TDigestQueries::byrank,         READONLY),
        row("tdigest.byrevrank",    TDigestQueries::byrevrank,      READONLY)); }
    // spotless:on

    private TDigestCommands() {}

    /// {@return the digest under a key that was looked up}
    static TDigest open(CommandContext ctx, Args args, int argument, int ref) {
        TDigest digest =
                Sketches.require(ctx, args, argument, ref, ctx.values().tDigests(), NO_KEY);
        HeapRoom.require(heapBytes(digest));
        return digest;
    }

    /// {@return what it takes of the Java heap to sort and copy the nodes of a digest}
    static long heapBytes(TDigest digest) {
        return 4L * Double.BYTES * (digest.mergedNodes() + digest.newNodes());
    }

    /// Refuses more observations than a long can count. Logs of earlier releases may have such commands.
    static void requireWeight(CommandContext ctx, double weight) {
        CommandException.check(weight < 0x1p63 || ctx.client().fromPrimary(), OVERFLOW);
    }

    /// Creates a digest under the key in argument 1.
    static TDigest create(CommandContext ctx, Args args, long compression) {
        TDigest digest = ctx.values().tDigests();
        Sketches.create(ctx, args, digest, TDigestLayout.bytesFor(compression), TOO_LARGE);
        digest.initialize(compression);
        return digest;
    }

    static long compression(Args args, int argument) {
        long compression = args.longAt(argument, COMPRESSION_NOT_A_NUMBER);
        if (compression <= 0) {
            throw new CommandException(COMPRESSION_RANGE);
        }
        return compression;
    }

    /// TDIGEST.CREATE key \[COMPRESSION compression\]
    private static void create(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() != 2 && args.count() != 4) {
            throw Sketches.wrongCount(args);
        }
        if (Sketches.open(ctx, args, 1, ctx.write(args, 1), ctx.values().tDigests())) {
            throw new CommandException(EXISTS);
        }
        long compression = DEFAULT_COMPRESSION;
        if (args.count() == 4) {
            if (Sketches.option(args, 2, "compression") == Sketches.ABSENT) {
                throw new CommandException(WRONG_KEYWORD);
            }
            compression = compression(args, 3);
        }
        create(ctx, args, compression);
        ctx.changed(args, 1);
        reply.ok();
    }

    private static void add(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, Integer.MAX_VALUE);
        TDigest digest = open(ctx, args, 1, ctx.write(args, 1));
        double[] numbers = new double[args.count() - 2];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = Sketches.number(args, 2 + i, _ -> true, NOT_A_NUMBER);
            if (Double.isInfinite(numbers[i])) {
                throw new CommandException(NOT_FINITE);
            }
        }
        requireWeight(ctx, (double) digest.size() + numbers.length);
        if (digest.beginAdding() && ctx.effects().listening()) {
            // The result depends on when nodes are merged, so replicas and files must merge here
            // too.
            ctx.effects().before(ctx.database().number(), QUANTILE, args.copy(1), ZERO);
        }
        boolean all = true;
        for (double number : numbers) {
            all &= digest.add(number, 1);
        }
        ctx.changed(args, 1);
        if (all) {
            reply.ok();
        } else {
            reply.error(OVERFLOW);
        }
    }

    private static void reset(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 2);
        open(ctx, args, 1, ctx.write(args, 1)).reset();
        ctx.changed(args, 1);
        reply.ok();
    }

    private static void info(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 2);
        TDigest digest = open(ctx, args, 1, ctx.read(args, 1));
        reply.map(9);
        fact(reply, "Compression", digest.compression());
        fact(reply, "Capacity", digest.room());
        fact(reply, "Merged nodes", digest.mergedNodes());
        fact(reply, "Unmerged nodes", digest.newNodes());
        fact(reply, "Merged weight", digest.mergedWeight());
        fact(reply, "Unmerged weight", digest.newWeight());
        fact(reply, "Observations", digest.size());
        fact(reply, "Total compressions", digest.merges());
        fact(reply, "Memory usage", digest.reportedBytes());
    }
}
