// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sentinel;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_MULTI;
import static dev.dunlin.node.command.args.Flag.PLAIN_ARGS;
import static dev.dunlin.node.command.args.Flag.STALE;

import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.command.ClientPerspective;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.sentinel.SentinelFields;
import dev.dunlin.node.sentinel.SentinelView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// SENTINEL: the subcommands that client libraries use.
///
/// Thread: handlers run on the node's loop. FAILOVER on a replica waits for the bus loop, as CLUSTER FAILOVER does.
public final class SentinelCommands {
    private static final int NAME_BYTES_MAX = 256;
    private static final RespError NO_PRIMARY_PORT =
            RespError.of("ERR SENTINEL needs a node of a cluster with a primary-port");
    private static final RespError NO_SUCH_PRIMARY =
            RespError.of("ERR No such master with that name");
    private static final RespError NO_REPLICA =
            RespError.of("NOGOODSLAVE No suitable replica to promote");
    private static final RespError NEEDS_PASSWORD =
            RespError.of(
                    "NOPERM SENTINEL FAILOVER on this port needs sentinel-password, because the node has a password");

    private SentinelCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() {
        return List.of(container("sentinel", -2, "", List.of(
            //       name                               arity  handler                       category  flags
            command("sentinel|ckquorum",                 3,    SentinelCommands::checkQuorum, "",      NOSCRIPT, LOADING, STALE),
            command("sentinel|failover",                 3,    SentinelCommands::failover,    "",      ADMIN, NOSCRIPT, NO_MULTI, STALE, PLAIN_ARGS),
            command("sentinel|get-master-addr-by-name",  3,    SentinelCommands::address,     "",      NOSCRIPT, LOADING, STALE),
            command("sentinel|help",                     2,    SentinelCommands::help,        "",      LOADING, STALE),
            command("sentinel|master",                   3,    SentinelCommands::primary,     "",      NOSCRIPT, LOADING, STALE),
            command("sentinel|masters",                  2,    SentinelCommands::primaries,   "",      NOSCRIPT, LOADING, STALE),
            command("sentinel|myid",                     2,    SentinelCommands::myId,        "",      NOSCRIPT, LOADING, STALE),
            command("sentinel|replicas",                 3,    SentinelCommands::replicas,    "",      NOSCRIPT, LOADING, STALE),
            command("sentinel|sentinels",                3,    SentinelCommands::sentinels,   "",      NOSCRIPT, LOADING, STALE),
            command("sentinel|slaves",                   3,    SentinelCommands::replicas,    "",      NOSCRIPT, LOADING, STALE))));
    }
    // spotless:on

    /// {@return the shard as the client sees it; null until the node has joined its cluster}
    static @Nullable SentinelView view(CommandContext ctx) {
        CommandException.check(
                NetworkDirectives.hasPrimaryPort(ctx.services().settings()), NO_PRIMARY_PORT);
        return ClientPerspective.shard(ctx);
    }

    /// A shard and the node that is listed as its primary.
    record Listed(SentinelView view, NodeView primary) {
        SentinelFields fields() {
            return new SentinelFields(view, primary);
        }
    }

    /// {@return null on a standby and while no primary is known, so that clients ask the next Sentinel}
    static @Nullable Listed listed(CommandContext ctx) {
        SentinelView view = view(ctx);
        NodeView primary = view == null ? null : view.primary();
        boolean standby =
                ctx.keyspace().feed().refusesWrites() || ctx.services().changeFeed().awaitsRole();
        return standby || view == null || primary == null ? null : new Listed(view, primary);
    }

    private static @Nullable Listed find(CommandContext ctx, Args args) {
        Listed listed = listed(ctx);
        return listed != null && listed.view.name().equals(args.bytesAsText(2, NAME_BYTES_MAX))
                ? listed
                : null;
    }

    private static Listed named(CommandContext ctx, Args args) {
        Listed listed = find(ctx, args);
        if (listed == null) {
            throw new CommandException(NO_SUCH_PRIMARY);
        }
        return listed;
    }

    private static void address(CommandContext ctx, Args args, ReplyWriter reply) {
        Listed listed = find(ctx, args);
        if (listed == null || listed.view.mayBeOutdated()) {
            reply.nilArray();
            return;
        }
        reply.array(2);
        reply.bulk(listed.view.host(listed.primary));
        reply.bulkLong(listed.view.namedAsPrimary(listed.primary));
    }

