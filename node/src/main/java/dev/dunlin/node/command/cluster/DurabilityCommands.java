// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.nio.charset.StandardCharsets;

/// CLUSTER DURABILITY, which shows and changes lossless mode for this node's shard (ADR 37).
///
/// `DURABILITY STATUS | LOSSLESS [MIN-COPIES n] | ASYNC | RELEASE node-id | DECLARE-LOST node-id | ACCEPT-LOSS`
///
/// [BackupCommands] has HOLD-SLOTS, LOAD-SLOTS, RESTORED and REPORT-LOAD. ACCEPT-RESTART-LOSS gives up what this node has lost in restarts (ADR 72).
///
/// Thread: handlers run on the node's loop.
final class DurabilityCommands {
    private static final int COPIES_MAX = 16;
    private static final RespError INVALID_COPIES =
            RespError.of("ERR MIN-COPIES must be between 1 and " + COPIES_MAX);
    private static final RespError NO_FILE =
            RespError.of(
                    "ERR Lossless mode is not possible: it needs appendonly yes on every node");
    private static final RespError MIGRATING =
            RespError.of("ERR A slot migration is not finished yet" + Phrase.TRY_AGAIN);

    private DurabilityCommands() {}

    static void durability(CommandContext ctx, Args args, ReplyWriter reply) {
        ClusterCommands.member(ctx);
        if (args.count() == 3 && args.is(2, "status")) {
            var text = new StringBuilder();
            ctx.services()
                    .inSync()
                    .facts()
                    .fields()
                    .forEach((name, value) ->
                            text.append(name).append(':').append(value).append("\r\n"));
            reply.verbatim("txt", text.toString().getBytes(StandardCharsets.UTF_8));
        } else if ((args.count() == 5 || args.count() == 6) && args.is(2, "hold-slots")) {
            BackupCommands.holdSlots(ctx, args, reply);
        } else if (args.count() == 4 && args.is(2, "load-slots")) {
            BackupCommands.loadSlots(ctx, args, reply);
        } else if (args.count() == 6 && args.is(2, "restored")) {
            BackupCommands.restored(ctx, args, reply);
        } else if (args.count() == 4 && args.is(2, LoadReport.OPTION)) {
            BackupCommands.reportLoad(ctx, args, reply);
        } else if (args.count() == 3 && args.is(2, "accept-restart-loss")) {
            ctx.services().records().restartLosses().accept();
            reply.ok();
        } else if (args.count() == 4 && args.is(2, "declare-lost")) {
            declareLost(ctx, args.text(3), reply);
        } else {
            ClusterCommands.execute(ctx, change(ctx, args), reply);
        }
    }

    private static void declareLost(CommandContext ctx, String id, ReplyWriter reply) {
        ClusterMember member = ClusterCommands.member(ctx);
        ClusterView before = member.view();
        CommandResult result = member.execute(new ClusterCommand.DeclareLost(id));
        NodeId lost = NodeId.parse(id);
        NodeView node = lost == null ? null : before.node(lost);
        if (result instanceof CommandResult.Ok && node != null) {
            ctx.services().records().knownCopies().declaredLost(node, before);
            if (!node.slots().isEmpty()) {
                ctx.services().records().restartLosses().primaryLost();
            }
        }
        ClusterCommands.reply(result, reply);
    }

    private static ClusterCommand change(CommandContext ctx, Args args) {
        if (args.count() == 3 && args.is(2, "lossless")) {
            return lossless(ctx, 1);
        }
        if (args.count() == 5 && args.is(2, "lossless") && args.is(3, "min-copies")) {
            return lossless(ctx, args.intAt(4, 1, COPIES_MAX, INVALID_COPIES));
        }
        if (args.count() == 3 && args.is(2, "async")) {
            return new ClusterCommand.SetDurability(false, 1);
        }
        if (args.count() == 4 && args.is(2, "release")) {
            return new ClusterCommand.ReleaseNode(args.text(3));
        }

        if (args.count() == 3 && args.is(2, "accept-loss")) {
            return new ClusterCommand.AcceptLoss();
        }
        throw new CommandException(RespError.SYNTAX);
    }

    private static ClusterCommand lossless(CommandContext ctx, int copiesMin) {
        SlotMigrations migrations = ctx.services().slotMigrations();
        CommandException.check(ctx.services().appendOnly().isOn(), NO_FILE);
        CommandException.check(
                ctx.services().inSync().isLossless()
                        || (migrations.leaving().isEmpty() && migrations.coming().isEmpty()),
                MIGRATING);
        return new ClusterCommand.SetDurability(true, copiesMin);
    }
}
