// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.value.sketch.BloomFilter;
import dev.dunlin.store.value.sketch.CuckooFilter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;

/// BF.DEBUG and CF.DEBUG: the inner sizes of a filter, as text. Hashes always have 64 bits here.
///
/// Thread: handlers run on the node's loop and never block.
final class FilterDebugCommands {
    private static final MathContext SIX_DIGITS = new MathContext(6, RoundingMode.HALF_EVEN);

    private FilterDebugCommands() {}

    static void bloom(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 2);
        BloomFilter filter =
                Sketches.read(
                        ctx, args, ctx.values().bloomFilters(), BloomFilterCommands.NOT_FOUND);
        List<BloomFilter.Part> parts = filter.parts();
        reply.array(1L + parts.size());
        reply.bulk("size:" + filter.items());
        for (BloomFilter.Part part : parts) {
            reply.bulk(
                    "bytes:%d bits:%d hashes:%d hashwidth:64 capacity:%d size:%d ratio:%s"
                            .formatted(
                                    part.bytes(),
                                    part.bits(),
                                    part.hashes(),
                                    part.capacity(),
                                    part.items(),
                                    shortText(part.errorRate())));
        }
    }

    /// {@return a number between 0 and 1 as C's `%g` prints it}
    private static String shortText(double value) {
        BigDecimal rounded = new BigDecimal(value).round(SIX_DIGITS).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        return exponent >= -4
                ? rounded.toPlainString()
                : rounded.movePointLeft(exponent).toPlainString() + "e-%02d".formatted(-exponent);
    }

    static void cuckoo(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 2);
        CuckooFilter filter =
                Sketches.read(
                        ctx, args, ctx.values().cuckooFilters(), CuckooFilterCommands.NOT_FOUND);
        reply.bulk(
                "bktsize:%d buckets:%d items:%d deletes:%d filters:%d max_iterations:%d expansion:%d"
                        .formatted(
                                filter.bucketSize(),
                                filter.buckets(),
                                filter.items(),
                                filter.deleted(),
                                filter.filters(),
                                filter.iterations(),
                                filter.expansion()));
    }
}
