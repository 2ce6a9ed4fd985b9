// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sortedset;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.log.LoggedForm;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.collection.SortedSetBuilder;
import dev.dunlin.store.value.collection.SortedSetValue;
import org.jspecify.annotations.Nullable;

/// Ranges of sorted sets, by rank, score or member: read, counted, stored and removed.
///
/// Every range is first converted to two ranks, which takes logarithmic time. So a range can be counted
/// without visiting its elements.
///
/// Thread: handlers run on the node's loop and never block.
final class SortedSetRangeCommands {
    private static final byte[] ZREMRANGEBYRANK = "ZREMRANGEBYRANK".getBytes(US_ASCII);
    private static final RespError LIMIT_BY_RANK =
            RespError.of(
                    "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or"
                            + " BYLEX");
    private static final RespError SCORES_BY_LEX =
            RespError.of("ERR syntax error, WITHSCORES not supported in combination with BYLEX");

    private SortedSetRangeCommands() {}

    /// What the bounds of a range are. `ANY` means that an option decides.
    private enum By {
        ANY,
        RANK,
        SCORE,
        LEX
    }

    /// A range as the client described it.
    ///
    /// @param limit the most elements to return, negative for all
    private record Request(
            By by,
            boolean backwards,
            boolean withScores,
            long offset,
            long limit,
            int minArgument,
            int maxArgument) {

        /// Parses the options after a range.
        ///
        /// @param first index of the first bound in the arguments
        /// @param by what the command's name says, or [By#ANY] if an option decides
        /// @param reversed likewise, or null if an option decides
        static Request parse(
                Args args, int first, By by, @Nullable Boolean reversed, boolean stores) {
            By chosen = by;
            Boolean backwards = reversed;
            boolean withScores = false;
            long offset = 0;
            long limit = -1;
            for (int i = first + 2; i < args.count(); i++) {
                if (!stores && args.is(i, "withscores")) {
                    withScores = true;
                } else if (args.is(i, "limit") && i + 2 < args.count()) {
                    offset = args.longAt(i + 1);
                    limit = args.longAt(i + 2);
                    i += 2;
                } else if (backwards == null && args.is(i, "rev")) {
                    backwards = true;
                } else if (chosen == By.ANY && args.is(i, "bylex")) {
                    chosen = By.LEX;
                } else if (chosen == By.ANY && args.is(i, "byscore")) {
                    chosen = By.SCORE;
                } else {
                    throw new CommandException(RespError.SYNTAX);
                }
            }
            if (chosen == By.ANY) {
                chosen = By.RANK;
            }
            if (limit != -1 && chosen == By.RANK) {
                throw new CommandException(LIMIT_BY_RANK);
            }
            if (withScores && chosen == By.LEX) {
                throw new CommandException(SCORES_BY_LEX);
            }
            boolean back = backwards != null && backwards;
            boolean swapped = back && chosen != By.RANK;
            return new Request(
                    chosen,
                    back,
                    withScores,
                    offset,
                    limit,
                    swapped ? first + 1 : first,
                    swapped ? first : first + 1);
        }

        boolean isOfRanks() {
            return by == By.RANK;
        }
    }

    static void zrange(CommandContext ctx, Args args, ReplyWriter reply) {
        range(ctx, args, Request.parse(args, 2, By.ANY, null, false), reply);
    }

    static void zrevrange(CommandContext ctx, Args args, ReplyWriter reply) {
        range(ctx, args, Request.parse(args, 2, By.RANK, true, false), reply);
    }

    static void zrangebyscore(CommandContext ctx, Args args, ReplyWriter reply) {
        range(ctx, args, Request.parse(args, 2, By.SCORE, false, false), reply);
    }

    static void zrevrangebyscore(CommandContext ctx, Args args, ReplyWriter reply) {
        range(ctx, args, Request.parse(args, 2, By.SCORE, true, false), reply);
    }

    static void zrangebylex(CommandContext ctx, Args args, ReplyWriter reply) {
        range(ctx, args, Request.parse(args, 2, By.LEX, false, false), reply);
    }

    static void zrevrangebylex(CommandContext ctx, Args args, ReplyWriter reply) {
        range(ctx, args, Request.parse(args, 2, By.LEX, true, false), reply);
    }

    private static void range(CommandContext ctx, Args args, Request request, ReplyWriter reply) {
        Ranks ranks = Ranks.parse(args, request.by, request.minArgument, request.maxArgument);
        SortedSetValue set = SortedSets.read(ctx, args, 1);
        if (set == null) {
            reply.array(0);
            return;
        }
        ranks.find(set, request.backwards);
        ranks.limit(request);
        SortedSets.header(reply, ranks.count, request.withScores);
        set.forEach(
                ranks.first,
                ranks.count,
                request.backwards,
                element -> SortedSets.element(reply, element, request.withScores));
    }

