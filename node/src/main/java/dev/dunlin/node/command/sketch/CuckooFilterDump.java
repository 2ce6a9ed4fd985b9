// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.Repair;
import dev.dunlin.formats.sketch.CuckooFilterLayout;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.type.RepairLog;
import dev.dunlin.store.value.sketch.CuckooFilter;
import io.netty.buffer.ByteBuf;

/// CF.SCANDUMP and CF.LOADCHUNK: copy a filter in pieces, numbered as in [BloomFilterDump].
final class CuckooFilterDump {
    private static final int CHUNK_BYTES_MAX = 16 << 20;
    private static final int HEADER = 1;

    private static final RespError BAD_POSITION = RespError.of("Invalid position");
    private static final RespError BAD_HEADER = RespError.of("Invalid header");
    private static final RespError CANNOT_CREATE = RespError.of("Couldn't create filter!");
    private static final RespError CANNOT_LOAD = RespError.of("Couldn't load chunk!");

    private CuckooFilterDump() {}

    static void scandump(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, 3);
        long position = args.longAt(2, BAD_POSITION);
        if (position < 0) {
            throw new CommandException(BAD_POSITION);
        }
        CuckooFilter filter =
                Sketches.read(
                        ctx, args, ctx.values().cuckooFilters(), CuckooFilterCommands.NOT_FOUND);
        reply.array(2);
        if (position == 0 && filter.items() > 0) {
            reply.integer(HEADER);
            reply.bulk(filter.dumpedHeader());
            return;
        }
        boolean more =
                filter.items() > 0
                        && filter.chunk(
                                position - HEADER,
                                CHUNK_BYTES_MAX,
                                (address, bytes) -> {
                                    reply.integer(position + bytes);
                                    reply.bulk(address, bytes);
                                });
        if (!more) {
            reply.integer(0);
            reply.nil();
        }
    }

    static void loadchunk(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 4, 4);
        long position = args.longAt(2, BAD_POSITION);
        if (position == 0) {
            throw new CommandException(BAD_POSITION);
        }
        CuckooFilter filter = ctx.values().cuckooFilters();
        boolean exists = Sketches.open(ctx, args, 1, ctx.write(args, 1), filter);
        if (position == HEADER) {
            if (exists) {
                throw new CommandException(CuckooFilterCommands.EXISTS);
            }
            create(ctx, args, filter);
        } else if (!exists) {
            throw new CommandException(CuckooFilterCommands.NOT_FOUND);
        } else {
            int bytes = args.bytes(3);
            if (bytes == 0 || !filter.load(position - bytes - HEADER, args.address(3), bytes)) {
                throw new CommandException(CANNOT_LOAD);
            }
        }
        ctx.changed(args, 1);
        reply.ok();
    }

    private static void create(CommandContext ctx, Args args, CuckooFilter filter) {
        if (args.bytes(3) != CuckooFilter.DUMPED_HEADER_BYTES) {
            throw new CommandException(BAD_HEADER);
        }
        ByteBuf value = CuckooFilter.fromDumpedHeader(args.copy(3));
        if (value == null) {
            throw new CommandException(CANNOT_CREATE);
        }
        try {
            if (CuckooFilterLayout.repair(Blob.of(value).view())) {
                CommandException.check(ctx.client().fromPrimary(), CANNOT_CREATE);
                RepairLog.report(new Repair(args.copy(1), CuckooFilterLayout.ODD_EXPANSION));
            }
            Sketches.create(ctx, args, filter, value.readableBytes(), CANNOT_CREATE);
            filter.replace(Blob.of(value));
        } finally {
            value.release();
        }
    }
}