    private static void primaries(CommandContext ctx, Args args, ReplyWriter reply) {
        Listed listed = listed(ctx);
        writeAll(listed == null ? List.of() : List.of(listed.fields().ofPrimary()), reply);
    }

    private static void primary(CommandContext ctx, Args args, ReplyWriter reply) {
        Listed listed = named(ctx, args);
        write(listed.fields().ofPrimary(), reply);
    }

    private static void replicas(CommandContext ctx, Args args, ReplyWriter reply) {
        Listed listed = named(ctx, args);
        writeAll(
                listed.view.replicas().stream()
                        .filter(node -> node.endpoints().offerOrUsual().listed())
                        .map(listed.fields()::ofReplica)
                        .toList(),
                reply);
    }

    private static void sentinels(CommandContext ctx, Args args, ReplyWriter reply) {
        Listed listed = named(ctx, args);
        writeAll(
                listed.view.otherSentinels().stream().map(listed.fields()::ofSentinel).toList(),
                reply);
    }

    private static void writeAll(List<Map<String, Object>> nodes, ReplyWriter reply) {
        reply.array(nodes.size());
        nodes.forEach(fields -> write(fields, reply));
    }

    private static void write(Map<String, Object> fields, ReplyWriter reply) {
        reply.map(fields.size());
        fields.forEach((name, value) -> {
            reply.bulk(name);
            reply.bulk(value.toString());
        });
    }

    private static void myId(CommandContext ctx, Args args, ReplyWriter reply) {
        SentinelView view = view(ctx);
        if (view == null) {
            throw new CommandException(RespError.LOADING);
        }
        reply.bulk(view.cluster().myself().toString());
    }

    private static void checkQuorum(CommandContext ctx, Args args, ReplyWriter reply) {
        SentinelView view = named(ctx, args).view;
        String usable = view.usableVoters() + " usable Sentinels. ";
        if (!view.hasQuorum()) {
            throw new CommandException(
                    RespError.of(
                            "NOQUORUM "
                                    + usable
                                    + "Not enough available Sentinels to reach the majority and authorize a failover"));
        }
        reply.simple("OK " + usable + "Quorum and failover authorization can be reached");
    }

    /// Starts the failover of CLUSTER FAILOVER, which loses no write.
    private static void failover(CommandContext ctx, Args args, ReplyWriter reply) {
        Client client = ctx.client();
        CommandException.check(
                client.port() != PortKind.SENTINEL
                        || client.authenticated()
                        || !ctx.access().users().requiresAuthentication(),
                NEEDS_PASSWORD);
        NodeView replica = named(ctx, args).view.candidate(!ctx.services().shutdown().isUnderWay());
        if (replica == null) {
            throw new CommandException(NO_REPLICA);
        }
        if (replica.flags().isMyself()) {
            var command = new ClusterCommand.Failover(ClusterCommand.FailoverMode.COORDINATED);
            CommandResult result =
                    Objects.requireNonNull(ctx.services().cluster()).execute(command);
            answer(result instanceof CommandResult.Refused(String text, _) ? text : null, reply);
        } else {
            CommandException.check(ctx.mayBlock(), NO_REPLICA);
            client.block(ClientWait.UNTIL_ANSWERED);
            ctx.services()
                    .sentinel()
                    .askToTakeOver(
                            replica,
                            refusal -> client.link().endWait(later -> answer(refusal, later)));
        }
    }

    private static void answer(@Nullable String refusal, ReplyWriter reply) {
        if (refusal == null) {
            reply.ok();
        } else {
            reply.error(RespError.of("NOGOODSLAVE The replica does not take over: " + refusal));
        }
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "SENTINEL",
                List.of(
                        "CKQUORUM <name>",
                                "    Check that enough nodes are up to elect a new primary.",
                        "FAILOVER <name>", "    Let a replica take over, without losing a write.",
                        "GET-MASTER-ADDR-BY-NAME <name>",
                                "    Return the host and the port to connect to.",
                        "MASTER <name>", "    Describe the primary.",
                        "MASTERS", "    List the primary of this node's shard.",
                        "MYID", "    Return the ID of this node.",
                        "REPLICAS <name>", "    List the replicas.",
                        "SENTINELS <name>",
                                "    List the other nodes of the shard that have a Sentinel port."));
    }
}