    static void zrangestore(CommandContext ctx, Args args, ReplyWriter reply) {
        Request request = Request.parse(args, 3, By.ANY, null, true);
        Ranks ranks = Ranks.parse(args, request.by, request.minArgument, request.maxArgument);
        SortedSetValue set = SortedSets.read(ctx, args, 2);
        var result = new SortedSetBuilder(ctx.keyspace());
        if (set != null) {
            ranks.find(set, request.backwards);
            ranks.limit(request);
            if (ctx.effects().listening() && ranks.dependOnLayout(set)) {
                ranks.addTo(
                        ctx.effects()
                                .rewrite()
                                .argument(args, 0)
                                .argument(args, 1)
                                .argument(args, 2),
                        request.backwards);
            }
            SortedSetValue limits = ctx.values().sortedSets();
            // Begin with the small encoding, unless the range is given by ranks and known to be too
            // long for it. Redis does the same.
            if (!request.isOfRanks() || limits.packs(ranks.count, 0)) {
                result.beginSmall(limits);
            }
            set.forEach(
                    ranks.first,
                    ranks.count,
                    request.backwards,
                    element ->
                            result.add(
                                    element.memberAddress(),
                                    element.memberBytes(),
                                    element.score()));
        }
        reply.integer(SortedSets.store(ctx, args, 1, result, 1));
    }

    static void zcount(CommandContext ctx, Args args, ReplyWriter reply) {
        count(ctx, args, By.SCORE, reply);
    }

    static void zlexcount(CommandContext ctx, Args args, ReplyWriter reply) {
        count(ctx, args, By.LEX, reply);
    }

    private static void count(CommandContext ctx, Args args, By by, ReplyWriter reply) {
        Ranks ranks = Ranks.parse(args, by, 2, 3);
        SortedSetValue set = SortedSets.read(ctx, args, 1);
        if (set != null) {
            ranks.find(set, false);
        }
        reply.integer(ranks.count);
    }

    static void zremrangebyrank(CommandContext ctx, Args args, ReplyWriter reply) {
        remove(ctx, args, By.RANK, reply);
    }

    static void zremrangebyscore(CommandContext ctx, Args args, ReplyWriter reply) {
        remove(ctx, args, By.SCORE, reply);
    }

    static void zremrangebylex(CommandContext ctx, Args args, ReplyWriter reply) {
        remove(ctx, args, By.LEX, reply);
    }

    private static void remove(CommandContext ctx, Args args, By by, ReplyWriter reply) {
        Ranks ranks = Ranks.parse(args, by, 2, 3);
        SortedSetValue set = SortedSets.write(ctx, args, 1);
        if (set != null) {
            ranks.find(set, false);
            if (ranks.count > 0) {
                if (ctx.effects().listening() && ranks.dependOnLayout(set)) {
                    ranks.addTo(
                            ctx.effects().rewrite().word(ZREMRANGEBYRANK).argument(args, 1), false);
                }
                if (ranks.count == set.count()) {
                    // This way the elements of a large set are freed in slices.
                    ctx.delete(args, 1, set.ref(), ranks.count);
                } else {
                    set.removeRange(ranks.first, ranks.count);
                    ctx.changed(args, 1, ranks.count);
                }
            }
        }
        reply.integer(ranks.count);
    }

    /// The bounds of a range and, once a set is known, the ranks that they stand for.
    private static final class Ranks {
        private final By by;
        private long start;
        private long stop;
        private @Nullable ScoreBound minScore;
        private @Nullable ScoreBound maxScore;
        private @Nullable LexBound minMember;
        private @Nullable LexBound maxMember;

        /// Rank of the first element, and the number of elements.
        private int first;

        private int count;

        private Ranks(By by) {
            this.by = by;
        }

        static Ranks parse(Args args, By by, int min, int max) {
            var ranks = new Ranks(by);
            switch (by) {
                case ANY, RANK -> {
                    ranks.start = args.longAt(min);
                    ranks.stop = args.longAt(max);
                }
                case SCORE -> {
                    ranks.minScore = ScoreBound.parse(args, min);
                    ranks.maxScore = ScoreBound.parse(args, max);
                }
                case LEX -> {
                    ranks.minMember = LexBound.parse(args, min);
                    ranks.maxMember = LexBound.parse(args, max);
                }
            }
            return ranks;
        }

        void find(SortedSetValue set, boolean backwards) {
            int size = set.count();
            long from;
            long to;
            if (minScore != null && maxScore != null) {
                from = minScore.asMin(set);
                to = maxScore.asMax(set);
            } else if (minMember != null && maxMember != null) {
                from = minMember.asMin(set);
                to = maxMember.asMax(set);
            } else {
                from = Math.max(0, start < 0 ? start + size : start);
                to = Math.min(size - 1, stop < 0 ? stop + size : stop) + 1;
                if (backwards && from < to) {
                    long begin = size - to;
                    to = size - from;
                    from = begin;
                }
            }
            count = from < to ? (int) (to - from) : 0;
            first = (int) (backwards ? to - 1 : from);
        }

        /// {@return whether a copy of the set could find other ranks} Members are in order only if all scores are
        /// equal. Otherwise a search ends where the encoding and the shape of the tree lead it.
        boolean dependOnLayout(SortedSetValue set) {
            if (by != By.LEX) {
                return false;
            }
            set.showAt(0);
            double lowest = set.score();
            set.showAt(set.count() - 1);
            return set.score() != lowest;
        }

        /// Adds the lowest and the highest rank that were found, or an empty range.
        void addTo(LoggedForm command, boolean backwards) {
            long lowest = count == 0 ? 1 : backwards ? first - count + 1 : first;
            command.number(lowest).number(lowest + count - 1);
        }

        /// Applies LIMIT.
        void limit(Request request) {
            if (by == By.RANK) {
                return;
            }
            if (request.offset < 0 || request.offset >= count) {
                count = 0;
                return;
            }
            int skipped = (int) request.offset;
            first += request.backwards ? -skipped : skipped;
            count -= skipped;
            if (request.limit >= 0 && request.limit < count) {
                count = (int) request.limit;
            }
        }
    }
}
