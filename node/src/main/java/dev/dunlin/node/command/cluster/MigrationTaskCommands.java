// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import static dev.dunlin.node.command.cluster.SlotMigrationCommands.migrations;
import static dev.dunlin.node.command.cluster.SlotMigrationCommands.number;
import static dev.dunlin.node.command.cluster.SlotMigrationCommands.refused;
import static dev.dunlin.node.command.cluster.SlotMigrationCommands.text;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.services.SlotMigrationInfo;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// CLUSTER MIGRATION of Redis 8.4, and the part of CLUSTER SYNCSLOTS with which a Redis imports slots from this node. Error texts are Redis's.
///
/// Thread: handlers run on the node's loop.
final class MigrationTaskCommands {
    private static final String IN_PROGRESS = "another ASM task is already in progress";

    private MigrationTaskCommands() {}

    /// `MIGRATION IMPORT first last ...`, `MIGRATION CANCEL|STATUS (ID id | ALL)`
    static void migration(CommandContext ctx, Args args, ReplyWriter reply) {
        ClusterView view = ClusterCommands.member(ctx).view();
        if (args.is(2, "import")) {
            reply.bulk(beginImport(ctx, view, args));
        } else if (args.is(2, "cancel")) {
            reply.integer(migrations(ctx).cancelTasks(names(args)));
        } else if (args.is(2, "status")) {
            Predicate<String> names = names(args);
            List<SlotMigrationInfo> tasks =
                    migrations(ctx).tasks().stream()
                            .filter(task -> names.test(task.name()))
                            .toList();
            reply.array(tasks.size());
            tasks.forEach(task -> status(task, reply));
        } else {
            throw refused("unknown argument");
        }
    }

    private static void requireArity(boolean fits) {
        CommandException.check(fits, RespError.wrongArity("cluster|migration"));
    }

    private static Predicate<String> names(Args args) {
        if (args.is(3, "id")) {
            requireArity(args.count() == 5);
            return args.bytesAsText(4, NodeId.BYTES + 1)::equals;
        }
        if (!args.is(3, "all")) {
            throw refused("unknown argument");
        }
        requireArity(args.count() == 4);
        return _ -> true;
    }

    private static String beginImport(CommandContext ctx, ClusterView view, Args args) {
        requireArity(args.count() % 2 == 1);
        SlotSet slots = SlotArguments.distinct(args, 3);
        if (!view.isPrimary()) {
            throw refused("slot migration not allowed on replica.");
        }
        if (!view.importing().isEmpty() || !view.migrating().isEmpty()) {
            throw refused("all slot states must be STABLE to start a slot migration task.");
        }
        SlotSet coming = migrations(ctx).coming();
        for (SlotRange range : slots.ranges()) {
            if (SlotSet.of(range).intersects(coming)) {
                throw refused(
                        "overlapping import exists for slot range: "
                                + range.first()
                                + "-"
                                + range.last());
            }
        }
        NodeId source = owner(view, slots);
        if (source.equals(view.myself())) {
            throw refused("this node is already the owner of the slot range");
        }
        if (!coming.isEmpty() || !migrations(ctx).leaving().isEmpty()) {
            throw refused(IN_PROGRESS);
        }
        return migrations(ctx).beginImport(source, slots.ranges());
    }

    private static NodeId owner(ClusterView view, SlotSet slots) {
        NodeId found = null;
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            NodeId owner = view.owners().owner(slot);
            if (owner == null) {
                throw refused("slot has no owner: " + slot);
            }
            if (found != null && !found.equals(owner)) {
                throw refused("slots belong to different source nodes");
            }
            found = owner;
        }
        return Objects.requireNonNull(found);
    }

    private static void status(SlotMigrationInfo task, ReplyWriter reply) {
        String state = stateOf(task);
        boolean ended = state.equals("completed") || state.equals("canceled");
        reply.map(12);
        text(reply, "id", task.name());
        text(reply, "slots", task.slots());
        text(reply, "source", task.source());
        text(reply, "dest", task.target());
        text(reply, "operation", task.leaves() ? "migrate" : "import");
        text(reply, "state", state);
        text(reply, "last_error", task.message());
        number(reply, "retries", task.retries());
        number(reply, "create_time", task.createdMs());
        number(reply, "start_time", task.createdMs());
        number(reply, "end_time", ended ? task.updatedMs() : -1);
        number(reply, "write_pause_ms", task.heldMs());
    }

    /// {@return the closest state of Redis}
    private static String stateOf(SlotMigrationInfo task) {
        return switch (task.state()) {
            case "success" -> "completed";
            case "cancelled" -> "canceled";
            case "failed" -> "failed";
            case "snapshotting" -> "send-bulk-and-stream";
            case "replicating", "waiting-to-pause" -> "send-stream";
            case "failover-paused" -> "handoff";
            case "failover-granted" -> "stream-eof";
            case "receiving-snapshot" -> "accumulate-buffer";
            case "waiting-for-paused" -> "wait-stream-eof";
            default -> task.leaves() ? "wait-rdbchannel" : "connecting";
        };
    }

    /// `SYNCSLOTS CONF NODE-ID id`, `SYNC name first last ...` and `ACK state offset` on the main connection, and `RDBCHANNEL name` on the other.
    /// Redis reads all that follows SYNC as commands, so ACK gets no reply.
    static void syncSlotsOfRedis(CommandContext ctx, Args args, ReplyWriter reply) {
        Client client = ctx.client();
        if (args.is(2, "conf") && args.count() == 5 && args.is(3, "node-id")) {
            client.internalNode(NodeId.parse(args.text(4)));
            reply.ok();
        } else if (args.is(2, "sync") && args.count() >= 6) {
            SlotMigrations.Order order = order(ctx, client.internalNode(), args, 4);
            if (ClusterCommands.member(ctx).view().inSync().record() != null) {
                throw refused("Slots of a lossless shard cannot migrate to Redis");
            }
            migrations(ctx).exportToRedis(client, taskName(args), order);
            reply.simple("RDBCHANNELSYNCSLOTS");
        } else if (args.is(2, "rdbchannel") && args.count() == 4) {
            if (!migrations(ctx).attachSnapshot(client, taskName(args))) {
                throw refused("No slot migration task in progress");
            }
        } else if (args.is(2, "ack")) {
            migrations(ctx).acknowledged(client);
        } else if (!args.is(2, "fail")) {
            throw new CommandException(RespError.SYNTAX);
        }
    }

    static String taskName(Args args) {
        if (NodeId.parse(args.text(3)) == null) {
            throw refused("Invalid task id");
        }
        return args.text(3);
    }

    /// {@return the migration that `target` asks for, with the ranges from argument `from` on}
    static SlotMigrations.Order order(
            CommandContext ctx, @Nullable NodeId target, Args args, int from) {
        CommandException.check((args.count() - from) % 2 == 0, RespError.SYNTAX);
        SlotSet slots = SlotArguments.distinct(args, from);
        ClusterView view = ClusterCommands.member(ctx).view();
        SlotMigrationCommands.checkThatItMayStart(view);
        NodeView node = target == null ? null : view.node(target);
        if (node == null || !node.isPrimary() || node.id().equals(view.myself())) {
            throw refused("The target is not another primary of this cluster");
        }
        if (!view.me().slots().containsAll(slots)) {
            throw refused("This node is not the owner of the slots");
        }
        if (slots.intersects(migrations(ctx).leaving())) {
            throw refused(IN_PROGRESS);
        }
        return new SlotMigrations.Order(node.id(), slots.ranges());
    }
}
