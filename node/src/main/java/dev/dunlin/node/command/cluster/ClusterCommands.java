// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.ALLOW_INTERNAL;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.FLUSHES;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NO_ASYNC_LOADING;
import static dev.dunlin.node.command.args.Flag.PLAIN_ARGS;
import static dev.dunlin.node.command.args.Flag.SKIP_AUDIT;
import static dev.dunlin.node.command.args.Flag.STALE;
import static dev.dunlin.node.command.args.Flag.WRITE;

import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.ClusterCommand.FailoverMode;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.ClientPorts;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.cluster.ClusterReplies;
import dev.dunlin.node.cluster.EndpointType;
import dev.dunlin.node.cluster.TopologyReply;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.Reach;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.offheap.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// CLUSTER and its subcommands, and the connection states ASKING, READONLY and READWRITE.
///
/// The cluster bus makes the decisions. Here arguments are checked for form, facts about the data set are
/// added, and replies are written.
///
/// Thread: handlers run on the node's loop. Those that change the cluster wait for the bus loop, for microseconds or, when
/// nodes.conf must reach the disk first, for one fsync, as Redis does.
public final class ClusterCommands {
    private static final RespError INVALID_SLOT_SHORT = RespError.of("ERR Invalid slot");

    private static final RespError SHUTTING_DOWN =
            RespError.of("ERR This node is shutting down and cannot take over");

    private static final RespError NO_DATA_SET =
            RespError.of(
                    Phrase.NO_DATA_SET
                            + ", so a failover would lose the shard's data."
                            + " Wait until it has synced, or promote another replica."
                            + " If no other node has the data, run clusterctl recover, or add ACCEPT-LOSS to this command");

