// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.sketch.Distribution;
import dev.dunlin.store.value.sketch.TDigest;

/// TDIGEST.QUANTILE and the other questions to t-digests.
final class TDigestQueries {
    private static final RespError BAD_QUANTILE =
            RespError.of("ERR T-Digest: error parsing quantile");
    private static final RespError QUANTILE_RANGE =
            RespError.of("ERR T-Digest: quantile should be in [0,1]");
    private static final RespError BAD_CDF = RespError.of("ERR T-Digest: error parsing cdf");
    private static final RespError BAD_VALUE = RespError.of("ERR T-Digest: error parsing value");
    private static final RespError BAD_RANK = RespError.of("ERR T-Digest: error parsing rank");
    private static final RespError NEGATIVE_RANK =
            RespError.of("ERR T-Digest: rank needs to be non negative");
    private static final RespError BAD_LOW_CUT =
            RespError.of("ERR T-Digest: error parsing low_cut_percentile");
    private static final RespError BAD_HIGH_CUT =
            RespError.of("ERR T-Digest: error parsing high_cut_percentile");
    private static final RespError CUT_RANGE =
            RespError.of(
                    "ERR T-Digest: low_cut_percentile and high_cut_percentile should be in [0,1]");
    private static final RespError CUT_ORDER =
            RespError.of(
                    "ERR T-Digest: low_cut_percentile should be lower than high_cut_percentile");

    /// The rank of any number among none.
    private static final int NO_RANK = -2;

    private TDigestQueries() {}

    private static TDigest open(CommandContext ctx, Args args, int countMin, int countMax) {
        Sketches.requireCount(args, countMin, countMax);
        return TDigestCommands.open(ctx, args, 1, ctx.read(args, 1));
    }

    static void min(CommandContext ctx, Args args, ReplyWriter reply) {
        TDigest digest = open(ctx, args, 2, 2);
        reply.number(digest.size() > 0 ? digest.min() : Double.NaN);
    }

    static void max(CommandContext ctx, Args args, ReplyWriter reply) {
        TDigest digest = open(ctx, args, 2, 2);
        reply.number(digest.size() > 0 ? digest.max() : Double.NaN);
    }

    /// {@return all arguments from the third on, which must be numbers}
    private static double[] numbers(Args args, RespError error) {
        double[] numbers = new double[args.count() - 2];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = Sketches.number(args, 2 + i, _ -> true, error);
        }
        return numbers;
    }

    static void quantile(CommandContext ctx, Args args, ReplyWriter reply) {
        TDigest digest = open(ctx, args, 3, Integer.MAX_VALUE);
        double[] shares = new double[args.count() - 2];
        for (int i = 0; i < shares.length; i++) {
            shares[i] = Sketches.number(args, 2 + i, _ -> true, BAD_QUANTILE);
            if (shares[i] < 0 || shares[i] > 1) {
                throw new CommandException(QUANTILE_RANGE);
            }
        }
        var distribution = distribution(ctx, digest);
        reply.array(shares.length);
        for (double share : shares) {
            reply.number(distribution.quantile(share));
        }
    }

    static void cdf(CommandContext ctx, Args args, ReplyWriter reply) {
        TDigest digest = open(ctx, args, 3, Integer.MAX_VALUE);
        double[] numbers = numbers(args, BAD_CDF);
        var distribution = distribution(ctx, digest);
        reply.array(numbers.length);
        for (double number : numbers) {
            reply.number(distribution.shareBelow(number));
        }
    }

    static void trimmedMean(CommandContext ctx, Args args, ReplyWriter reply) {
        TDigest digest = open(ctx, args, 4, 4);
        double low = Sketches.number(args, 2, _ -> true, BAD_LOW_CUT);
        double high = Sketches.number(args, 3, _ -> true, BAD_HIGH_CUT);
        if (low < 0 || low > 1 || high < 0 || high > 1) {
            throw new CommandException(CUT_RANGE);
        }
        if (low >= high) {
            throw new CommandException(CUT_ORDER);
        }
        reply.number(distribution(ctx, digest).trimmedMean(low, high));
    }

    static void rank(CommandContext ctx, Args args, ReplyWriter reply) {
        rank(ctx, args, false, reply);
    }

    static void revrank(CommandContext ctx, Args args, ReplyWriter reply) {
        rank(ctx, args, true, reply);
    }

    private static void rank(CommandContext ctx, Args args, boolean reverse, ReplyWriter reply) {
        TDigest digest = open(ctx, args, 3, Integer.MAX_VALUE);
        double[] numbers = numbers(args, BAD_VALUE);
        long size = digest.size();
        // Created when it is needed, because it merges the nodes, which TDIGEST.INFO shows.
        Distribution distribution = null;
        reply.array(numbers.length);
        for (double number : numbers) {
            if (size == 0) {
                reply.integer(NO_RANK);
            } else if (number < digest.min()) {
                reply.integer(reverse ? size : -1);
            } else if (number > digest.max()) {
                reply.integer(reverse ? -1 : size);
            } else {
                distribution = distribution == null ? distribution(ctx, digest) : distribution;
                double below = distribution.shareBelow(number) * size;
                reply.integer(reverse ? size - roundHalfUp(below) : roundHalfDown(below));
            }
        }
    }

    /// A client of a replica must not merge the digest, because the primary does not learn of that.
    private static Distribution distribution(CommandContext ctx, TDigest digest) {
        boolean merges = ctx.client().fromPrimary() || ctx.services().mayExpire();
        return new Distribution(merges ? digest.nodes() : digest.peekNodes());
    }

    private static long roundHalfUp(double rank) {
        return Double.isNaN(rank) ? Long.MIN_VALUE : (long) Math.floor(rank + 0.5);
    }

    private static long roundHalfDown(double rank) {
        return Double.isNaN(rank) ? Long.MIN_VALUE : (long) Math.ceil(rank - 0.5);
    }

    static void byrank(CommandContext ctx, Args args, ReplyWriter reply) {
        byrank(ctx, args, false, reply);
    }

    static void byrevrank(CommandContext ctx, Args args, ReplyWriter reply) {
        byrank(ctx, args, true, reply);
    }

    private static void byrank(CommandContext ctx, Args args, boolean reverse, ReplyWriter reply) {
        TDigest digest = open(ctx, args, 3, Integer.MAX_VALUE);
        for (int i = 2; i < args.count(); i++) {
            if (args.longAt(i, BAD_RANK) < 0) {
                throw new CommandException(NEGATIVE_RANK);
            }
        }
        long size = digest.size();
        // Created when it is needed, because it merges the nodes, which TDIGEST.INFO shows.
        Distribution distribution = null;
        reply.array(args.count() - 2);
        for (int i = 2; i < args.count(); i++) {
            long rank = args.longAt(i);
            if (size == 0) {
                reply.number(Double.NaN);
            } else if (rank == 0) {
                reply.number(reverse ? digest.max() : digest.min());
            } else if (rank >= size) {
                reply.number(reverse ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
            } else {
                distribution = distribution == null ? distribution(ctx, digest) : distribution;
                double from = reverse ? size - rank - 1 : rank;
                reply.number(distribution.byRank(from, (double) size));
            }
        }
    }
}
