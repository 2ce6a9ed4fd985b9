// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.sketch.BloomFilter;
import io.netty.buffer.ByteBuf;

/// BF.SCANDUMP and BF.LOADCHUNK: copy a filter in pieces.
///
/// Piece 1 is a header, which creates the filter. The others are its bits. Each has a number that tells where it ends: the
/// position of its last byte among the bits of all filters, plus 2.
final class BloomFilterDump {
    private static final int CHUNK_BYTES_MAX = 16 << 20;
    private static final int HEADER = 1;

    private static final RespError NOT_A_NUMBER = RespError.of("Second argument must be numeric");
    private static final RespError NOT_A_NUMBER_TO_LOAD =
            RespError.of("ERR Second argument must be numeric");
    private static final RespError BAD_DATA = RespError.of("ERR received bad data");
    private static final RespError NO_SUCH_PLACE =
            RespError.of("ERR invalid offset - no link found");
    private static final RespError TOO_LONG =
            RespError.of("ERR invalid chunk - Too big for current filter");

    private BloomFilterDump() {}

    static void scandump(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, 3);
        BloomFilter filter =
                Sketches.read(
                        ctx, args, ctx.values().bloomFilters(), BloomFilterCommands.NOT_FOUND);
        long position = args.longAt(2, NOT_A_NUMBER);
        reply.array(2);
        if (position == 0) {
            reply.integer(HEADER);
            reply.bulk(filter.dumpedHeader());
            return;
        }
        boolean more =
                filter.chunk(
                        position - HEADER,
                        CHUNK_BYTES_MAX,
                        (address, bytes) -> {
                            reply.integer(position + bytes);
                            reply.bulk(address, bytes);
                        });
        if (!more) {
            reply.integer(0);
            reply.bulk("");
        }
    }

    static void loadchunk(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 4, 4);
        long position = args.longAt(2, NOT_A_NUMBER_TO_LOAD);
        BloomFilter filter = ctx.values().bloomFilters();
        if (Sketches.open(ctx, args, 1, ctx.write(args, 1), filter)) {
            load(filter, position, args.address(3), args.bytes(3));
        } else if (position == HEADER) {
            create(ctx, args, filter);
        } else {
            throw new CommandException(BloomFilterCommands.NOT_FOUND);
        }
        ctx.changed(args, 1);
        reply.ok();
    }

    private static void create(CommandContext ctx, Args args, BloomFilter filter) {
        ByteBuf value = BloomFilter.fromDumpedHeader(args.copy(3));
        if (value == null) {
            throw new CommandException(BAD_DATA);
        }
        try {
            Sketches.create(ctx, args, filter, value.readableBytes(), BAD_DATA);
            filter.replace(Blob.of(value));
        } finally {
            value.release();
        }
    }

    private static void load(BloomFilter filter, long position, long data, int dataBytes) {
        if (position <= 0 || position < dataBytes) {
            throw new CommandException(BAD_DATA);
        }
        boolean found =
                filter.chunk(
                        position - dataBytes - HEADER,
                        Integer.MAX_VALUE,
                        (address, bytes) -> {
                            if (dataBytes > bytes) {
                                throw new CommandException(TOO_LONG);
                            }
                            filter.load(address, data, dataBytes);
                        });
        if (!found) {
            throw new CommandException(NO_SUCH_PLACE);
        }
    }
}
