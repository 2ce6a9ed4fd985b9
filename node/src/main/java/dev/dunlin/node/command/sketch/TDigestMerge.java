// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import dev.dunlin.formats.sketch.TDigestLayout;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.sketch.TDigest;
import java.util.ArrayList;
import java.util.List;

/// TDIGEST.MERGE destination numkeys source... \[COMPRESSION compression\] \[OVERRIDE\]
final class TDigestMerge {
    private static final RespError BAD_KEY_COUNT =
            RespError.of("ERR T-Digest: error parsing numkeys");
    private static final RespError NO_KEYS =
            RespError.of("ERR T-Digest: numkeys needs to be a positive integer");

    private TDigestMerge() {}

    static void merge(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 4, Integer.MAX_VALUE);
        int target = ctx.write(args, 1);
        boolean exists = Sketches.open(ctx, args, 1, target, ctx.values().tDigests());
        long keys = args.longAt(2, BAD_KEY_COUNT);
        if (keys <= 0) {
            throw new CommandException(NO_KEYS);
        }
        if (keys > args.count() - 3) {
            throw Sketches.wrongCount(args);
        }
        int options = (int) keys + 3;
        int compressionAt = Sketches.option(args, options, "compression");
        boolean override = Sketches.option(args, options, "override") != Sketches.ABSENT;
        if (compressionAt + 1 == args.count()) {
            throw Sketches.wrongCount(args);
        }
        boolean given = compressionAt != Sketches.ABSENT;
        long compression = given ? TDigestCommands.compression(args, compressionAt + 1) : 0;
        if (!given && !override && options < args.count()) {
            throw new CommandException(TDigestCommands.WRONG_KEYWORD);
        }
        long highest = 0;
        boolean keepsTarget = exists && !override;
        long targetCompression = keepsTarget ? ctx.values().tDigests().compression() : 0;
        double weight = keepsTarget ? ctx.values().tDigests().size() : 0;
        long heapBytes = exists ? TDigestCommands.heapBytes(ctx.values().tDigests()) : 0;
        for (int i = 3; i < options; i++) {
            TDigest source = TDigestCommands.open(ctx, args, i, ctx.read(args, i));
            highest = Math.max(highest, source.compression());
            heapBytes += TDigestCommands.heapBytes(source);
            weight += source.size();
        }
        HeapRoom.require(2 * heapBytes);
        if (!given) {
            compression = keepsTarget ? targetCompression : highest;
        }
        Sketches.requireRoom(ctx, TDigestLayout.bytesFor(compression), TDigestCommands.TOO_LARGE);
        TDigestCommands.requireWeight(ctx, weight);
        // Only now, because this merges their nodes, and a refused command changes nothing.
        List<TDigest.Nodes> sources = new ArrayList<>();
        for (int i = 3; i < options; i++) {
            sources.add(TDigestCommands.open(ctx, args, i, ctx.read(args, i)).allNodes());
        }
        if (keepsTarget) {
            sources.addFirst(TDigestCommands.open(ctx, args, 1, target).allNodes());
        }
        replace(ctx, args, target, compression, sources);
        ctx.changed(args, 1);
        reply.ok();
    }

    private static void replace(
            CommandContext ctx,
            Args args,
            int target,
            long compression,
            List<TDigest.Nodes> sources) {
        if (target != CommandContext.MISSING) {
            ctx.database().delete(args.slot(1), target, args.hash(1));
        }
        TDigest digest = TDigestCommands.create(ctx, args, compression);
        for (TDigest.Nodes nodes : sources) {
            digest.addAll(nodes);
        }
    }
}
