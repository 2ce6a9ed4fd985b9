// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.connection;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.ALLOW_BUSY;
import static dev.dunlin.node.command.args.Flag.ALLOW_INTERNAL;
import static dev.dunlin.node.command.args.Flag.ALLOW_SUBSCRIBED;
import static dev.dunlin.node.command.args.Flag.DENY_DISK_ERROR;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NOT_QUEUED;
import static dev.dunlin.node.command.args.Flag.NO_AUTH;
import static dev.dunlin.node.command.args.Flag.STALE;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Reach;
import dev.dunlin.node.command.args.Secrets;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.ModuleList;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;

/// HELLO, AUTH, PING and the other commands about the connection itself; CLIENT is in [ClientCommands].
///
/// Thread: handlers run on the node's loop and never block.
public final class ConnectionCommands {
    private static final int RESP2 = 2;
    private static final int RESP3 = 3;

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name      arity  handler                     category      flags
        command("auth",     -2,   ConnectionCommands::auth,   "connection", NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY, ALLOW_INTERNAL)
                                                                      .hiding(Secrets.from(1)),
        command("echo",      2,   ConnectionCommands::echo,   "connection", LOADING, STALE, FAST),
        command("hello",    -1,   ConnectionCommands::hello,  "connection", NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                                                                      .hiding(Secrets.after("auth", 2, 2)),
        command("ping",     -1,   ConnectionCommands::ping,   "connection", FAST, ALLOW_SUBSCRIBED, DENY_DISK_ERROR),
        command("quit",     -1,   ConnectionCommands::quit,   "connection", NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY, ALLOW_INTERNAL, ALLOW_SUBSCRIBED, NOT_QUEUED),
        command("reset",     1,   ConnectionCommands::reset,  "connection", NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY, ALLOW_INTERNAL, ALLOW_SUBSCRIBED, NOT_QUEUED),
        command("select",    2,   ConnectionCommands::select, "connection", LOADING, STALE, FAST)
                .reaching(Reach.databases(1))); }
    // spotless:on

    private ConnectionCommands() {}

    private static void auth(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() > 3) {
            throw new CommandException(RespError.SYNTAX);
        }
        if (args.count() == 3) {
            ctx.access().logIn("auth", args, 1, 2);
        } else if (!ctx.access().hasDefaultPassword(ctx.client())) {
            throw new CommandException(RespError.NO_PASSWORD_SET);
        } else {
            ctx.access().logIn("auth", args, 0, 1);
        }
        reply.ok();
    }

    private static void echo(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.bulk(args.address(1), args.bytes(1));
    }

    /// All options are checked before any takes effect, and of several of the same kind the last one counts, as in Redis since 7.2.
    private static void hello(CommandContext ctx, Args args, ReplyWriter reply) {
        long protocol = args.count() < 2 ? 0 : protocol(args);
        Client client = ctx.client();
        int auth = 0;
        String name = client.name();
        int i = 2;
        while (i < args.count()) {
            int more = args.count() - 1 - i;
            if (more >= 2 && args.is(i, "auth")) {
                auth = i;
                i += 3;
            } else if (more >= 1 && args.is(i, "setname")) {
                name = ClientCommands.name(args, i + 1);
                i += 2;
            } else {
                throw new CommandException(
                        RespError.ofBytes(
                                "ERR Syntax error in HELLO option '"
                                        + ClientCommands.quoted(args, i)
                                        + "'"));
            }
        }
        if (auth > 0) {
            ctx.access().logIn("hello", args, auth + 1, auth + 2);
        }
        if (ctx.access().mustLogIn(client)) {
            throw new CommandException(RespError.HELLO_NO_AUTH);
        }
        client.name(name);
        if (protocol != 0) {
            client.resp3(protocol == RESP3);
            reply.resp3(client.resp3());
        }
        greet(ctx, reply);
    }

    private static long protocol(Args args) {
        long protocol = args.longAt(1, RespError.PROTO_NOT_AN_INTEGER);
        if (protocol < RESP2 || protocol > RESP3) {
            throw new CommandException(RespError.NO_PROTO);
        }
        return protocol;
    }

    private static void greet(CommandContext ctx, ReplyWriter reply) {
        Client client = ctx.client();
        NodeServices services = ctx.services();
        String zone = services.settings().get(Directives.AVAILABILITY_ZONE);
        boolean sentinel = client.port() == PortKind.SENTINEL;
        reply.map(sentinel ? 6 : zone.isEmpty() ? 7 : 8);
        reply.bulk("server");
        reply.bulk("redis");
        reply.bulk("version");
        reply.bulk(ctx.services().settings().get(Directives.REDIS_VERSION));
        reply.bulk("proto");
        reply.integer(client.resp3() ? RESP3 : RESP2);
        reply.bulk("id");
        reply.integer(client.id());
        reply.bulk("mode");
        if (sentinel) {
            reply.bulk("sentinel");
            reply.bulk("modules");
            reply.array(0);
            return;
        }
        reply.bulk(
                services.clusterEnabled() && !client.seesStandalone() ? "cluster" : "standalone");
        reply.bulk("role");
        reply.bulk(
                services.replication().primary().isPresent() || client.usesReplicaPort()
                        ? "replica"
                        : "master");
        reply.bulk("modules");
        ModuleList.write(reply);
        if (!zone.isEmpty()) {
            reply.bulk("availability_zone");
            reply.bulk(zone);
        }
    }

    private static void ping(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() > 2) {
            throw new CommandException(RespError.wrongArity("ping"));
        }
        if (ctx.client().isSubscribed() && !reply.resp3()) {
            // In RESP2 the reply has to look like a message.
            reply.array(2);
            reply.bulk("pong");
            if (args.count() == 1) {
                reply.bulk("");
            } else {
                reply.bulk(args.address(1), args.bytes(1));
            }
        } else if (args.count() == 1) {
            reply.pong();
        } else {
            reply.bulk(args.address(1), args.bytes(1));
        }
    }

    private static void quit(CommandContext ctx, Args args, ReplyWriter reply) {
        ctx.client().closeAfterReplies();
        reply.ok();
    }

    private static void reset(CommandContext ctx, Args args, ReplyWriter reply) {
        Client client = ctx.client();
        ctx.clientGone(client);
        client.reset(!ctx.access().users().requiresAuthentication());
        ctx.select(0);
        reply.resp3(false);
        reply.simple("RESET");
    }

    private static void select(CommandContext ctx, Args args, ReplyWriter reply) {
        int number = args.intAt(1);
        if (ctx.hasOnlyDatabaseOfCluster() && number != 0) {
            throw new CommandException(RespError.SELECT_IN_CLUSTER);
        }
        if (number < 0 || number >= ctx.keyspace().databases()) {
            throw new CommandException(RespError.DB_INDEX_OUT_OF_RANGE);
        }
        ctx.select(number);
        reply.ok();
    }
}