    private ClusterCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //        name        arity  handler                     category      flags
        command("asking",      1,   ClusterCommands::asking,    "connection", FAST),
        command("readonly",    1,   ClusterCommands::readOnly,  "connection", LOADING, STALE, FAST),
        command("readwrite",   1,   ClusterCommands::readWrite, "connection", LOADING, STALE, FAST),
        command("trimslots",  -5,   SlotMigrationCommands::trimSlots, "keyspace dangerous", WRITE, FLUSHES),
        container("cluster",  -2,   "", subcommands(), PLAIN_ARGS));
    }

    private static List<Command> subcommands() { return List.of(
        sub("addslots",              -3, ClusterCommands::addSlots,            NO_ASYNC_LOADING, ADMIN, STALE),
        sub("addslotsrange",         -4, ClusterCommands::addSlotsRange,       NO_ASYNC_LOADING, ADMIN, STALE),
        sub("allow-remote",           2, ClusterCommands::allowRemote,         NO_ASYNC_LOADING, ADMIN, STALE, Flag.NOSCRIPT),
        sub("bumpepoch",              2, ClusterCommands::bumpEpoch,           NO_ASYNC_LOADING, ADMIN, STALE),
        sub("cancelslotmigrations",   2, SlotMigrationCommands::cancelSlotMigrations, NO_ASYNC_LOADING, ADMIN, STALE)
                .reaching(Reach.ALL_DATABASES),
        sub("count-failure-reports",  3, ClusterCommands::countFailureReports, ADMIN, LOADING, STALE, SKIP_AUDIT),
        sub("countkeysinslot",        3, ClusterCommands::countKeysInSlot,     STALE),
        sub("delslots",              -3, ClusterCommands::delSlots,            NO_ASYNC_LOADING, ADMIN, STALE),
        sub("delslotsrange",         -4, ClusterCommands::delSlotsRange,       NO_ASYNC_LOADING, ADMIN, STALE),
        sub("durability",            -3, DurabilityCommands::durability,       NO_ASYNC_LOADING, ADMIN, STALE, Flag.NOSCRIPT)
                .auditedIf(args -> !args.is(2, "status")),
        sub("failover",              -2, ClusterCommands::failover,            NO_ASYNC_LOADING, ADMIN, STALE),
        command("cluster|flushslot", -3, ClusterCommands::flushSlot, "keyspace", NO_ASYNC_LOADING, ADMIN, WRITE, FLUSHES)
                .reaching(Reach.ALL_DATABASES),
        sub("flushslots",             2, ClusterCommands::flushSlots,          NO_ASYNC_LOADING, ADMIN, STALE),
        sub("forget",                 3, ForgetCommand::forget,              NO_ASYNC_LOADING, ADMIN, STALE),
        sub("getkeysinslot",          4, ClusterCommands::getKeysInSlot,       STALE),
        sub("getslotmigrations",      2, SlotMigrationCommands::getSlotMigrations,    NO_ASYNC_LOADING, ADMIN, STALE, SKIP_AUDIT),
        sub("help",                   2, ClusterCommands::help,                LOADING, STALE),
        sub("info",                   2, ClusterCommands::info,                LOADING, STALE),
        sub("keyslot",                3, ClusterCommands::keySlot,             LOADING, STALE),
        sub("links",                  2, ClusterCommands::links,               LOADING, STALE),
        sub("meet",                  -4, ClusterCommands::meet,                NO_ASYNC_LOADING, ADMIN, STALE),
        sub("migrateslots",          -4, SlotMigrationCommands::migrateSlots,         NO_ASYNC_LOADING, ADMIN, STALE)
                .reaching(Reach.ALL_DATABASES),
        sub("migration",             -4, MigrationTaskCommands::migration,     NO_ASYNC_LOADING, ADMIN, STALE)
                .auditedIf(args -> !args.is(2, "status"))
                    .reaching(Reach.ALL_DATABASES),
            sub("myid",                   2, ClusterCommands::myId,                LOADING, STALE),
        sub("myshardid",              2, ClusterCommands::myShardId,           LOADING, STALE),
        sub("nodes",                  2, topology(ClusterCommands::nodes),     LOADING, STALE),
        sub("replicas",               3, ClusterCommands::replicas,            ADMIN, LOADING, STALE, SKIP_AUDIT),
        sub("replicate",             -3, ClusterCommands::replicate,           NO_ASYNC_LOADING, ADMIN, STALE),
        sub("reset",                 -2, ClusterCommands::reset,               ADMIN, STALE, Flag.NOSCRIPT),
        sub("saveconfig",             2, ClusterCommands::saveConfig,          NO_ASYNC_LOADING, ADMIN, STALE),
        sub("set-config-epoch",       3, ClusterCommands::setConfigEpoch,      NO_ASYNC_LOADING, ADMIN, STALE),
        sub("setname",                3, ClusterCommands::setName,             NO_ASYNC_LOADING, ADMIN, STALE, Flag.NOSCRIPT),
        sub("setslot",               -4, SetSlotCommand::setSlot,              NO_ASYNC_LOADING, ADMIN, STALE),
        sub("shards",                 2, topology(ClusterReplies::shards),     LOADING, STALE),
        sub("slaves",                 3, ClusterCommands::replicas,            ADMIN, LOADING, STALE, SKIP_AUDIT),
        sub("slot-load",             -2, SlotStats::slotLoad,                  ADMIN, STALE, SKIP_AUDIT),
        sub("slot-stats",            -4, SlotStats::slotStats,                 LOADING, STALE),
        sub("slots",                  2, topology(ClusterReplies::slots),      LOADING, STALE),
        sub("syncslots",             -3, SlotMigrationCommands::syncSlots,     NO_ASYNC_LOADING, ADMIN, STALE, ALLOW_INTERNAL)
                .showing(argument -> argument == 2)
                .auditedIf(args -> args.is(2, "import") || args.is(2, "sync")));
    }
    // spotless:on

    private static Command sub(String name, int arity, Handler handler, Flag... flags) {
        return command("cluster|" + name, arity, handler, "", flags);
    }

    static ClusterMember member(CommandContext ctx) {
        CommandException.check(!ctx.client().seesStandalone(), RespError.CLUSTER_DISABLED);
        ClusterMember member = ctx.services().cluster();
        if (member == null) {
            // A node joins its cluster when it has loaded its data.
            throw new CommandException(
                    ctx.services().clusterEnabled()
                            ? RespError.LOADING
                            : RespError.CLUSTER_DISABLED);
        }
        return member;
    }

    private static void asking(CommandContext ctx, Args args, ReplyWriter reply) {
        member(ctx);
        ctx.client().asking(true);
        reply.ok();
    }

    private static void readOnly(CommandContext ctx, Args args, ReplyWriter reply) {
        requireRedirections(ctx);
        ctx.client().readOnly(true);
        reply.ok();
    }

    /// Outside of a cluster only clients that follow a replica's redirections have a use for these commands.
    private static void requireRedirections(CommandContext ctx) {
        if (!ctx.services().clusterEnabled() && !ctx.client().followsRedirects()) {
            throw new CommandException(RespError.CLUSTER_DISABLED);
        }
    }

    private static void readWrite(CommandContext ctx, Args args, ReplyWriter reply) {
        requireRedirections(ctx);
        ctx.client().readOnly(false);
        reply.ok();
    }

    static void execute(CommandContext ctx, ClusterCommand command, ReplyWriter reply) {
        reply(member(ctx).execute(command), reply);
    }

    static void reply(CommandResult result, ReplyWriter reply) {
        switch (result) {
            case CommandResult.Ok _ -> reply.ok();
            case CommandResult.Count(long value) -> reply.integer(value);
            case CommandResult.Text(String text) -> reply.simple(text);
            case CommandResult.Refused(String text, _) -> reply.error(RespError.of(text));
        }
    }

    private static List<SlotRange> singles(Args args) {
        List<SlotRange> ranges = new ArrayList<>();
        for (int i = 2; i < args.count(); i++) {
            int slot = SlotArguments.slot(args, i);
            ranges.add(new SlotRange(slot, slot));
        }
        return ranges;
    }

    private static List<SlotRange> ranges(Args args) {
        if (args.count() % 2 == 1) {
            throw new CommandException(
                    RespError.wrongArity("cluster|" + args.text(1).toLowerCase(Locale.ROOT)));
        }
        List<SlotRange> ranges = new ArrayList<>();
        for (int i = 2; i < args.count(); i += 2) {
            ranges.add(SlotArguments.range(args, i));
        }
        return ranges;
    }

    private static void addSlots(CommandContext ctx, Args args, ReplyWriter reply) {
        execute(ctx, new ClusterCommand.AddSlots(singles(args)), reply);
    }

    private static void addSlotsRange(CommandContext ctx, Args args, ReplyWriter reply) {
        execute(ctx, new ClusterCommand.AddSlots(ranges(args)), reply);
    }

    private static void delSlots(CommandContext ctx, Args args, ReplyWriter reply) {
        execute(ctx, new ClusterCommand.DelSlots(singles(args)), reply);
    }

    private static void delSlotsRange(CommandContext ctx, Args args, ReplyWriter reply) {
        execute(ctx, new ClusterCommand.DelSlots(ranges(args)), reply);
    }

    private static void bumpEpoch(CommandContext ctx, Args args, ReplyWriter reply) {
        execute(ctx, new ClusterCommand.BumpEpoch(), reply);
    }

    private static void countFailureReports(CommandContext ctx, Args args, ReplyWriter reply) {
        execute(ctx, new ClusterCommand.CountFailureReports(args.text(2)), reply);
    }

    private static void countKeysInSlot(CommandContext ctx, Args args, ReplyWriter reply) {
        member(ctx);
        int slot = args.intAt(2, 0, Slot.COUNT - 1, INVALID_SLOT_SHORT);
        reply.integer(ctx.database().slotSize(slot));
    }

    private static void getKeysInSlot(CommandContext ctx, Args args, ReplyWriter reply) {
        member(ctx);
        RespError invalid = RespError.of("ERR Invalid slot or number of keys");
        long slotNumber = args.longAt(2);
        long max = args.longAt(3);
        if (slotNumber < 0 || slotNumber >= Slot.COUNT || max < 0) {
            throw new CommandException(invalid);
        }
        int slot = (int) slotNumber;
        Database database = ctx.database();
        int wanted = (int) Math.min(max, database.slotSize(slot));
        HeapRoom.require((long) Integer.BYTES * wanted);
        int[] refs = new int[wanted];
        int[] count = new int[1];
        long cursor = 0;
        do {
            if (count[0] >= wanted) {
                break;
            }
            cursor =
                    database.scan(
                            slot,
                            cursor,
                            ref -> {
                                if (count[0] < wanted) {
                                    refs[count[0]++] = ref;
                                }
                            });
        } while (cursor != 0);
        reply.array(count[0]);
        for (int i = 0; i < count[0]; i++) {
            long entry = ctx.entry(refs[i]);
            reply.bulk(Entry.key(entry), Entry.keyBytes(entry));
        }
    }

    private static void failover(CommandContext ctx, Args args, ReplyWriter reply) {
        boolean acceptsLoss = args.count() == 4 && args.is(3, "accept-loss");
        boolean hasMode = args.count() == 3 || acceptsLoss;
        FailoverMode mode;
        if (args.count() == 2) {
            mode = FailoverMode.COORDINATED;
        } else if (hasMode && args.is(2, "force")) {
            mode = FailoverMode.FORCE;
        } else if (hasMode && args.is(2, "takeover")) {
            mode = FailoverMode.TAKEOVER;
        } else {
            throw new CommandException(RespError.SYNTAX);
        }
        if (ctx.services().shutdown().isUnderWay()) {
            throw new CommandException(SHUTTING_DOWN);
        }
        if (mode != FailoverMode.COORDINATED && !acceptsLoss && member(ctx).lacksDataToLead()) {
            throw new CommandException(NO_DATA_SET);
        }
        execute(ctx, new ClusterCommand.Failover(mode), reply);
    }

    /// Deletes the keys of a slot. SYNC and ASYNC are the same, as for FLUSHDB. An append-only file is replayed before the node has
    /// joined its cluster.
    private static void flushSlot(CommandContext ctx, Args args, ReplyWriter reply) {
        if (!ctx.services().clusterEnabled()) {
            throw new CommandException(RespError.CLUSTER_DISABLED);
        }
        if (args.count() > 4) {
            throw new CommandException(
                    RespError.subcommandSyntax(
                            RespError.quoted(args.copy(1), args.bytes(1)), "CLUSTER"));
        }
        int slot = SlotArguments.slot(args, 2);
        if (args.count() == 4 && !args.is(3, "sync") && !args.is(3, "async")) {
            throw new CommandException(RespError.SYNTAX);
        }
        ctx.deletes().flushSlot(slot);
        reply.ok();
    }

    private static void flushSlots(CommandContext ctx, Args args, ReplyWriter reply) {
        execute(ctx, new ClusterCommand.FlushSlots(ctx.keyspace().isEmpty()), reply);
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        List<String> lines = ClusterHelp.LINES;
        reply.array(lines.size());
        lines.forEach(reply::simple);
    }

    private static void info(CommandContext ctx, Args args, ReplyWriter reply) {
        verbatim(
                reply,
                ClusterReplies.info(member(ctx).view(), member(ctx).bus().linkStats(), ports(ctx))
                        + LostNodeCommands.lastView(ctx));
    }

    private static void nodes(
            ClusterView view, EndpointType endpoints, ClientPorts ports, ReplyWriter reply) {
        verbatim(reply, ClusterReplies.nodes(view, ports));
    }

    private static ClientPorts ports(CommandContext ctx) {
        return ctx.client().portsIn(member(ctx));
    }

    private static void verbatim(ReplyWriter reply, String text) {
        reply.verbatim("txt", text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    private static void keySlot(CommandContext ctx, Args args, ReplyWriter reply) {
        member(ctx);
        reply.integer(KeySlot.of(args.address(2), args.bytes(2)));
    }

    private static void links(CommandContext ctx, Args args, ReplyWriter reply) {
        ClusterReplies.links(member(ctx).view(), reply);
    }

    private static void meet(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() > 5) {
            throw new CommandException(
                    RespError.of(
                            "ERR unknown subcommand or wrong number of arguments for 'meet'. Try"
                                    + " CLUSTER HELP"));
        }
        String ip = args.text(2);
        long port =
                args.longAt(3, RespError.of("ERR Invalid base port specified: " + args.text(3)));
        long busPort =
                args.count() == 5
                        ? args.longAt(
                                4, RespError.of("ERR Invalid bus port specified: " + args.text(4)))
                        : port + dev.dunlin.clusterbus.model.NodeAddress.BUS_PORT_OFFSET;
        if (port < 1 || port > 65535 || busPort < 1 || busPort > 65535) {
            throw new CommandException(
                    RespError.of("ERR Invalid node address specified: " + ip + ":" + args.text(3)));
        }
        member(ctx);
        String refusal = ctx.services().network().busGuard().refusalToMeet(ip);
        if (refusal != null) {
            throw new CommandException(RespError.of("ERR " + refusal));
        }
        execute(ctx, new ClusterCommand.Meet(ip, (int) port, (int) busPort), reply);
    }

    private static void allowRemote(CommandContext ctx, Args args, ReplyWriter reply) {
        member(ctx);
        ctx.services().network().busGuard().allowRemote();
        reply.ok();
    }

    private static void myId(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.bulk(member(ctx).view().myself().toString());
    }

    private static void myShardId(CommandContext ctx, Args args, ReplyWriter reply) {
        ShardId shard = member(ctx).view().me().shardId();
        reply.bulk(shard == null ? "" : shard.toString());
    }

    private static void replicas(CommandContext ctx, Args args, ReplyWriter reply) {
        var view = member(ctx).view();
        NodeView node = ClusterReplies.named(view, args.text(2));
        if (node == null) {
            throw new CommandException(RespError.of("ERR Unknown node " + args.text(2)));
        }
        if (!node.isPrimary()) {
            throw new CommandException(RespError.of("ERR The specified node is not a master"));
        }
        List<NodeView> replicas = ClusterReplies.replicasOf(view, node.id());
        reply.array(replicas.size());
        replicas.forEach(replica -> reply.bulk(ClusterReplies.nodeLine(view, replica, ports(ctx))));
    }

    private static void replicate(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() == 3) {
            execute(
                    ctx,
                    new ClusterCommand.Replicate(args.text(2), ctx.keyspace().isEmpty()),
                    reply);
        } else if (args.count() == 4 && args.is(2, "no") && args.is(3, "one")) {
            LostNodeCommands.afterSettingAside(
                    ctx, reply, () -> member(ctx).execute(new ClusterCommand.LeaveShard()));
        } else {
            throw new CommandException(RespError.wrongArity("cluster|replicate"));
        }
    }

    private static void reset(CommandContext ctx, Args args, ReplyWriter reply) {
        boolean hard = args.count() == 3 && args.is(2, "hard");
        if (args.count() > 3 || (args.count() == 3 && !hard && !args.is(2, "soft"))) {
            throw new CommandException(RespError.SYNTAX);
        }
        LostNodeCommands.afterSettingAside(ctx, reply, () -> resetNow(ctx, hard));
    }

    private static CommandResult resetNow(CommandContext ctx, boolean hard) {
        CommandResult result =
                member(ctx).execute(new ClusterCommand.Reset(hard, ctx.keyspace().isEmpty()));
        if (!(result instanceof CommandResult.Refused)) {
            BackupCommands.forget(ctx);
            ctx.services().changeFeed().switchOff();
        }
        return result;
    }

    private static void saveConfig(CommandContext ctx, Args args, ReplyWriter reply) {
        execute(ctx, new ClusterCommand.SaveConfig(), reply);
    }

    private static void setConfigEpoch(CommandContext ctx, Args args, ReplyWriter reply) {
        long epoch = args.longAt(2);
        if (epoch < 0) {
            throw new CommandException(
                    RespError.of("ERR Invalid config epoch specified: " + epoch));
        }
        execute(ctx, new ClusterCommand.SetConfigEpoch(epoch), reply);
    }

    private static void setName(CommandContext ctx, Args args, ReplyWriter reply) {
        execute(ctx, new ClusterCommand.SetName(args.text(2)), reply);
    }

    private static Handler topology(TopologyReply.Encoder encoder) {
        var latest = new TopologyReply(encoder);
        return (ctx, _, reply) -> {
            ClusterMember member = LostNodeCommands.withTopology(ctx);
            latest.write(member.view(), member.endpointType(), ports(ctx), reply);
        };
    }
}
